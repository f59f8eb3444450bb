package io.pinfold.testing;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;

/** Three processes that follow a ZooKeeper ensemble, and are to take over from it together. Numbered from 0. Not thread-safe. */
final class Followers implements AutoCloseable {
    private static final int SIZE = 3;
    private static final Duration PATIENCE = Duration.ofSeconds(120);

    private final List<Path> configs = new ArrayList<>();
    private final List<Path> data = new ArrayList<>();
    private final List<Integer> ports = new ArrayList<>();
    private final List<ServerProcess> processes = new ArrayList<>();

    private Followers() {}

    static Followers start(Path dir, Path oldConfig) throws IOException {
        return start(dir, oldConfig, List.of());
    }

    /** {@return servers with other options for the JVM} */
    static Followers start(Path dir, Path oldConfig, List<String> jvmOptions) throws IOException {
        Followers followers = new Followers();
        Path secret = Files.writeString(dir.resolve("secret"), "a secret of the members\n");
        Files.setPosixFilePermissions(secret, PosixFilePermissions.fromString("rw-------"));
        String members = IntStream.rangeClosed(1, SIZE)
                .mapToObj(id -> "server." + id + "=127.0.0.1:" + FreePort.pick() + ":1\n")
                .collect(Collectors.joining());
        for (int id = 1; id <= SIZE; id++) {
            Path copy = Files.createDirectories(dir.resolve("copy-" + id));
            Files.writeString(copy.resolve("myid"), id + "\n");
            int port = FreePort.pick();
            followers.data.add(copy);
            followers.ports.add(port);
            followers.configs.add(Files.writeString(
                    dir.resolve("follow-" + id + ".cfg"),
                    "dataDir=" + copy + "\nclientPort=" + port
                            + "\nclientPortAddress=127.0.0.1\ntickTime=500\nmaxSessionTimeout=60000"
                            // Members keep their clients for this long during the first election, which may be slow.
                            + "\nminSessionTimeout=30000"
                            + "\nmaxClientCnxns=0\nadmin.enableServer=false\npinfold.peerSecretFile=" + secret
                            + "\npinfold.follow=" + oldConfig + "\npinfold.followClients=true\n" + members));
        }
        List<CompletableFuture<ServerProcess>> starting = followers.configs.stream()
                .map(config -> CompletableFuture.supplyAsync(
                        () -> ServerProcess.start(jvmOptions, FollowerMain.class.getName(), config.toString()),
                        task -> new Thread(task).start()))
                .toList();
        starting.forEach(server -> followers.processes.add(server.join()));
        return followers;
    }

    Path config(int server) {
        return configs.get(server);
    }

    ServerProcess process(int server) {
        return processes.get(server);
    }

    String address(int server) {
        return "127.0.0.1:" + ports.get(server);
    }

    String connectString() {
        return IntStream.range(0, SIZE).mapToObj(this::address).collect(Collectors.joining(","));
    }

    /** {@return whether one of them took over: then the operator's manual says that Pinfold decides} */
    boolean tookOver() {
        return data.stream().anyMatch(copy -> Files.exists(copy.resolve("took-over")));
    }

    /** The copies are proven to be complete only after some changes, and a comparison with a second snapshot. */
    void awaitProof(ZooKeeper client) {
        await().atMost(PATIENCE).ignoreExceptions().until(() -> {
            if (client.exists("/proof", false) == null) {
                client.create("/proof", new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            }
            client.setData("/proof", new byte[0], -1); // ZooKeeper sends wrong digests if the root changes under load
            return ports.stream().allMatch(Followers::isReady);
        });
    }

    private static boolean isReady(int port) {
        try {
            return FourLetterWord.ask(port, "move", PATIENCE).contains("\"ready\":true");
        } catch (IOException e) {
            return false;
        }
    }

    /** Starts the servers that do not run. */
    void startMissing() {
        processes.stream()
                .filter(process -> ProcessHandle.of(process.pid()).isEmpty())
                .forEach(ServerProcess::restart);
    }

    /** {@return what the processes printed} */
    String output() {
        return processes.stream().map(ServerProcess::output).collect(Collectors.joining("\n----\n"));
    }

    @Override
    public void close() {
        processes.forEach(ServerProcess::close);
    }
}

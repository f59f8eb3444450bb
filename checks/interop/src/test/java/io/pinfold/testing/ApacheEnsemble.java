package io.pinfold.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Three released Apache ZooKeeper servers that are one ensemble. Not thread-safe. */
final class ApacheEnsemble implements AutoCloseable {
    private static final int SIZE = 3;
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final Path config;
    private final List<ApacheZooKeeper> servers;

    private ApacheEnsemble(Path config, List<ApacheZooKeeper> servers) {
        this.config = config;
        this.servers = servers;
    }

    static ApacheEnsemble start(Path dir) throws IOException {
        return start(dir, List.of());
    }

    /** {@return an ensemble whose servers have other options for the JVM} */
    static ApacheEnsemble start(Path dir, List<String> jvmOptions) throws IOException {
        return start(dir, jvmOptions, "");
    }

    /** {@return an ensemble whose servers have more lines in their configuration} */
    static ApacheEnsemble start(Path dir, List<String> jvmOptions, String more) throws IOException {
        return start(dir, jvmOptions, more, (from, to, addresses) -> addresses);
    }

    /** Decides how one server reaches another one. */
    interface Network {
        /** {@return what stands for the addresses {@code host:quorumPort:electionPort} of a server in another one's file} */
        String route(int from, int to, String addresses);
    }

    /** {@return an ensemble whose servers reach each other through a network of the test} */
    static ApacheEnsemble start(Path dir, List<String> jvmOptions, String more, Network network) throws IOException {
        List<String> members = IntStream.range(0, SIZE)
                .mapToObj(i -> "127.0.0.1:" + FreePort.pick() + ":" + FreePort.pick())
                .toList();
        List<CompletableFuture<ApacheZooKeeper>> starting = IntStream.rangeClosed(1, SIZE)
                .mapToObj(id -> CompletableFuture.supplyAsync(
                        () -> start(dir, id, membersSeenBy(id, members, network), jvmOptions, more),
                        task -> new Thread(task).start()))
                .toList();
        List<ApacheZooKeeper> servers =
                starting.stream().map(CompletableFuture::join).toList();
        Path config = dir.resolve("old-zoo.cfg");
        Files.writeString(
                config,
                IntStream.range(0, SIZE)
                        .mapToObj(i -> "server." + (i + 1) + "=" + members.get(i) + ";"
                                + servers.get(i).port() + "\n")
                        .collect(Collectors.joining("", more, "")));
        return new ApacheEnsemble(config, servers);
    }

    private static List<String> membersSeenBy(int id, List<String> members, Network network) {
        return IntStream.rangeClosed(1, SIZE)
                .mapToObj(to -> to == id ? members.get(to - 1) : network.route(id, to, members.get(to - 1)))
                .toList();
    }

    private static ApacheZooKeeper start(Path dir, int id, List<String> members, List<String> jvmOptions, String more) {
        Path data = dir.resolve("zookeeper-" + id);
        try {
            Files.writeString(Files.createDirectories(data).resolve("myid"), id + "\n");
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
        ApacheZooKeeper.Builder builder = ApacheZooKeeper.builder()
                .jvmOptions(jvmOptions)
                .setting("dataDir", data.toString())
                .setting("initLimit", "20")
                .setting("syncLimit", "20")
                .setting("extendedTypesEnabled", "true");
        more.lines().forEach(line -> builder.setting(line.replaceFirst("=.*", ""), line.replaceFirst(".*?=", "")));
        for (int i = 1; i <= SIZE; i++) {
            builder.setting("server." + i, members.get(i - 1));
        }
        return builder.start();
    }

    /** {@return a file with the addresses of the servers for each other} */
    Path config() {
        return config;
    }

    List<ApacheZooKeeper> servers() {
        return servers;
    }

    String connectString() {
        return servers.stream().map(ApacheZooKeeper::connectString).collect(Collectors.joining(","));
    }

    ApacheZooKeeper leader() throws IOException {
        for (ApacheZooKeeper server : servers) {
            if (FourLetterWord.ask(server.port(), "srvr", PATIENCE).contains("Mode: leader")) {
                return server;
            }
        }
        throw new IllegalStateException("nobody leads");
    }

    /** Starts the servers that do not run. They serve clients only together. */
    void startMissing() {
        List<CompletableFuture<Void>> starting = servers.stream()
                .filter(server -> ProcessHandle.of(server.pid()).isEmpty())
                .map(server -> CompletableFuture.runAsync(server::restart, task -> new Thread(task).start()))
                .toList();
        starting.forEach(CompletableFuture::join);
    }

    @Override
    public void close() {
        servers.forEach(ApacheZooKeeper::close);
    }
}

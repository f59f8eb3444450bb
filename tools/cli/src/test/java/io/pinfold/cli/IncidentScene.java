package io.pinfold.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.locks.DistributedLock;
import io.pinfold.queue.WorkQueue;
import io.pinfold.testing.FaultProxy;
import io.pinfold.testing.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.opentest4j.TestAbortedException;

/** Three members as processes, in which each {@link Incident} can be brought about and ended. The first member is never harmed. */
final class IncidentScene {
    static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final int ENOUGH_MEGABYTES = 2_000;

    private final Path dir;
    private final Duration silence;
    private final List<ServerProcess> members = new ArrayList<>();
    private final List<Integer> clientPorts = freePorts();
    private final List<Integer> adminPorts = freePorts();
    /** What ends the incident, the latest step first. */
    private final Deque<AutoCloseable> remedies = new ArrayDeque<>();
    /** That of the third member; null if it cannot be mounted. */
    private @Nullable SmallDisk disk;

    /**
     * Prepares the scene.
     *
     * @param silence how long a holder is silent before that is noticed, and how long its session lasts after that
     */
    IncidentScene(Path dir, Duration silence) {
        this.dir = dir;
        this.silence = silence;
    }

    private static List<Integer> freePorts() {
        return IntStream.range(0, 3).mapToObj(i -> ServerProcess.freePort()).toList();
    }

    /** Starts the members, and waits until they are healthy. */
    void start() throws Exception {
        try {
            disk = SmallDisk.mount(dir.resolve("member3/data"));
            disk.resize(ENOUGH_MEGABYTES);
        } catch (TestAbortedException e) {
            disk = null; // only the incidents of the disk are skipped
        }
        Path keys = keyStore(365);
        List<Integer> peerPorts = freePorts();
        String shared = IntStream.rangeClosed(1, 3)
                        .mapToObj(id -> "server.%d=127.0.0.1:%d:0\n".formatted(id, peerPorts.get(id - 1)))
                        .collect(Collectors.joining())
                + """
                clientPortAddress=127.0.0.1
                secureClientPortAddress=127.0.0.1
                ssl.clientAuth=none
                ssl.keyStore.password=secret
                enforceQuota=true
                tickTime=500
                maxSessionTimeout=3600000
                pinfold.electionTimeout=2000
                pinfold.console=read
                pinfold.dataLimit=16777216
                maxClientCnxns=20
                pinfold.alarmDelaySeconds=1
                pinfold.alarmWaitSeconds=2
                """;
        List<CompletableFuture<ServerProcess>> starting = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            Path data = Files.createDirectories(home(id).resolve("data"));
            Files.writeString(data.resolve("myid"), id + "\n");
            Files.writeString(
                    home(id).resolve("zoo.cfg"),
                    shared
                            + "dataDir=%s\nclientPort=%d\nsecureClientPort=%d\nadmin.serverPort=%d\nssl.keyStore.location=%s\n"
                                    .formatted(
                                            data,
                                            clientPorts.get(id - 1),
                                            ServerProcess.freePort(),
                                            adminPorts.get(id - 1),
                                            Files.copy(keys, home(id).resolve("keys.p12"))));
            int member = id;
            starting.add(
                    CompletableFuture.supplyAsync(() -> launch(member, Map.of()), task -> new Thread(task).start()));
        }
        starting.forEach(member -> members.add(member.join()));
        awaitHealth();
    }

    private Path home(int member) {
        return dir.resolve("member" + member);
    }

    private ServerProcess launch(int member, Map<String, String> environment) {
        String config = home(member).resolve("zoo.cfg").toString();
        return ServerProcess.start(environment, List.of(), Main.class.getName(), "server", config);
    }

    private Path keyStore(int days) throws IOException, InterruptedException {
        Path file = dir.resolve(days + "-days.p12");
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(), "-keystore", file.toString()));
        command.addAll(
                List.of(("-genkeypair -keyalg EC -dname CN=localhost -storepass secret -validity " + days).split(" ")));
        Process keytool = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(keytool.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, keytool.waitFor(), output);
        return file;
    }

    /** Brings an incident about, and waits for its alarm at the first member. */
    void begin(Incident incident) throws Exception {
        switch (incident) {
            case NO_QUORUM -> {
                kill(3);
                kill(2);
            }
            case MEMBER_DOWN -> kill(3);
            case MEMBER_BEHIND, MEMBER_SLOW -> stopTheDisk(incident);
            case MEMBER_UNLISTED -> omitThirdMember();
            case ADDRESS_UNUSABLE -> renameThirdMember();
            case FILES_MISSING -> deleteTheLog();
            case DISK_NEARLY_FULL -> shrinkTheDisk(200);
            case DATA_NEARLY_FULL -> fillTheData();
            case LIMIT_REACHED -> leakConnections();
            case CERTIFICATE_EXPIRES -> {
                showCertificate(keyStore(5));
                remedies.push(() -> showCertificate(dir.resolve("365-days.p12")));
            }
            case CLOCK_OFF -> {
                restart(3, OperatorScene.aDayAhead());
                remedies.push(() -> restart(3, Map.of()));
            }
            case DEADLOCK -> {
                PinfoldClient one = client();
                PinfoldClient other = client();
                lock(one, "/locks/account-a", "app-3").acquire();
                lock(other, "/locks/account-b", "app-9").acquire();
                var unused = lock(one, "/locks/account-b", "app-3").acquireAsync();
                unused = lock(other, "/locks/account-a", "app-9").acquireAsync();
            }
            case HOLDER_SILENT -> {
                FaultProxy network = FaultProxy.to(clientPorts.get(1));
                PinfoldClient holder = client(network.connectString());
                remedies.push(network::restore);
                remedies.addLast(network);
                contend(holder, incident.subject);
                network.stall();
            }
            case LONG_WAIT -> contend(client(), incident.subject);
            case QUOTA_NEARLY_USED -> useQuota(incident.subject);
            case QUEUE_BACKLOG -> queue(incident.subject);
            case DEAD_LETTERS -> {
                WorkQueue<byte[]> queue = queue(incident.subject);
                while (queue.size() > 0) {
                    queue.take().reject("the address is unknown");
                }
            }
        }
        await().atMost(PATIENCE.plus(silence))
                .until(() -> get(1, "/alarms").body().contains("! " + incident.heading()));
    }

    private void kill(int member) {
        members.get(member - 1).kill9();
        remedies.push(members.get(member - 1)::restart);
    }

    private void restart(int member, Map<String, String> environment) {
        members.get(member - 1).stop();
        members.set(member - 1, launch(member, environment));
    }

    private void omitThirdMember() throws IOException {
        Path file = home(2).resolve("zoo.cfg");
        String complete = Files.readString(file);
        Files.writeString(file, complete.replaceAll("server\\.3=.*\n", ""));
        restart(2, Map.of());
        remedies.push(() -> {
            Files.writeString(file, complete);
            restart(2, Map.of());
        });
    }

    /** For the others, the new name resolves to an address on which the member does not listen. */
    private void renameThirdMember() throws IOException {
        for (int id = 1; id <= 3; id++) {
            Path hosts = home(id).resolve("hosts");
            Files.writeString(hosts, "127.0.0.1 localhost\n127.0.0." + (id == 3 ? 1 : 3) + " three.example\n");
            Path file = home(id).resolve("zoo.cfg");
            String right = Files.readString(file);
            Files.writeString(file, right.replace("server.3=127.0.0.1", "server.3=three.example"));
            restart(id, Map.of("JAVA_TOOL_OPTIONS", "-Djdk.net.hosts.file=" + hosts));
            Files.writeString(file, right);
        }
        remedies.push(() -> restart(3, Map.of())); // one file that differs ends the probes
    }

    private void deleteTheLog() throws IOException {
        Path data = home(2).resolve("data");
        DeletedFilesTest.delete(data, "log-*");
        remedies.push(() -> {
            members.get(1).stop();
            DeletedFilesTest.delete(data, "{identity,metadata,log,snapshot}-*");
            members.get(1).restart();
        });
    }

    private SmallDisk shrinkTheDisk(int megabytes) throws IOException, InterruptedException {
        SmallDisk mounted = disk == null ? abort("only root can mount a small disk") : disk;
        mounted.resize(megabytes);
        remedies.push(() -> mounted.resize(ENOUGH_MEGABYTES));
        return mounted;
    }

    /** The log of the member has some space of its own, which the changes use up. */
    private void stopTheDisk(Incident incident) throws Exception {
        PinfoldClient client = client();
        client.create("/busy", null);
        remedies.push(() -> command("deleteall /busy"));
        shrinkTheDisk(100).fill();
        await().atMost(PATIENCE).pollInterval(Duration.ofMillis(10)).until(() -> {
            client.async()
                    .set("/busy", new byte[100_000], -1)
                    .exceptionally(problem -> null)
                    .join();
            String alarms = get(1, "/alarms").body();
            return alarms.contains(incident.heading()) && alarms.contains("member-slow member 3");
        });
    }

    private void fillTheData() {
        PinfoldClient client = client();
        client.create("/archive", null);
        remedies.push(() -> command("deleteall /archive"));
        IntStream.range(0, 140).forEach(child -> client.create("/archive/" + child, new byte[100_000]));
    }

    /** Another host keeps opening connections to the second member. */
    private void leakConnections() {
        ScheduledExecutorService host = Executors.newSingleThreadScheduledExecutor();
        Deque<Socket> leaked = new ArrayDeque<>();
        var unused = host.scheduleWithFixedDelay(
                () -> {
                    try {
                        leaked.add(new Socket("127.0.0.1", clientPorts.get(1), InetAddress.getByName("127.0.0.2"), 0));
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                0,
                100,
                TimeUnit.MILLISECONDS);
        remedies.push(() -> {
            host.shutdown();
            assertTrue(host.awaitTermination(1, TimeUnit.MINUTES));
            for (Socket socket : leaked) {
                socket.close();
            }
        });
    }

    private void showCertificate(Path keys) throws IOException {
        Path next = Files.copy(keys, home(2).resolve("next.p12"));
        Files.move(next, home(2).resolve("keys.p12"), StandardCopyOption.ATOMIC_MOVE);
    }

    private PinfoldClient client() {
        return client("127.0.0.1:" + clientPorts.get(0));
    }

    private PinfoldClient client(String server) {
        PinfoldClient client = PinfoldClient.builder(server)
                .sessionTimeout(silence.multipliedBy(2))
                .build();
        remedies.push(client);
        return client;
    }

    private static DistributedLock lock(PinfoldClient client, String path, String owner) {
        return DistributedLock.builder(client, path).owner(owner).build();
    }

    private void contend(PinfoldClient holder, String path) throws InterruptedException {
        lock(holder, path, "app-7").acquire();
        var unused = lock(client(), path, "app-2").acquireAsync();
    }

    private void useQuota(String path) {
        PinfoldClient client = client();
        client.create(path, null);
        command("setquota -N 20 " + path);
        remedies.push(() -> command("delquota " + path));
        IntStream.range(1, 19).forEach(child -> client.create(path + "/upload-" + child, null));
    }

    private WorkQueue<byte[]> queue(String path) throws InterruptedException {
        WorkQueue<byte[]> queue = WorkQueue.at(client(), path, Codec.BYTES);
        remedies.push(() -> command("deleteall " + path));
        remedies.push(queue);
        for (int i = 0; i < 3; i++) {
            queue.put(("message " + i).getBytes(UTF_8));
        }
        return queue;
    }

    private void command(String line) {
        Invocation done = Invocation.of("shell --connect " + servers() + " " + line);
        assertEquals(0, done.exitCode(), done::toString);
    }

    /** Ends the incident, and waits until all members are healthy. */
    void end() throws Exception {
        while (!remedies.isEmpty()) {
            remedies.pop().close();
        }
        awaitHealth();
    }

    private void awaitHealth() {
        for (int id = 1; id <= 3; id++) {
            int member = id;
            await().atMost(PATIENCE)
                    .ignoreExceptions()
                    .untilAsserted(() -> assertEquals(
                            "no alarms\nok\n",
                            get(member, "/alarms").body()
                                    + get(member, "/readyz").body()));
        }
    }

    /** {@return the connect string} */
    String servers() {
        return clientPorts.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    }

    /** {@return the address of a path on the HTTP port of a member} */
    URI address(int member, String path) {
        return URI.create("http://127.0.0.1:" + adminPorts.get(member - 1) + path);
    }

    HttpResponse<String> get(int member, String path) throws IOException, InterruptedException {
        return HTTP.send(HttpRequest.newBuilder(address(member, path)).build(), HttpResponse.BodyHandlers.ofString());
    }

    /** {@return the end of the log of the first member} */
    String log() {
        return members.get(0).output();
    }

    /** Stops the members, and unmounts the disk. */
    void stop() {
        members.forEach(ServerProcess::close);
        if (disk != null) {
            disk.close();
        }
    }
}

package io.pinfold.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.evidence.MemberPhrases;
import io.pinfold.framework.Lease;
import io.pinfold.framework.LeaseState;
import io.pinfold.locks.DistributedLock;
import io.pinfold.testing.ServerProcess;
import io.pinfold.tls.TlsConfig;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Follows the procedures for TLS in {@code members.md}. The last member has more clients than a drain sends away at once, and each of them
 * holds a lock.
 */
@Tag("long")
@Timeout(600)
@DisabledOnOs(OS.WINDOWS)
@Execution(ExecutionMode.SAME_THREAD)
class DepartingMembersTest {
    private static final int CLIENTS = 48;
    /** What a member logs if it is removed while it runs. */
    private static final String REMOVED = MemberPhrases.REMOVED;

    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private record Ports(int peer, int plain, int tls, int admin) {}

    private final List<Ports> ports = new ArrayList<>();
    private final Map<Integer, ServerProcess> members = new ConcurrentHashMap<>();
    private final List<PinfoldClient> clients = new ArrayList<>();
    private final List<Lease> leases = new ArrayList<>();
    private LoadBalancer balancer;

    @TempDir
    private Path dir;

    @BeforeEach
    void createTheCertificateAndThePassword() throws Exception {
        balancer = new LoadBalancer();
        List<String> keytool = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/keytool"));
        keytool.addAll(List.of(
                "-genkeypair -keyalg EC -dname CN=member -ext san=ip:127.0.0.1 -storepass secret -keystore keys.p12"
                        .split(" ")));
        assertEquals(
                0, new ProcessBuilder(keytool).directory(dir.toFile()).start().waitFor());
        Files.setPosixFilePermissions(
                Files.writeString(dir.resolve("super"), "a-password\n"), PosixFilePermissions.fromString("rw-------"));
    }

    @AfterEach
    void stopEverything() throws IOException {
        clients.forEach(PinfoldClient::close);
        balancer.close();
        members.values().forEach(ServerProcess::close);
    }

    @Test
    void withReconfigEachMemberDrainsBeforeItIsRemoved() throws Exception {
        start(4, "reconfigEnabled=true\nstandaloneEnabled=false\npinfold.superPasswordFile=" + dir.resolve("super"));
        String printed = PrintedCommands.block("members.md", "Remove a member");
        PrintedCommands shell = new PrintedCommands(dir);
        shell.environment.put("PINFOLD_SERVERS", address(1));
        shell.environment.put("PINFOLD_AUTH", "digest:super:a-password");

        for (int departing = 4; departing >= 3; departing--) {
            awaitHealth();
            ServerProcess member = members.get(departing);
            Invocation removal = shell.run(printed.replace("-remove 4", "-remove " + departing), member.pid());

            assertEquals(0, removal.exitCode(), removal::toString);
            assertDrained(member);
            assertEquals(departing - 1, storedMembers());
        }

        // Of two voters, the remaining one can remove the other only while that runs.
        Invocation last = shell.run("./pinfold shell reconfig -remove 2", 0);
        assertEquals(0, last.exitCode(), last::toString);
        await().until(() -> members.get(2).output().contains(REMOVED));
        members.get(2).stop();
        await().until(() -> balancer.connectionsTo(ports(1).tls()) == CLIENTS);
        assertAllLocksAreHeld();
    }

    @Test
    void printedCommandsStopNobodyWhileAnotherMemberIsDown() throws Exception {
        start(3, "");
        members.get(2).kill9();
        PrintedCommands shell = new PrintedCommands(dir);
        shell.environment.put("PINFOLD_SERVERS", address(1));

        Invocation removal = shell.run(
                PrintedCommands.block("members.md", "Remove a member"),
                members.get(3).pid());

        assertNotEquals(0, removal.exitCode());
        assertTrue(ProcessHandle.of(members.get(3).pid()).isPresent(), removal::toString);
    }

    @Test
    void withTheFilesDepartingMembersHaveNoClientsWhenTheyAreRemoved() throws Exception {
        start(5, "");

        routeTo(1, 3);
        restart(4);
        restart(5);

        for (int id = 1; id <= 3; id++) {
            configure(id, 3, "");
        }
        for (int id = 1; id <= 3; id++) {
            assertEquals(0, balancer.connectionsTo(ports(4).tls()) + balancer.connectionsTo(ports(5).tls()));
            restart(id);
        }
        await().until(() -> storedMembers() == 3);
        members.get(4).stop();
        members.get(5).stop();

        awaitHealth();
        assertAllLocksAreHeld();
    }

    private void start(int size, String settings) throws Exception {
        for (int id = 1; id <= size; id++) {
            ports.add(new Ports(
                    ServerProcess.freePort(),
                    ServerProcess.freePort(),
                    ServerProcess.freePort(),
                    ServerProcess.freePort()));
        }
        List<CompletableFuture<?>> starting = new ArrayList<>();
        for (int id = 1; id <= size; id++) {
            int member = id;
            String config = configure(id, size, settings).toString();
            starting.add(CompletableFuture.runAsync(
                    () -> members.put(
                            member,
                            ServerProcess.start(
                                    Map.of("PINFOLD_DRAIN_SECONDS", "120"),
                                    List.of(),
                                    Main.class.getName(),
                                    "server",
                                    config)),
                    task -> new Thread(task).start()));
        }
        CompletableFuture.allOf(starting.toArray(CompletableFuture[]::new)).join();
        awaitHealth();

        routeTo(size, size);
        TlsConfig tls = TlsConfig.defaults().withTrust(dir.resolve("keys.p12"), "secret");
        while (clients.size() < CLIENTS) {
            PinfoldClient client = PinfoldClient.builder(balancer.address())
                    .tls(tls)
                    .sessionTimeout(Duration.ofMinutes(2))
                    .build();
            clients.add(client);
            leases.add(DistributedLock.at(client, "/locks/" + clients.size()).acquire());
        }
        routeTo(1, size);
    }

    private Path configure(int id, int size, String settings) throws IOException {
        Path data = Files.createDirectories(dir.resolve("member-" + id));
        Files.writeString(data.resolve("myid"), id + "\n");
        String lines = IntStream.rangeClosed(1, size)
                .mapToObj(other -> "server.%d=127.0.0.1:%d:0;%s\n"
                        .formatted(other, ports(other).peer(), address(other)))
                .collect(Collectors.joining());
        return Files.writeString(dir.resolve(id + ".cfg"), """
                dataDir=%s
                secureClientPort=%d
                secureClientPortAddress=127.0.0.1
                admin.serverPort=%d
                ssl.keyStore.location=%s
                ssl.keyStore.password=secret
                ssl.clientAuth=none
                maxClientCnxns=0
                maxSessionTimeout=120000
                forceSync=no
                pinfold.electionTimeout=5000
                %s%s
                """.formatted(
                        data, ports(id).tls(), ports(id).admin(), dir.resolve("keys.p12"), lines, settings));
    }

    private Ports ports(int id) {
        return ports.get(id - 1);
    }

    private String address(int id) {
        return "127.0.0.1:" + ports(id).plain();
    }

    private void routeTo(int first, int last) {
        balancer.route(IntStream.rangeClosed(first, last)
                .mapToObj(id -> ports(id).tls())
                .toList());
    }

    /** Takes one step of a rolling restart. */
    private void restart(int id) {
        awaitHealth();
        ServerProcess member = members.get(id);
        ProcessHandle process = ProcessHandle.of(member.pid()).orElseThrow();
        process.destroy(); // Unlike ServerProcess.stop, this leaves the log readable.
        process.onExit().join();
        assertDrained(member);
        member.restart();
        HttpRequest probe = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + ports(id).admin() + "/readyz"))
                .build();
        await().until(() ->
                HTTP.send(probe, HttpResponse.BodyHandlers.discarding()).statusCode() == 200);
    }

    private static void assertDrained(ServerProcess member) {
        String log = await().until(member::output, text -> text.contains("stopped member="));
        assertTrue(log.contains("draining member="), log);
        assertFalse(log.contains("drain-incomplete") || log.contains(REMOVED), log);
    }

    private void awaitHealth() {
        await().untilAsserted(() -> {
            Invocation status = Invocation.of("status --connect " + address(1));
            assertEquals(0, status.exitCode(), status::toString);
        });
    }

    private long storedMembers() {
        try (PinfoldClient client = PinfoldClient.connect(address(1))) {
            return new String(client.get("/zookeeper/config").data(), UTF_8)
                    .lines()
                    .filter(line -> line.startsWith("server."))
                    .count();
        }
    }

    private void assertAllLocksAreHeld() {
        await().until(() -> leases.stream().allMatch(lease -> lease.state() == LeaseState.HELD));
    }
}

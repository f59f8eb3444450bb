package io.pinfold.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.OutcomeUnknownException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Lease;
import io.pinfold.framework.LeaseState;
import io.pinfold.locks.DistributedLock;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.curator.ensemble.fixed.FixedEnsembleProvider;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryForever;
import org.apache.zookeeper.CreateMode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Follows the procedures of {@code docs/operations/members.md} with processes that use TLS, while a client holds a lock and writes.
 * Each machine has its own ports and data directory.
 */
@Tag("extended")
@Timeout(900)
class ChangingFilesTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private record Machine(int peerPort, int plainPort, int securePort, int adminPort) {}

    private final List<Machine> machines = IntStream.range(0, 6)
            .mapToObj(number -> new Machine(FreePort.pick(), FreePort.pick(), FreePort.pick(), FreePort.pick()))
            .toList();
    /** The machine of each server ID in the files that are written from now on. */
    private final Map<Integer, Machine> listed = new TreeMap<>();

    private final Map<Machine, ChildProcess> running = new HashMap<>();
    private final ScheduledExecutorService writerThread = Executors.newSingleThreadScheduledExecutor();
    private final AtomicInteger writes = new AtomicInteger();

    @TempDir
    private Path directory;

    private PinfoldClient client;
    private Lease lease;
    private ScheduledFuture<?> writer;

    @BeforeEach
    void startThreeMembersAndAWriter() throws Exception {
        IntStream.rangeClosed(1, 3).forEach(id -> listed.put(id, machines.get(id - 1)));
        for (int id : listed.keySet()) {
            start(id);
        }
        listed.keySet().forEach(this::awaitReady);
        client = PinfoldClient.builder(addresses(machines, Machine::securePort))
                .tls(TlsTest.as("alice"))
                .sessionTimeout(TIMEOUT)
                .operationTimeout(TIMEOUT)
                .build();
        client.create("/written", null);
        lease = DistributedLock.at(client, "/lock").acquire();
        writer = writerThread.scheduleWithFixedDelay(this::write, 0, 50, TimeUnit.MILLISECONDS);
    }

    @AfterEach
    void writerAndLockHaveSurvived() throws InterruptedException {
        try {
            awaitWrite();
            writerThread.shutdown();
            assertTrue(writerThread.awaitTermination(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
            assertEquals(writes.get(), client.exists("/written").orElseThrow().version());
            await().atMost(TIMEOUT).until(lease::state, LeaseState.HELD::equals);
            client.close();
        } finally {
            writerThread.shutdownNow();
            running.values().forEach(ChildProcess::kill);
        }
    }

    @Test
    void threeMembersBecomeFiveAndThreeAgain() throws Exception {
        listed.put(4, machines.get(3));
        listed.put(5, machines.get(4));
        start(4);
        start(5);
        restartInTurn(List.of(1, 2, 3));
        awaitConfig();
        listed.keySet().forEach(this::awaitReady);

        List<Machine> leaving = List.of(listed.remove(4), listed.remove(5));
        restartInTurn(List.of(1, 2, 3));
        awaitConfig();
        for (Machine machine : leaving) {
            await().atMost(TIMEOUT).until(() -> readiness(machine).contains("this member was removed"));
            stop(machine);
        }

        running.remove(listed.get(1)).kill(); // two of five would not be a majority
    }

    /** Curator knows only the first three machines, and learns the others from {@code /zookeeper/config}. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void curatorFollowsTheReplacementOfAllMachines(boolean keepsIds) throws Exception {
        FixedEnsembleProvider provider = new FixedEnsembleProvider(addresses(listed.values(), Machine::plainPort));
        try (CuratorFramework curator = CuratorFrameworkFactory.builder()
                .ensembleProvider(provider)
                .sessionTimeoutMs((int) TIMEOUT.toMillis())
                .retryPolicy(new RetryForever(100))
                .build()) {
            curator.start();
            curator.create().withMode(CreateMode.EPHEMERAL).forPath("/curator");
            for (int id = 1; id <= 3; id++) {
                if (keepsIds) {
                    move(id, machines.get(id + 2));
                } else {
                    replace(id, id + 3, machines.get(id + 2));
                }
                Set<String> expected = split(addresses(listed.values(), Machine::plainPort));
                await().atMost(TIMEOUT).until(() -> split(provider.getConnectionString()), expected::equals);
            }

            assertEquals(
                    curator.checkExists().forPath("/curator").getEphemeralOwner(),
                    curator.getZookeeperClient().getZooKeeper().getSessionId());
            running.remove(machines.get(3)).kill();
            curator.create().idempotent().forPath("/after");
        }
    }

    private void replace(int oldId, int newId, Machine machine) throws IOException {
        Machine old = listed.remove(oldId);
        List<Integer> remaining = List.copyOf(listed.keySet());
        listed.put(newId, machine);
        start(newId);
        restartInTurn(remaining);
        awaitConfig();
        awaitReady(newId);
        stop(old);
    }

    private void move(int id, Machine machine) throws IOException {
        Machine old = listed.put(id, machine);
        restartInTurn(listed.keySet().stream().filter(other -> other != id).toList());
        stop(old);
        start(id);
        awaitReady(id);
        awaitConfig();
    }

    private void restartInTurn(List<Integer> ids) throws IOException {
        for (int id : ids) {
            stop(listed.get(id));
            awaitWrite();
            start(id);
            awaitReady(id);
        }
    }

    private void start(int id) throws IOException {
        Machine machine = listed.get(id);
        Path data = Files.createDirectories(directory.resolve("machine-" + machines.indexOf(machine)));
        Files.writeString(data.resolve("myid"), id + "\n");
        List<String> config = new ArrayList<>(List.of(
                "dataDir=" + data,
                "secureClientPort=" + machine.securePort,
                "maxSessionTimeout=" + TIMEOUT.toMillis(),
                "admin.serverAddress=127.0.0.1",
                "admin.serverPort=" + machine.adminPort,
                "sslQuorum=true"));
        for (String prefix : List.of("ssl.", "ssl.quorum.")) {
            config.add(prefix + "keyStore.location="
                    + TlsTest.FILES.resolve("server.pem").toAbsolutePath());
            config.add(prefix + "trustStore.location="
                    + TlsTest.FILES.resolve("ca.pem").toAbsolutePath());
        }
        config.addAll(lines());
        Path file = Files.write(directory.resolve(data.getFileName() + ".cfg"), config);
        running.put(
                machine,
                ChildProcess.start(
                        List.of("-Dpinfold.serving.minutes=10"), MemberMain.class.getName(), List.of(file.toString())));
    }

    private List<String> lines() {
        return listed.entrySet().stream()
                .map(member -> "server.%d=127.0.0.1:%d:3888:participant;127.0.0.1:%d"
                        .formatted(member.getKey(), member.getValue().peerPort, member.getValue().plainPort))
                .toList();
    }

    private void stop(Machine machine) {
        assertTrue(running.remove(machine).stop(TIMEOUT));
    }

    private static String addresses(Collection<Machine> some, ToIntFunction<Machine> port) {
        return some.stream()
                .map(machine -> "127.0.0.1:" + port.applyAsInt(machine))
                .collect(Collectors.joining(","));
    }

    private static Set<String> split(String connectString) {
        return Set.of(connectString.split(",", -1));
    }

    private void awaitReady(int id) {
        await().atMost(TIMEOUT).ignoreExceptions().until(() -> readiness(listed.get(id)), "ok\n"::equals);
    }

    private static String readiness(Machine machine) throws IOException, InterruptedException {
        URI address = URI.create("http://127.0.0.1:" + machine.adminPort + "/readyz");
        return HTTP.send(HttpRequest.newBuilder(address).build(), HttpResponse.BodyHandlers.ofString())
                .body();
    }

    private void awaitConfig() {
        await().atMost(TIMEOUT)
                .until(
                        () -> new String(client.get("/zookeeper/config").data(), UTF_8)
                                .lines()
                                .filter(line -> line.startsWith("server."))
                                .toList(),
                        lines()::equals);
    }

    /** The version makes it safe to repeat a write whose reply was lost. */
    private void write() {
        try {
            writes.set(client.set("/written", null, writes.get()).version());
        } catch (OutcomeUnknownException e) {
            client.sync("/written");
            writes.set(client.exists("/written").orElseThrow().version());
        }
    }

    private void awaitWrite() {
        int before = writes.get();
        await().atMost(TIMEOUT).until(() -> writer.isDone() || writes.get() > before);
        assertFalse(writer.isDone(), writer::toString);
    }
}

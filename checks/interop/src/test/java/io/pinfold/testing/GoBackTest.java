package io.pinfold.testing;

import static io.pinfold.testlog.TestThreads.NEW_THREAD;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Three released ZooKeeper servers follow Pinfold, and take over from it. */
@Tag("long")
@Timeout(400)
@Isolated // many servers on few processors
class GoBackTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int SESSION_TIMEOUT = 40_000;

    @TempDir
    private Path dir;

    private final String bridge = address();
    private final List<String> members = List.of(address(), address(), address());
    private List<ApacheZooKeeper> servers = List.of();
    private final StringWriter out = new StringWriter();

    private static String address() {
        return "127.0.0.1:" + FreePort.pick() + ":" + FreePort.pick();
    }

    /** The servers as observers, for themselves and for the command. */
    @BeforeEach
    void writeDynamicConfiguration() throws IOException {
        Files.writeString(
                dynamic(),
                "server.0=" + bridge + "\n"
                        + IntStream.rangeClosed(1, 3)
                                .mapToObj(id -> "server." + id + "=" + members.get(id - 1) + ":observer\n")
                                .collect(Collectors.joining()));
    }

    @AfterEach
    void stop() {
        servers.forEach(ApacheZooKeeper::close);
    }

    private int moveBack(Path config, String... stop) {
        try {
            Path observers = Files.writeString(
                    dir.resolve("observe.cfg"), "standaloneEnabled=false\ndynamicConfigFile=" + dynamic() + "\n");
            return MoveProgram.run(
                    out,
                    out,
                    Stream.concat(
                                    Stream.of("back", config.toString(), "--observers", observers.toString()),
                                    Stream.of(stop))
                            .toArray(String[]::new));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path dynamic() {
        return dir.resolve("observe.dynamic");
    }

    private void startZooKeeper(boolean areObservers) {
        List<CompletableFuture<ApacheZooKeeper>> starting = IntStream.rangeClosed(1, 3)
                .mapToObj(id -> CompletableFuture.supplyAsync(
                        () -> startZooKeeper(id, areObservers), task -> new Thread(task).start()))
                .toList();
        servers = starting.stream().map(CompletableFuture::join).toList();
    }

    private ApacheZooKeeper startZooKeeper(int id, boolean isObserver) {
        Path data = dir.resolve("zookeeper-" + id);
        try {
            Files.writeString(Files.createDirectories(data).resolve("myid"), id + "\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        ApacheZooKeeper.Builder builder = ApacheZooKeeper.builder()
                .setting("dataDir", data.toString())
                .setting("initLimit", "20")
                .setting("syncLimit", "20")
                .systemProperty("zookeeper.extendedTypesEnabled", "true");
        if (isObserver) {
            builder.setting("standaloneEnabled", "false")
                    .setting("localSessionsEnabled", "true")
                    .setting("dynamicConfigFile", dynamic().toString())
                    .systemProperty("zookeeper.flushDelay", "60000"); // as with a slow disk
        }
        for (int i = 1; i <= 3 && !isObserver; i++) {
            builder.setting("server." + i, members.get(i - 1));
        }
        return builder.start();
    }

    private static int writeUntilTheEnd(ZooKeeper client) {
        for (int written = 0; ; written++) {
            try {
                client.create("/last-" + written, new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            } catch (KeeperException e) {
                return written;
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    @Test
    void serversHaveAllDataWhenPinfoldStops() throws Exception {
        int port = FreePort.pick();
        Path config = Files.writeString(
                dir.resolve("pinfold.cfg"),
                "dataDir=" + dir.resolve("pinfold") + "\nclientPort=" + port
                        + "\nclientPortAddress=127.0.0.1\nextendedTypesEnabled=true\npinfold.zooKeeperPasswords=true\nsnapCount=700\nadmin.enableServer=false\n");
        try (ServerProcess pinfold = ServerProcess.start(MemberMain.class.getName(), config.toString());
                ZooKeeper client = StockClient.connect("127.0.0.1:" + port, SESSION_TIMEOUT)) {
            MigrationInteropTest.writeAllKinds(client);
            Path mayStop = dir.resolve("may-stop");
            CompletableFuture<Integer> moving = CompletableFuture.supplyAsync(
                    () -> moveBack(
                            config,
                            "--stop",
                            "until [ -e " + mayStop + " ] || ! kill -0 " + pinfold.pid()
                                    + "; do sleep 0.05; done; kill " + pinfold.pid()),
                    task -> new Thread(task).start());
            startZooKeeper(true);
            client.create("/more", new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            client.create("/more/e", new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            Map<String, String> written = MigrationInteropTest.contents(client);
            for (ApacheZooKeeper server : servers) {
                try (ZooKeeper reader = StockClient.connect(server.connectString(), SESSION_TIMEOUT)) {
                    reader.addAuthInfo("digest", "bob:pw".getBytes());
                    CompletableFuture<Integer> synced = new CompletableFuture<>();
                    reader.sync("/", (error, path, context) -> synced.complete(error), null);
                    assertEquals(0, synced.join());
                    assertEquals(written, MigrationInteropTest.contents(reader));
                    assertThrows(
                            KeeperException.NotReadOnlyException.class, () -> reader.setData("/more", new byte[1], -1));
                }
            }
            CompletableFuture<Integer> last = CompletableFuture.supplyAsync(() -> writeUntilTheEnd(client), NEW_THREAD);
            await().atMost(PATIENCE).until(() -> client.exists("/last-200", false) != null);
            for (ApacheZooKeeper server : servers) {
                String facts = FourLetterWord.ask(server.port(), "mntr", PATIENCE);
                assertTrue(facts.contains("zk_digest_mismatches_count\t0\n"), facts);
            }
            Files.createFile(mayStop);
            int count = last.join();

            assertEquals(0, moving.join(), out::toString);
            goOnWithZooKeeper(client, "/more/e");

            assertEquals(client.getSessionId(), client.exists("/more/e", false).getEphemeralOwner());
            assertNotNull(client.exists("/last-" + (count - 1), false));
            Map<String, String> now = MigrationInteropTest.contents(client);
            for (String changed : List.of("/", "/more/e")) {
                written.remove(changed);
            }
            written.forEach((path, content) -> assertEquals(content, now.get(path)));
        }
    }

    /** Restarts the servers as an ensemble of their own, and waits until a client can change a znode there. */
    private void goOnWithZooKeeper(ZooKeeper client, String path) throws Exception {
        for (ApacheZooKeeper server : servers) {
            assertFalse(server.output().contains("digest mismatch"), server::output);
            server.close();
        }
        startZooKeeper(false);
        client.updateServerList(
                servers.stream().map(ApacheZooKeeper::connectString).collect(Collectors.joining(",")));
        await().atMost(PATIENCE)
                .ignoreExceptionsMatching(KeeperException.ConnectionLossException.class::isInstance)
                .until(() -> client.setData(path, new byte[0], 0) != null);
    }

    /** {@return the znodes whose creation was answered, whatever became of the connection meanwhile} */
    private static List<String> write(ZooKeeper client, AtomicBoolean isOver) {
        List<String> written = new ArrayList<>();
        for (int i = 0; !isOver.get(); i++) {
            try {
                written.add(client.create("/w/" + i, new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
            } catch (KeeperException.ConnectionLossException e) {
                // nobody knows what became of this one
            } catch (KeeperException | InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
        return written;
    }

    @Test
    void ensembleLosesNothingIfItsLeaderDiesBeforeTheEnd() throws Exception {
        AtomicBoolean isOver = new AtomicBoolean();
        try (MemberProcesses pinfold = MemberProcesses.start(
                        dir.resolve("pinfold"), 3, List.of(), "pinfold.zooKeeperPasswords=true\n");
                ZooKeeper client = StockClient.connect(pinfold.connectString(), SESSION_TIMEOUT)) {
            client.create("/lock", new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            client.create("/w", new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            int member = await().atMost(PATIENCE)
                    .until(pinfold::leader, OptionalInt::isPresent)
                    .getAsInt();
            Thread following = new Thread(() -> moveBack(pinfold.config(member)));
            following.start();
            startZooKeeper(true);
            CompletableFuture<List<String>> writing =
                    CompletableFuture.supplyAsync(() -> write(client, isOver), NEW_THREAD);
            awaitChangeAfter(zxid(pinfold.port(member)));

            pinfold.kill(member);
            await().atMost(PATIENCE).until(() -> pinfold.leader().isPresent());
            pinfold.restart(List.of(member));
            await().atMost(PATIENCE).until(() -> pinfold.isReady(member));
            awaitChangeAfter(zxid(pinfold.port(member)));
            following.interrupt(); // as with Ctrl-C
            following.join();

            String stop = IntStream.of(1, 2, 3)
                            .filter(id -> id != member)
                            .mapToObj(pinfold::pid)
                            .map(pid -> "kill " + pid + "; while kill -0 " + pid
                                    + " 2>/dev/null; do sleep 0.05; done; sleep 2; ")
                            .collect(Collectors.joining())
                    + "kill " + pinfold.pid(member);
            assertEquals(0, moveBack(pinfold.config(member), "--stop", stop), out::toString);

            goOnWithZooKeeper(client, "/lock");
            isOver.set(true);

            assertEquals(client.getSessionId(), client.exists("/lock", false).getEphemeralOwner());
            assertEquals(Set.of(), missing(writing.join(), client.getChildren("/w", false)));
        } finally {
            isOver.set(true);
        }
    }

    private static Set<String> missing(List<String> written, List<String> names) {
        Set<String> missing = new TreeSet<>(written);
        names.forEach(name -> missing.remove("/w/" + name));
        return missing;
    }

    /** Waits until all ZooKeeper servers have a later change. */
    private void awaitChangeAfter(long zxid) {
        for (ApacheZooKeeper server : servers) {
            await().atMost(PATIENCE).until(() -> zxid(server.port()) > zxid);
        }
    }

    /** {@return the last change of a server; -1 if it serves nobody} */
    private static long zxid(int port) throws IOException {
        Matcher zxid = Pattern.compile("Zxid: 0x(\\w+)").matcher(FourLetterWord.ask(port, "srvr", PATIENCE));
        return zxid.find() ? Long.parseUnsignedLong(zxid.group(1), 16) : -1;
    }
}

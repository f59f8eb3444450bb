package io.pinfold.testing;

import static io.pinfold.testlog.TestThreads.NEW_THREAD;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server takes over from three released ZooKeeper servers, while clients use it. */
@Tag("long")
@Timeout(180)
class CutoverTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    private Path dir;

    private ApacheEnsemble old;
    private Path config;
    private PinfoldServer server;

    @BeforeEach
    void start() throws Exception {
        old = ApacheEnsemble.start(dir);
        config = Files.writeString(
                dir.resolve("follow.cfg"),
                "dataDir=" + dir.resolve("copy") + "\nclientPort=" + FreePort.pick()
                        + "\nclientPortAddress=127.0.0.1\ntickTime=500\nmaxSessionTimeout=60000\nadmin.enableServer=false"
                        + "\npinfold.follow=" + old.config() + "\npinfold.followClients=true\n");
        server = PinfoldServer.start(ServerConfig.load(config));
        assertTrue(server.awaitReady(PATIENCE), server::notReadyReason);
    }

    @AfterEach
    void stop() {
        server.close();
        old.close();
    }

    private String status() throws IOException {
        return FourLetterWord.ask(server.clientPort(), "move", PATIENCE);
    }

    /** The copy is proven to be complete only after some changes, and a comparison with a second snapshot. */
    private void awaitProof(ZooKeeper client) {
        await().atMost(PATIENCE).ignoreExceptions().until(() -> {
            client.setData("/", new byte[0], -1);
            return status().contains("\"ready\":true");
        });
    }

    @Test
    void settingThatApplicationsNeedPreventsTheTakeover() throws Exception {
        try (ZooKeeper client = new ZooKeeper(server.connectString(), 30_000, event -> {})) {
            awaitProof(client);
        }
        Files.writeString(old.config(), "maxClientCnxns=0\n", StandardOpenOption.APPEND);
        await().atMost(PATIENCE).until(() -> status().contains("\"ready\":false"));

        FinishRun run = FinishRun.of(config, FinishRun.kill(old.servers()), "20s");

        assertEquals(1, run.exitCode(), run::text);
        assertTrue(run.text().contains("maxClientCnxns is 0 in ZooKeeper and 60 here"), run::text);
        assertTrue(status().contains("maxClientCnxns is 0 in ZooKeeper and 60 here"));
    }

    /** Either the leader stops at once, or it goes on without followers, and has not noticed yet. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void clientsNoticeNothing(boolean isLeaderStopped) throws Exception {
        List<WatchedEvent> events = new CopyOnWriteArrayList<>();
        try (ZooKeeper owner = new ZooKeeper(server.connectString(), 30_000, events::add);
                ZooKeeper writer = new ZooKeeper(server.connectString(), 30_000, events::add)) {
            awaitProof(writer);
            owner.create("/lock", new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            owner.exists("/after", events::add);
            AtomicBoolean isOver = new AtomicBoolean();
            CompletableFuture<Integer> written = CompletableFuture.supplyAsync(() -> write(writer, isOver), NEW_THREAD);

            ApacheZooKeeper leader = old.leader();
            List<ApacheZooKeeper> stopped = Stream.concat(
                            Stream.of(leader).filter(each -> isLeaderStopped),
                            old.servers().stream().filter(each -> each != leader))
                    .limit(2)
                    .toList();
            FinishRun run = FinishRun.of(config, FinishRun.kill(stopped), "20s");
            writer.create("/after", new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            isOver.set(true);

            assertEquals(0, run.exitCode(), run::text);
            assertEquals(
                    written.join().longValue(),
                    writer.getChildren("/", false).stream()
                            .filter(name -> name.startsWith("n-"))
                            .count());
            assertEquals(owner.getSessionId(), owner.exists("/lock", false).getEphemeralOwner());
            await().atMost(PATIENCE).until(() -> events.stream().anyMatch(event -> "/after".equals(event.getPath())));
            assertEquals(
                    2,
                    events.stream()
                            .filter(event -> event.getType() == EventType.None)
                            .count(),
                    events::toString);

            // The clients still have passwords of ZooKeeper, and the configuration still says that the server follows.
            server.close();
            server = PinfoldServer.start(ServerConfig.load(config));
            await().atMost(PATIENCE).ignoreExceptions().until(() -> owner.setData("/lock", new byte[] {1}, 0) != null);
            assertEquals(owner.getSessionId(), writer.exists("/lock", false).getEphemeralOwner());
        }
    }

    /** {@return how many znodes were created; each must be there} */
    private static int write(ZooKeeper client, AtomicBoolean isOver) {
        int written = 0;
        try {
            for (; !isOver.get(); written++) {
                client.create("/n-" + written, new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            }
            return written;
        } catch (KeeperException | InterruptedException e) {
            throw new IllegalStateException("after " + written, e);
        }
    }

    @Test
    void everythingGoesOnIfNoMajorityStops() throws Exception {
        try (ZooKeeper client = new ZooKeeper(server.connectString(), 30_000, event -> {})) {
            awaitProof(client);
            AtomicBoolean isOver = new AtomicBoolean();
            CompletableFuture<Integer> written = CompletableFuture.supplyAsync(() -> write(client, isOver), NEW_THREAD);

            ApacheZooKeeper leader = old.leader();
            List<ApacheZooKeeper> one = old.servers().stream()
                    .filter(each -> each != leader)
                    .limit(1)
                    .toList();
            FinishRun run = FinishRun.of(config, FinishRun.kill(one), "1s");

            assertEquals(1, run.exitCode(), run::text);
            assertTrue(run.text().contains("no majority"), run::text);
            client.create("/after", new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            isOver.set(true);
            assertTrue(written.join() > 0);
            try (ZooKeeper there = new ZooKeeper(old.connectString(), 30_000, event -> {})) {
                await().atMost(PATIENCE) // one server is down, so the first connection may fail
                        .ignoreExceptionsMatching(KeeperException.ConnectionLossException.class::isInstance)
                        .until(() -> there.exists("/after", false) != null);
            }
        }
    }
}

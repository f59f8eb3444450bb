package io.pinfold.testing;

import static io.pinfold.testlog.TestThreads.NEW_THREAD;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.server.learner.Cutover;
import io.pinfold.shell.Connector;
import io.pinfold.shell.EnsembleStatus;
import java.io.BufferedReader;
import java.io.StringWriter;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three servers take over together from three released ZooKeeper servers, while clients use each of them. */
@Tag("long")
@Timeout(300)
class JointCutoverTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    private Path dir;

    private ApacheEnsemble old;
    private Followers followers;

    @BeforeEach
    void start() throws Exception {
        old = ApacheEnsemble.start(dir);
        followers = Followers.start(dir, old.config());
    }

    @AfterEach
    void stop() {
        followers.close();
        old.close();
    }

    private record Servers(String servers) implements Connector {
        @Override
        public PinfoldClient connect(String name, @Nullable String others, boolean isReadOnly) {
            return PinfoldClient.connect(servers);
        }
    }

    @Test
    void clientsOfAllServersKeepWhatTheyHave() throws Exception {
        List<WatchedEvent> events = new CopyOnWriteArrayList<>();
        try (MovingClients clients = MovingClients.connect(followers);
                ZooKeeper watcher = new ZooKeeper(followers.address(2), 30_000, event -> {})) {
            followers.awaitProof(watcher);
            String status = EnsembleStatus.examine(new Servers(followers.connectString()))
                    .toText();
            assertTrue(
                    status.startsWith("healthy: all 3 servers follow ZooKeeper") && !status.contains(" 254 "), status);
            clients.begin();
            watcher.exists("/after", events::add);

            FinishRun run = FinishRun.of(followers.config(0), FinishRun.kill(old.servers()), "20s");

            assertEquals(0, run.exitCode(), () -> run.text() + followers.output());
            clients.awaitWrites();
            clients.write("/after");
            await().atMost(PATIENCE).until(() -> events.stream().anyMatch(event -> "/after".equals(event.getPath())));
            followers.process(1).kill9();
            clients.awaitWritesOf(0, 2);
            followers.process(1).restart();
            clients.awaitWrites();
            clients.checkNothingLost();
            assertTrue(followers.tookOver());
        }
    }

    @Test
    void filesOfTheOldServersShowWhetherTheyHaveMore() throws Exception {
        try (MovingClients clients = MovingClients.connect(followers);
                ZooKeeper client = new ZooKeeper(followers.address(2), 30_000, event -> {})) {
            followers.awaitProof(client);
            clients.begin();
            FinishRun run = FinishRun.of(followers.config(0), FinishRun.kill(old.servers()), "20s");
            assertEquals(0, run.exitCode(), () -> run.text() + followers.output());
        }
        StringWriter out = new StringWriter();

        assertEquals(0, verify(out), out::toString);
        assertTrue(out.toString().contains("identical  "), out::toString);
        assertFalse(out.toString().contains("different"), out::toString);

        old.startMissing(); // by mistake
        try (ZooKeeper stranger = StockClient.connect(old.connectString(), 30_000)) {
            stranger.create("/late", new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        }
        old.servers().forEach(ApacheZooKeeper::kill);

        assertEquals(1, verify(out), out::toString);
        assertTrue(out.toString().contains(" has later changes of clients (1)"), out::toString);
    }

    private int verify(StringWriter out) {
        return MoveProgram.run(
                out,
                out,
                "verify",
                followers.config(0).toString(),
                dir.resolve("zookeeper-1").toString(),
                dir.resolve("zookeeper-2").toString(),
                dir.resolve("zookeeper-3").toString());
    }

    /** Whoever reads that ZooKeeper decides starts its servers again. */
    @Test
    void secondCommandOnAnotherServerDoesNotSayThatZooKeeperDecides() throws Exception {
        try (ZooKeeper client = new ZooKeeper(followers.address(2), 30_000, event -> {});
                SocketChannel second = Cutover.begin(dir.resolve("copy-2"), PATIENCE.toMillis())) {
            followers.awaitProof(client);
            BufferedReader answers = new BufferedReader(Channels.newReader(second, StandardCharsets.UTF_8));
            assertTrue(answers.readLine().startsWith(Cutover.OLD));
            Path held = dir.resolve("held");
            Path refused = dir.resolve("refused");
            String fence = "touch " + held + "; while [ ! -e " + refused + " ]; do sleep 0.05; done; "
                    + FinishRun.kill(old.servers());
            CompletableFuture<FinishRun> first =
                    CompletableFuture.supplyAsync(() -> FinishRun.of(followers.config(0), fence, "60s"), NEW_THREAD);
            await().atMost(PATIENCE).until(() -> Files.exists(held) || first.isDone());

            Cutover.say(Cutover.GO, second);
            String answer = answers.readLine();
            Files.createFile(refused);

            assertTrue(answer.startsWith(Cutover.UNKNOWN), answer);
            assertEquals(0, first.join().exitCode(), () -> first.join().text());
        }
    }
}

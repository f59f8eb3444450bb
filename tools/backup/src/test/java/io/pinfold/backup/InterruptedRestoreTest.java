package io.pinfold.backup;

import static io.pinfold.testlog.TestThreads.NEW_THREAD;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.CreateMode;
import io.pinfold.Op;
import io.pinfold.PinfoldException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import io.pinfold.server.admin.BackupHeader;
import io.pinfold.server.tree.NodeKind;
import io.pinfold.server.tree.ZnodeState;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Restores during which something else happens. The first batch of their znodes is there, and the others are not. */
@Tag("long")
class InterruptedRestoreTest extends BackupScene {
    private static final int ZNODES = 2_500;
    private static final String LAST = "/app/" + (ZNODES - 1);

    @BeforeEach
    void loseASubtree() {
        List<Op> ops = new ArrayList<>(List.of(Op.create("/app", new byte[0])));
        for (int i = 0; i < ZNODES; i++) {
            ops.add(Op.create("/app/" + i, new byte[] {1}));
        }
        client.multi(ops);
        assertEquals(0, backup("--path", "/app").exitCode());
        deleteAll("/app");
    }

    private void restore(Runnable afterFirstBatch) throws IOException, InterruptedException {
        Selection selection = new Selection("/app");
        boolean[] called = {false};
        LongConsumer progress = done -> {
            if (!called[0] && done > 1) {
                called[0] = true;
                assertTrue(client.exists(LAST).isEmpty());
                afterFirstBatch.run();
            }
        };
        RestoreSurvey survey = RestoreSurvey.of(file(), client, selection);
        new SubtreeRestore(client, selection, ExistingPolicy.REFUSE, survey, RequestLimit.UNKNOWN, progress)
                .run(file());
        assertTrue(called[0]);
    }

    @Test
    void restoreGoesOnWhenTheServerRestarts() throws IOException, InterruptedException {
        restore(() -> {
            int port = server.clientPort();
            server.close();
            try {
                server = PinfoldServer.start(config().withClientPort(port));
            } catch (IOException e) {
                throw new IllegalStateException(e);
            }
        });
        assertEquals(ZNODES, client.children("/app").size());
    }

    private static ZnodeState znode(String path, NodeKind kind, int childrenCreated) {
        return new ZnodeState(path, null, Acl.OPEN, kind, 0, 0, 1, 1, 1, 0, 0, childrenCreated, 0, 0);
    }

    @Test
    void containerThatTheServerDeletesMeanwhileIsCreatedAgain() throws IOException, InterruptedException {
        Files.delete(file());
        try (BackupWriter writer = new BackupWriter(file(), new BackupHeader("/app", 1, 0))) {
            writer.add(znode("/app", NodeKind.PERSISTENT, ZNODES + 1));
            writer.add(znode("/app/locks", NodeKind.CONTAINER, 1));
            writer.add(znode("/app/locks/inner", NodeKind.CONTAINER, 31));
            for (int i = 0; i < ZNODES; i++) {
                writer.add(znode("/app/" + i, NodeKind.PERSISTENT, 0));
            }
            writer.add(znode("/app/locks/inner/job", NodeKind.PERSISTENT, 0));
            writer.complete();
        }

        restore(() -> client.multi(Op.delete("/app/locks/inner"), Op.delete("/app/locks")));

        assertEquals(List.of("job"), client.children("/app/locks/inner"));
        String next = client.create("/app/locks/inner/n-", new byte[0], CreateMode.PERSISTENT_SEQUENTIAL)
                .path();
        assertEquals("/app/locks/inner/n-0000000031", next);
    }

    @Test
    void fencingTokensAreComparedAlsoIfTheServerRestartsAtThisMoment() throws IOException, InterruptedException {
        Files.delete(file());
        try (BackupWriter writer = new BackupWriter(file(), new BackupHeader("/app", Long.MAX_VALUE, 0))) {
            writer.add(new ZnodeState("/app", null, Acl.OPEN, NodeKind.PERSISTENT, 0, 0, 1, 1, 1, 0, 0, 0, 0, 0));
            writer.complete();
        }
        Selection selection = new Selection("/app");
        int port = server.clientPort();
        try (PinfoldClient hasty = PinfoldClient.builder(server.connectString())
                .operationTimeout(Duration.ofMillis(100))
                .build()) {
            hasty.awaitConnected(Duration.ofSeconds(60));
            RestoreSurvey survey = RestoreSurvey.of(file(), client, selection);
            server.close();
            CompletableFuture<Void> restarted = CompletableFuture.runAsync(
                    () -> {
                        assertThrows(PinfoldException.class, () -> hasty.exists("/"));
                        try {
                            server = PinfoldServer.start(config().withClientPort(port));
                        } catch (IOException e) {
                            throw new IllegalStateException(e);
                        }
                    },
                    NEW_THREAD);
            SubtreeRestore restore = new SubtreeRestore(
                    hasty, selection, ExistingPolicy.REFUSE, survey, RequestLimit.UNKNOWN, done -> {});

            IOException refused = assertThrows(IOException.class, () -> restore.run(file()));

            assertTrue(String.valueOf(refused.getMessage()).contains("fencing tokens"), refused.getMessage());
            restarted.join();
        }
        assertTrue(client.exists("/app").isEmpty());
    }

    @Test
    void restoreThatBrokeOffContinuesWhenItIsRunAgain() {
        assertThrows(
                IllegalStateException.class,
                () -> restore(() -> {
                    throw new IllegalStateException("the process ends here");
                }));
        assertTrue(client.exists(LAST).isEmpty());

        Run again = run("restore", file().toString());

        assertEquals(0, again.exitCode(), again.err());
        assertEquals(ZNODES, client.children("/app").size());
    }

    @Test
    void restoreStopsAtAZnodeThatSomebodyElseCreatesMeanwhile() {
        IOException refused =
                assertThrows(IOException.class, () -> restore(() -> client.create(LAST, "mine".getBytes(UTF_8))));
        assertTrue(String.valueOf(refused.getMessage()).contains(LAST), refused.getMessage());
        assertEquals("mine", new String(client.get(LAST).data(), UTF_8));
    }

    @Test
    void twoRestoresAtOnceGiveOneResult() {
        ExecutorService threads = Executors.newFixedThreadPool(2);
        try {
            List<CompletableFuture<Run>> runs = new ArrayList<>();
            for (int i = 0; i < 2; i++) {
                runs.add(CompletableFuture.supplyAsync(() -> run("restore", file().toString()), threads));
            }
            runs.forEach(
                    run -> assertEquals(0, run.join().exitCode(), run.join().err()));
        } finally {
            threads.shutdown();
        }
        assertEquals(ZNODES, client.children("/app").size());
    }

    /** A transaction changes two znodes, so a backup with different ones never existed. */
    @Test
    void backupUnderLoadIsOnePointInTime() throws IOException, InterruptedException {
        client.multi(Op.create("/a", new byte[0]), Op.create("/b", new byte[0]));
        Thread writer = new Thread(() -> {
            try (PinfoldClient writing = PinfoldClient.connect(server.connectString())) {
                for (int i = 0; !Thread.currentThread().isInterrupted(); i++) {
                    byte[] data = Integer.toString(i).getBytes(UTF_8);
                    writing.multi(Op.set("/a", data), Op.set("/b", data));
                }
            } catch (PinfoldException e) {
                assertTrue(Thread.currentThread().isInterrupted(), e.toString());
            }
        });
        writer.start();
        try {
            for (int i = 0; i < 10; i++) {
                DataDirectory.read(
                        data(),
                        storage -> PastState.write(storage, new Selection("/"), storage.lastZxid(), null, file()));
                List<String> both = new ArrayList<>();
                try (BackupReader reader = new BackupReader(file())) {
                    for (var node = reader.next(); node != null; node = reader.next()) {
                        if (node.path().length() == 2) {
                            both.add(new String(node.data(), UTF_8));
                        }
                    }
                }
                assertEquals(2, both.size());
                assertEquals(both.get(0), both.get(1));
            }
        } finally {
            writer.interrupt();
            writer.join();
        }
    }

    @Override
    ServerConfig config() {
        return super.config().withSnapCount(500);
    }
}

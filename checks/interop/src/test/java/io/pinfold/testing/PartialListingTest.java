package io.pinfold.testing;

import static io.pinfold.internal.core.CallInternals.YOUNGEST;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Op;
import io.pinfold.client.Children;
import io.pinfold.client.PinfoldClient;
import io.pinfold.internal.core.CallInternals;
import io.pinfold.locks.DistributedLock;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import io.pinfold.server.migration.DirectoryConverter;
import io.pinfold.testing.scene.LockQueue;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryOneTime;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** A lock trusts a partial listing, so the server must keep the order of creation wherever its data came from. */
@Tag("slow")
@Timeout(180)
class PartialListingTest {
    private static final String LOCK = "/orders";
    private static final Duration SESSION = Duration.ofMinutes(1);

    @TempDir
    private Path dir;

    @Test
    void listingEndsAtTheGivenChild() throws Exception {
        try (PinfoldServer server = PinfoldServer.start(config(0));
                PinfoldClient client = connect(server.connectString())) {
            client.multi(List.of("/p", "/p/d", "/p/c", "/p/c/x", "/p/b", "/p/a").stream()
                    .map(path -> Op.create(path, null))
                    .toList());

            assertEquals(List.of("b", "a"), list(client, "/p", YOUNGEST, 2).names());
            assertEquals(List.of("c", "b"), list(client, "/p", "b", 2).names());
            assertEquals(
                    List.of("d", "c"),
                    list(client, "/p", "c", Integer.MAX_VALUE).names());
            assertEquals(List.of(), list(client, "/p", "missing", 2).names());
            assertEquals(List.of(), list(client, "/p", "c/x", 2).names());
            assertEquals(List.of(), list(client, "/p/a", YOUNGEST, 2).names());
            assertEquals(4, list(client, "/p", "b", 1).stat().numChildren());
        }
    }

    @Test
    void lockKeepsItsOrderAfterARestart() throws Throwable {
        ServerConfig config = config(FreePort.pick()).withDataDir(dir).withSnapCount(40);
        List<PinfoldServer> servers = new ArrayList<>(List.of(PinfoldServer.start(config)));
        try {
            assertOrderSurvives(servers.get(0).connectString(), () -> {
                servers.remove(0).close();
                servers.add(PinfoldServer.start(config));
            });
        } finally {
            servers.forEach(PinfoldServer::close);
        }
    }

    @Test
    @Tag("long")
    void lockKeepsItsOrderAfterAnImport() throws Throwable {
        List<PinfoldServer> servers = new ArrayList<>();
        try (ApacheZooKeeper old = ApacheZooKeeper.builder()
                .setting("maxSessionTimeout", Long.toString(SESSION.toMillis()))
                .start()) {
            assertOrderSurvives(old.connectString(), () -> {
                old.kill();
                DirectoryConverter.importInto(
                        old.dataDirectory(), old.dataDirectory(), List.of(), dir, false, bytes -> {});
                servers.add(
                        PinfoldServer.start(config(old.port()).withDataDir(dir).withZooKeeperPasswords(true)));
            });
        } finally {
            servers.forEach(PinfoldServer::close);
        }
    }

    /** The look-alikes of one lock reach the new server in a snapshot, and the other lock in transactions. */
    @Test
    @Tag("extended")
    void lockKeepsItsOrderAfterALiveMove() throws Throwable {
        try (ApacheEnsemble old = ApacheEnsemble.start(dir)) {
            try (PinfoldClient first = connect(old.connectString());
                    PinfoldClient second = connect(old.connectString())) {
                var _ = new LockQueue("/earlier", List.of(first, second));
            }
            Path config = Files.writeString(
                    dir.resolve("follow.cfg"), """
                    dataDir=%s
                    clientPort=%s
                    tickTime=500
                    maxSessionTimeout=60000
                    admin.enableServer=false
                    pinfold.follow=%s
                    pinfold.followClients=true
                    """.formatted(dir.resolve("copy"), FreePort.pick(), old.config()));
            try (PinfoldServer server = PinfoldServer.start(ServerConfig.load(config))) {
                assertTrue(server.awaitReady(SESSION), server::notReadyReason);
                assertOrderSurvives(server.connectString(), () -> takeOver(server, config, old));
                try (PinfoldClient reader = connect(server.connectString())) {
                    assertListedByAge(reader, "/earlier");
                }
            }
        }
    }

    private static void takeOver(PinfoldServer server, Path config, ApacheEnsemble old) throws Exception {
        try (PinfoldClient writer = connect(server.connectString())) {
            await().atMost(SESSION).ignoreExceptions().until(() -> {
                writer.set("/", new byte[0]); // the copy is compared with the original only after some changes
                return FourLetterWord.ask(server.clientPort(), "move", SESSION).contains("\"ready\":true");
            });
        }
        FinishRun run = FinishRun.of(config, FinishRun.kill(old.servers()), "20s");
        assertEquals(0, run.exitCode(), run::text);
    }

    @Test
    void waitersOfCuratorKeepTheirTurnsInALongQueue() throws Exception {
        List<Integer> served = new CopyOnWriteArrayList<>();
        try (PinfoldServer server = PinfoldServer.start(config(0));
                PinfoldClient client = connect(server.connectString());
                CuratorFramework curator =
                        CuratorFrameworkFactory.newClient(server.connectString(), new RetryOneTime(50))) {
            curator.start();
            DistributedLock ours = DistributedLock.at(client, LOCK);
            try (var holder = ours.acquire()) {
                for (int i = 0; i < 20; i++) {
                    int turn = i;
                    if (turn % 2 == 0) {
                        var _ = ours.acquireAsync().thenAccept(lease -> {
                            served.add(turn);
                            lease.close();
                        });
                    } else {
                        new Thread(() -> takeTurn(new InterProcessMutex(curator, LOCK), () -> served.add(turn)))
                                .start();
                    }
                    await().until(() -> client.children(LOCK).size() == turn + 2);
                }
                assertEquals(List.of(), served);
            }
            await().until(() -> served.size() == 20);
        }
        assertEquals(IntStream.range(0, 20).boxed().toList(), served);
    }

    private static void takeTurn(InterProcessMutex mutex, Runnable work) {
        try {
            mutex.acquire();
            work.run();
            mutex.release();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private static void assertOrderSurvives(String servers, Executable event) throws Throwable {
        try (PinfoldClient first = connect(servers);
                PinfoldClient second = connect(servers)) {
            LockQueue queue = new LockQueue(LOCK, List.of(first, second));

            event.execute();

            assertListedByAge(first, LOCK);
            queue.assertServedInOrder();
        }
    }

    private static void assertListedByAge(PinfoldClient client, String parent) {
        List<String> byAge = client.children(parent).stream()
                .sorted(Comparator.comparingLong(
                        name -> client.get(parent + "/" + name).stat().czxid()))
                .toList();
        for (int i = 0; i < byAge.size(); i++) {
            assertEquals(
                    byAge.subList(Math.max(0, i - 2), i + 1),
                    list(client, parent, byAge.get(i), 3).names());
        }
    }

    private static Children list(PinfoldClient client, String parent, String last, int limit) {
        return ((CallInternals) client.async())
                .childrenUpTo(parent, last, limit, (names, stat) -> new Children(parent, names, stat))
                .join();
    }

    private static ServerConfig config(int port) {
        return ServerConfig.standalone().withClientPort(port).withMaxSessionTimeout(SESSION);
    }

    private static PinfoldClient connect(String servers) {
        return PinfoldClient.builder(servers)
                .sessionTimeout(SESSION)
                .operationTimeout(SESSION)
                .build();
    }
}

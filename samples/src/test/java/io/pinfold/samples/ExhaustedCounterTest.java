package io.pinfold.samples;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.ServerException;
import io.pinfold.WatcherType;
import io.pinfold.client.PinfoldClient;
import io.pinfold.election.LeaderElection;
import io.pinfold.election.Leadership;
import io.pinfold.framework.Lease;
import io.pinfold.framework.Waiting;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.DistributedReadWriteLock;
import io.pinfold.locks.DistributedSemaphore;
import io.pinfold.locks.Permits;
import io.pinfold.testing.ApacheZooKeeper;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Recipes on a real Apache ZooKeeper, at paths whose sequence counters have reached their end. */
@Tag("long")
@Tag("safety")
@Timeout(180)
class ExhaustedCounterTest {
    /** Equal numbers would be ordered by random GUIDs, so one round could pass by chance. */
    private static final int ROUNDS = 20;

    private static final Duration LONG = Duration.ofMinutes(1);
    private static ApacheZooKeeper server;
    private static PinfoldClient client;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        DataTree tree = new DataTree();
        for (String path :
                List.of("/lock", "/election", "/rw", "/permits", "/permits/locks", "/permits/leases", "/burst")) {
            tree.createNode(path, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, 0, -1, 0, 0);
            tree.getNode(path).stat.setCversion(path.equals("/permits") ? 0 : Integer.MAX_VALUE);
        }
        FileTxnSnapLog files = new FileTxnSnapLog(directory.toFile(), directory.toFile());
        files.save(tree, new ConcurrentHashMap<>(), false);
        files.close();
        server = ApacheZooKeeper.builder()
                .setting("dataDir", directory.toString())
                .start();
        client = PinfoldClient.connect(server.connectString());
    }

    @AfterAll
    static void stop() {
        client.close();
        server.close();
    }

    @Test
    void freeLockIsGrantedAndAWaiterIsRefused() throws Exception {
        for (int round = 0; round < ROUNDS; round++) {
            try (Lease held = DistributedLock.at(client, "/lock").acquire()) {
                assertRefused("/lock", () -> DistributedLock.at(client, "/lock").tryAcquire(Duration.ZERO));
                awaitChildren("/lock", 1);
                assertTrue(held.isHeld());
            }
        }

        client.delete("/lock");
        try (Lease held = DistributedLock.at(client, "/lock").acquire()) {
            assertEquals(Optional.empty(), DistributedLock.at(client, "/lock").tryAcquire(Duration.ZERO));
        }
    }

    @Test
    void secondCandidateIsRefused() throws Exception {
        try (LeaderElection first = LeaderElection.at(client, "/election");
                LeaderElection second = LeaderElection.at(client, "/election");
                Leadership term = first.campaign()) {
            for (int round = 0; round < ROUNDS; round++) {
                assertRefused("/election", () -> second.tryCampaign(Duration.ZERO));
            }
        }
    }

    @Test
    void readersShareTheLockButNotWithAWriter() throws Exception {
        Supplier<DistributedReadWriteLock> lock = () -> DistributedReadWriteLock.at(client, "/rw");
        try (Lease one = lock.get().read().acquire();
                Lease other = lock.get().read().acquire()) {
            assertRefused("/rw", () -> lock.get().write().tryAcquire(Duration.ZERO));
        }
        awaitChildren("/rw", 0);
        try (Lease writer = lock.get().write().acquire()) {
            assertRefused("/rw", () -> lock.get().read().tryAcquire(Duration.ZERO));
        }
    }

    @Test
    void semaphoreRefusesASecondWaiter() throws Exception {
        DistributedSemaphore semaphore =
                DistributedSemaphore.builder(client, "/permits").permits(2).build();
        CompletableFuture<Permits> waiter;
        try (Permits both = semaphore.acquire(2)) {
            awaitChildren("/permits/locks", 0);
            waiter = semaphore.acquireAsync();
            await().until(() -> client.isWatched("/permits/leases", WatcherType.CHILDREN));

            assertRefused("/permits/locks", () -> semaphore.tryAcquire(Duration.ZERO));
        }
        waiter.get().close();
    }

    /** Creations that overlap get negative numbers. */
    @Test
    void burstOfWaitersIsRefused() throws Exception {
        try (Lease held = DistributedLock.at(client, "/burst").acquire()) {
            List<CompletableFuture<Lease>> burst = Stream.generate(
                            () -> DistributedLock.at(client, "/burst").acquireAsync())
                    .limit(ROUNDS)
                    .toList();

            burst.forEach(waiter -> assertRefused("/burst", () -> Waiting.atMost(waiter, LONG)));
        }
    }

    private static void awaitChildren(String path, int count) {
        await().until(() -> client.children(path).size() == count);
    }

    private static void assertRefused(String path, Executable attempt) {
        String message = assertThrows(ServerException.class, attempt).getMessage();
        assertTrue(message.contains(path + ", because it has used up its sequence numbers. Delete"), message);
    }
}

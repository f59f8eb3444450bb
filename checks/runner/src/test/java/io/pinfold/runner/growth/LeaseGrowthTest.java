package io.pinfold.runner.growth;

import static io.pinfold.runner.growth.Growth.constant;
import static io.pinfold.runner.growth.Growth.growing;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.election.LeaderElection;
import io.pinfold.framework.Lease;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.DistributedReadWriteLock;
import io.pinfold.locks.DistributedSemaphore;
import io.pinfold.locks.JobGuard;
import io.pinfold.locks.LockSet;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.parallel.Isolated;

/** The {@link Growth} of the operations of locks, elections, semaphores and jobs. */
@Tag("slow")
@Isolated
class LeaseGrowthTest {
    private static final String PATH = "/orders";
    private static final int WAITERS = 40;

    /** Asks for something that is released by closing it. */
    private interface Contend extends Function<PinfoldClient, CompletableFuture<? extends AutoCloseable>> {}

    private enum Recipe implements Contend {
        LOCK,
        ELECTION,
        SEMAPHORE,
        LOCK_SET,
        WRITE_LOCK;

        @Override
        public CompletableFuture<? extends AutoCloseable> apply(PinfoldClient client) {
            return switch (this) {
                case LOCK -> DistributedLock.at(client, PATH).acquireAsync();
                case ELECTION -> LeaderElection.at(client, PATH).campaignAsync();
                case SEMAPHORE -> semaphore(client, 3).acquireAsync();
                case LOCK_SET -> LockSet.of(client, PATH, "/stock").acquireAsync();
                case WRITE_LOCK ->
                    DistributedReadWriteLock.at(client, PATH).write().acquireAsync();
            };
        }
    }

    @TestFactory
    Stream<DynamicTest> tenTimesTheContendersCostAtMostTwiceAsMuch() {
        return Stream.of(
                constant("hand-over of a lock", WAITERS, handOver(Recipe.LOCK)),
                constant("semaphore with many permits", WAITERS, (crowd, size) -> {
                    DistributedSemaphore semaphore = semaphore(crowd.client(0), size + 1);
                    semaphore.acquire(size);
                    return () -> semaphore.acquire().close();
                }),
                constant("hand-over of an election", WAITERS, handOver(Recipe.ELECTION)),
                constant("hand-over of a semaphore", WAITERS, handOver(Recipe.SEMAPHORE)),
                constant("hand-over of a lock set", WAITERS, handOver(Recipe.LOCK_SET)),
                constant("refused tryAcquire of a lock", WAITERS, (crowd, size) -> {
                    queue(crowd, size, Recipe.LOCK);
                    DistributedLock lock = DistributedLock.at(crowd.client(0), PATH);
                    return () -> assertFalse(lock.tryAcquire().isPresent());
                }),
                constant("refused tryAcquire of a semaphore", WAITERS, (crowd, size) -> {
                    queue(crowd, size, Recipe.SEMAPHORE);
                    DistributedSemaphore semaphore = semaphore(crowd.client(0), 3);
                    return () -> assertFalse(semaphore.tryAcquire().isPresent());
                }),
                constant("waiter that gives up", WAITERS, (crowd, size) -> {
                    queue(crowd, size, Recipe.LOCK);
                    return () -> {
                        CompletableFuture<?> waiter = Recipe.LOCK.apply(crowd.client(0));
                        crowd.awaitSilence();
                        assertTrue(waiter.cancel(false));
                    };
                }),
                constant("lock beside other held locks", WAITERS, LeaseGrowthTest::lockBesideOthers),
                constant("job beside other jobs", WAITERS, LeaseGrowthTest::jobBesideOthers));
    }

    @TestFactory
    Stream<DynamicTest> theseCostsGrow() {
        return Stream.of(growing(
                "hand-over of a read-write lock",
                "a downgraded writer keeps its old position in a new znode",
                WAITERS,
                handOver(Recipe.WRITE_LOCK)));
    }

    /** The holder releases, and queues again. Neighbours belong to different clients, which cannot tell each other. */
    private static Growth.Scenario handOver(Contend contend) {
        return (crowd, size) -> {
            BlockingQueue<AutoCloseable> granted = new LinkedBlockingQueue<>();
            Contend recording = client -> contend.apply(client).whenComplete((held, failure) -> {
                if (held != null) {
                    granted.add(held);
                }
            });
            Queue<PinfoldClient> turns = queue(crowd, size, recording);
            return () -> {
                granted.take().close();
                queueNext(crowd, turns, recording);
            };
        };
    }

    /** {@return two clients, in the order in which they queue next} */
    private static Queue<PinfoldClient> queue(Crowd crowd, int contenders, Contend contend) {
        Queue<PinfoldClient> turns = new ArrayDeque<>();
        turns.add(crowd.client(0));
        turns.add(crowd.client(1));
        for (int i = 0; i < contenders; i++) {
            queueNext(crowd, turns, contend);
        }
        return turns;
    }

    private static void queueNext(Crowd crowd, Queue<PinfoldClient> turns, Contend contend) {
        PinfoldClient client = turns.remove();
        turns.add(client);
        var _ = contend.apply(client);
        crowd.awaitSilence();
    }

    private static Executable lockBesideOthers(Crowd crowd, int others) throws InterruptedException {
        for (int i = 0; i < others; i++) {
            var _ = DistributedLock.at(crowd.client(0), "/locks/" + i).acquire();
        }
        return () -> DistributedLock.at(crowd.client(0), "/locks/own").withLock(Lease::ensureHeld);
    }

    private static Executable jobBesideOthers(Crowd crowd, int others) throws InterruptedException {
        for (int i = 0; i < others; i++) {
            assertTrue(job(crowd, i).runIfDue(run -> {}));
        }
        int[] next = {others};
        return () -> assertTrue(job(crowd, next[0]++).runIfDue(run -> {}));
    }

    private static JobGuard job(Crowd crowd, int number) {
        return JobGuard.builder(crowd.client(0), "/jobs/" + number)
                .period(Duration.ofDays(1))
                .build();
    }

    private static DistributedSemaphore semaphore(PinfoldClient client, int permits) {
        return DistributedSemaphore.builder(client, PATH).permits(permits).build();
    }
}

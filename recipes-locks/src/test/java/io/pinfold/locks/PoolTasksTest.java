package io.pinfold.locks;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Lease;
import io.pinfold.testing.junit.PinfoldTest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Reentrancy belongs to one task, although a {@link ForkJoinPool} runs other tasks inside that task's wait for a future. */
@PinfoldTest
@Timeout(60)
class PoolTasksTest {
    private final ForkJoinPool pool = new ForkJoinPool(1);

    @AfterEach
    void stopPool() {
        pool.shutdownNow();
    }

    @Test
    void taskInsideTheHoldersJoinIsRefused(PinfoldClient client) throws Exception {
        NamedLocks locks = NamedLocks.at(client, "/customers");
        List<Callable<?>> calls = List.of(
                () -> locks.callWithLock("ada", Lease::path),
                () -> locks.tryCallWithLock("ada", Duration.ZERO, Lease::path),
                () -> locks.callWithLock(List.of("ada", "bob"), LeaseSet::leases),
                () -> DistributedLock.at(client, "/customers/ada").callWithLock(Lease::path));

        for (Callable<?> call : calls) {
            assertRefused(inPool(() -> locks.callWithLock("ada", _ -> insideJoin(call))));
            assertRefused(inPool(() ->
                    locks.callWithLock("ada", _ -> locks.callWithLock(List.of("ada", "eve"), _ -> insideJoin(call)))));
        }
    }

    @Test
    void subtaskThatRunsInTheHoldersThreadIsRefused(PinfoldClient client) throws Exception {
        NamedLocks locks = NamedLocks.at(client, "/customers");

        assertRefused(inPool(() -> locks.callWithLock("ada", _ -> {
            FutureTask<String> subtask = new FutureTask<>(() -> locks.callWithLock("ada", Lease::path));
            ForkJoinTask.adapt(subtask).invoke();
            return subtask;
        })));
    }

    @Test
    void holderReentersAfterItsJoinAndOtherTasksNestOtherNames(PinfoldClient client) throws Exception {
        NamedLocks locks = NamedLocks.at(client, "/customers");

        boolean bothEntered = inPool(() -> locks.callWithLock("ada", outer -> {
            var other = insideJoin(() -> locks.callWithLock("bob", _ -> locks.callWithLock("bob", Lease::isHeld)));
            return other.get() && locks.callWithLock("ada", Lease::fencingToken) == outer.fencingToken();
        }));

        assertTrue(bothEntered);
    }

    /** Readers do not exclude each other, and the holder cannot release its lease before the task above it has returned. */
    @Test
    void readerInsideAReadersJoinSharesItsLeaseWhileAWriterWaits(PinfoldClient client) throws Exception {
        DistributedReadWriteLock lock = DistributedReadWriteLock.at(client, "/catalog");

        CompletableFuture<WriteLease> writer = inPool(() -> lock.read().callWithLock(outer -> {
            CompletableFuture<WriteLease> waiting = lock.write().acquireAsync();
            await().until(() -> client.children("/catalog").size() == 2);

            assertEquals(
                    outer.fencingToken(),
                    insideJoin(() -> lock.read().callWithLock(Lease::fencingToken))
                            .get());

            assertTrue(outer.isHeld());
            assertFalse(waiting.isDone());
            return waiting;
        }));

        writer.get().close();
    }

    @Test
    void writerInsideAReadersJoinIsRefused(PinfoldClient client) throws Exception {
        DistributedReadWriteLock lock = DistributedReadWriteLock.at(client, "/catalog");

        assertRefused(inPool(() ->
                lock.read().callWithLock(_ -> insideJoin(() -> lock.write().callWithLock(Lease::path)))));
    }

    /** The common pool is full once 256 tasks wait. */
    @Test
    void asynchronousWorkThatNeedsAFullPoolCompletes(PinfoldClient client) throws Exception {
        DistributedLock lock = DistributedLock.at(client, "/catalog");
        ForkJoinPool full = new ForkJoinPool(
                1, ForkJoinPool.defaultForkJoinWorkerThreadFactory, null, false, 0, 1, 1, _ -> true, 1, MINUTES);
        try {
            CompletableFuture<String> result = CompletableFuture.supplyAsync(
                    () -> {
                        CompletableFuture<String> work = CompletableFuture.supplyAsync(() -> "done", full);
                        return lock.withLockAsync(_ -> work).join();
                    },
                    full);

            assertEquals("done", result.get());
        } finally {
            full.shutdownNow();
        }
    }

    private <T> T inPool(Callable<T> task) throws Exception {
        return pool.submit(task).get();
    }

    /** {@return the finished call, which the pool has run in the calling thread while that thread waited for it} */
    private <T> FutureTask<T> insideJoin(Callable<T> call) {
        FutureTask<T> task = new FutureTask<>(call);
        Thread thread = CompletableFuture.supplyAsync(
                        () -> {
                            task.run();
                            return Thread.currentThread();
                        },
                        pool)
                .join();
        assertSame(Thread.currentThread(), thread);
        return task;
    }

    private static void assertRefused(FutureTask<?> task) {
        String message = assertInstanceOf(IllegalStateException.class, task.exceptionNow())
                .getMessage();
        assertTrue(message.contains("Another task") && message.contains("virtual threads"), message);
    }
}

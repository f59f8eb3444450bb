package io.pinfold.client.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.net.CallbackThreads.Growth;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.channels.Selector;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The number of callback threads, with a clock that the test controls. */
@Timeout(180)
class CallbackThreadsTest {
    private final Queue<Runnable> looks = new ConcurrentLinkedQueue<>();
    /** Whether the process has as many threads as it may. */
    private final AtomicBoolean isFull = new AtomicBoolean();

    private final CallbackThreads threads = pool(8, Growth.WHEN_STALLED);
    private final AtomicBoolean isComputing = new AtomicBoolean(true);
    private final Semaphore begun = new Semaphore(0);
    private final Semaphore letGo = new Semaphore(0);

    @AfterEach
    void letAllGo() {
        letGo.release(1000);
        isComputing.set(false);
    }

    @Test
    void burstOfTasksStartsNoMoreThreads() throws Exception {
        int tasks = 10_000;
        Set<Thread> used = ConcurrentHashMap.newKeySet();
        CountDownLatch done = new CountDownLatch(tasks);
        for (int i = 0; i < tasks; i++) {
            threads.execute(() -> {
                used.add(Thread.currentThread());
                done.countDown();
            });
        }

        assertTrue(done.await(60, TimeUnit.SECONDS));
        assertTrue(used.size() <= 2, used::toString);
    }

    @Test
    void blockedCallbacksCauseMoreThreads() throws Exception {
        block(2);
        begun.acquire(2);
        CountDownLatch third = new CountDownLatch(1);
        threads.execute(third::countDown);
        assertEquals(2, threads.count());

        checkIntervalPasses();

        assertTrue(third.await(60, TimeUnit.SECONDS));
    }

    @Test
    void callbacksThatWaitForOthersComplete() throws Exception {
        CountDownLatch last = new CountDownLatch(1);
        CountDownLatch done = new CountDownLatch(7);
        for (int i = 0; i < 7; i++) {
            threads.execute(() -> {
                begun.release();
                await(last);
                done.countDown();
            });
        }
        threads.execute(last::countDown);
        begun.acquire(2);

        checkIntervalPasses(); // four threads
        begun.acquire(2);
        checkIntervalPasses(); // eight

        assertTrue(done.await(60, TimeUnit.SECONDS));
    }

    @Test
    void numberOfThreadsStaysWithinTheLimit() throws Exception {
        block(20);
        begun.acquire(2);
        for (int i = 0; i < 5; i++) {
            checkIntervalPasses();
        }
        begun.acquire(6);
        assertEquals(8, threads.count());
        assertFalse(begun.tryAcquire());

        letGo.release(20);
        begun.acquire(12);
    }

    @Test
    void noThreadIsAddedWhileTasksFinish() throws Exception {
        block(3);
        begun.acquire(2);
        letGo.release();
        begun.acquire(); // one ended, and the third began
        block(1);
        checkIntervalPasses();
        int after = threads.count();

        assertTrue(after <= 2, () -> "threads: " + after);
    }

    @Test
    void tasksWaitUntilAThreadCanStart() throws Exception {
        CountDownLatch done = new CountDownLatch(1);
        isFull.set(true);
        threads.execute(done::countDown);
        threads.runWaiting();
        isFull.set(false);

        threads.runWaiting();

        assertTrue(done.await(60, TimeUnit.SECONDS));
    }

    @Test
    void computingCallbacksCauseMoreThreadsOnlyAfterGrowingTimesWithoutProgress() throws Exception {
        CallbackThreads pool = pool(2, Growth.WHEN_STALLED);
        compute(pool, 8);
        begun.acquire(2);

        checkIntervalsPass(CallbackThreads.CHECKS_PER_SECOND - 1);
        assertEquals(2, pool.count());
        checkIntervalPasses();
        begun.acquire(2);
        checkIntervalsPass(4 * CallbackThreads.CHECKS_PER_SECOND - 1);
        assertEquals(4, pool.count());
        checkIntervalPasses();
        assertEquals(8, pool.count());
    }

    @Test
    void onlyTheFirstTaskBehindLongComputationsWaitsForASecond() throws Exception {
        CallbackThreads pool = pool(2, Growth.WHEN_STALLED);
        pool.setIdleTime(1);
        compute(pool, 2);
        begun.acquire(2);
        pool.execute(begun::release);
        checkIntervalsPass(CallbackThreads.CHECKS_PER_SECOND);
        begun.acquire();
        checkIntervalPasses(); // no task waits, so the pool shrinks
        Awaitility.await().until(() -> pool.count() == 2);

        pool.execute(begun::release);
        checkIntervalPasses();

        assertTrue(begun.tryAcquire(60, TimeUnit.SECONDS));
    }

    @Test
    void poolForNoticesGrowsAlthoughTasksCompute() throws Exception {
        CallbackThreads pool = pool(2, Growth.WHEN_TASKS_WAIT);
        compute(pool, 3);
        begun.acquire(2);

        checkIntervalPasses();

        assertTrue(begun.tryAcquire(60, TimeUnit.SECONDS));
    }

    @Test
    void callbacksThatWaitInNativeCodeCauseMoreThreads() throws Exception {
        CallbackThreads pool = pool(2, Growth.WHEN_STALLED);
        try (Selector first = Selector.open();
                Selector second = Selector.open()) {
            Set<Thread> waiting = ConcurrentHashMap.newKeySet();
            for (Selector selector : List.of(first, second)) {
                pool.execute(new FutureTask<>(() -> waiting.add(Thread.currentThread()) && selector.select() > 0));
            }
            ThreadMXBean jvm = ManagementFactory.getThreadMXBean();
            Awaitility.await()
                    .until(() -> waiting.size() == 2
                            && waiting.stream()
                                    .allMatch(thread ->
                                            jvm.getThreadInfo(thread.threadId()).isInNative()));
            pool.execute(begun::release);

            checkIntervalsPass(CallbackThreads.CHECKS_PER_SECOND - 1);

            assertTrue(begun.tryAcquire(60, TimeUnit.SECONDS));
        }
    }

    @Test
    void poolForNoticesGrowsAlthoughTasksFinish() throws Exception {
        CallbackThreads pool = pool(8, Growth.WHEN_TASKS_WAIT);
        for (int i = 0; i < 4; i++) {
            pool.execute(() -> {
                begun.release();
                letGo.acquireUninterruptibly();
            });
        }
        begun.acquire(2);
        letGo.release();
        begun.acquire();

        checkIntervalPasses();

        assertTrue(begun.tryAcquire(60, TimeUnit.SECONDS));
    }

    @Test
    void taskGoesToTheOtherExecutorOnlyIfNoThreadCanStart() throws Exception {
        Queue<Runnable> other = new ConcurrentLinkedQueue<>();
        Runnable task = begun::release;
        isFull.set(true);
        threads.executeOr(other::add, task);
        isFull.set(false);
        threads.executeOr(other::add, task);

        begun.acquire();
        assertEquals(List.of(task), List.copyOf(other));
    }

    private CallbackThreads pool(int maxComputing, Growth growth) {
        return new CallbackThreads(2, 8, maxComputing, growth, looks::add, this::start);
    }

    private void compute(CallbackThreads pool, int tasks) {
        for (int i = 0; i < tasks; i++) {
            pool.execute(() -> {
                begun.release();
                while (isComputing.get()) {
                    Thread.onSpinWait();
                }
            });
        }
    }

    private void checkIntervalsPass(int count) {
        for (int i = 0; i < count; i++) {
            checkIntervalPasses();
        }
    }

    private Thread start(Runnable task) {
        if (isFull.get()) {
            throw new OutOfMemoryError("unable to create native thread");
        }
        return new DaemonThreads("test").newThread(task);
    }

    private void block(int tasks) {
        for (int i = 0; i < tasks; i++) {
            threads.execute(() -> {
                begun.release();
                letGo.acquireUninterruptibly();
            });
        }
    }

    private void checkIntervalPasses() {
        Runnable look = looks.poll();
        if (look != null) {
            look.run();
        }
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}

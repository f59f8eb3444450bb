package io.pinfold.client.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Which threads the closing of the last client waits for. */
@Timeout(180)
class ThreadTrackerTest {
    private final AtomicLong now = new AtomicLong();
    private final ThreadTracker tracker = new ThreadTracker(now::get);
    private final CompletableFuture<Void> begun = new CompletableFuture<>();
    private final CompletableFuture<Void> letGo = new CompletableFuture<>();

    @AfterEach
    void end() {
        letGo.complete(null);
    }

    @Test
    void taskIsAwaitedOnlyWhileItMayBeTheClientsOwn() {
        Thread thread = start(tracker.timed(this::block));
        assertSame(thread, tracker.findEnding(0, needed -> false));

        now.addAndGet(ThreadTracker.MAX_OWN_TASK_NANOS);

        assertNull(tracker.findEnding(0, needed -> false));
    }

    @Test
    void threadBetweenTasksIsAwaitedUntilItEndsUnlessItIsNeeded() throws InterruptedException {
        Thread thread = start(() -> {
            tracker.timed(() -> {}).run();
            block();
        });
        now.addAndGet(ThreadTracker.MAX_OWN_TASK_NANOS);
        assertSame(thread, tracker.findEnding(0, needed -> false));
        assertNull(tracker.findEnding(0, thread::equals));

        letGo.complete(null);
        thread.join();

        assertNull(tracker.findEnding(0, needed -> false));
    }

    @Test
    void seriesOfShortTasksIsAwaitedNoLongerThanOneTask() {
        now.addAndGet(ThreadTracker.MAX_OWN_TASK_NANOS - 1);
        Thread thread = start(tracker.timed(this::block));
        assertSame(thread, tracker.findEnding(0, needed -> false));

        now.incrementAndGet();

        assertNull(tracker.findEnding(0, needed -> false));
    }

    @Test
    void threadDoesNotWaitForItself() {
        assertNull(CompletableFuture.supplyAsync(
                        () -> tracker.findEnding(0, needed -> false),
                        task -> tracker.factory("test").newThread(task).start())
                .join());
    }

    @Test
    void taskRunsAlthoughThereIsNoMemoryToTimeIt() {
        ThreadTracker withoutMemory = new ThreadTracker(() -> {
            throw new OutOfMemoryError();
        });
        CountDownLatch ran = new CountDownLatch(1);

        withoutMemory.timed(ran::countDown).run();

        assertEquals(0, ran.getCount());
    }

    private void block() {
        begun.complete(null);
        letGo.join();
    }

    private Thread start(Runnable task) {
        Thread thread = tracker.factory("test").newThread(task);
        thread.start();
        begun.join();
        return thread;
    }
}

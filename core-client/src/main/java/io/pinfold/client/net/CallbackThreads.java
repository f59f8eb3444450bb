package io.pinfold.client.net;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads for callbacks. A few threads are enough as long as callbacks finish. Users' code may block, and may even
 * wait for other callbacks. So while a task waits and none finishes, the number of threads is doubled, up to a limit.
 * Otherwise a few waiting callbacks would stop every recipe of the JVM. A thread for each task would be too many in a
 * burst of events.
 *
 * <p>All are daemon threads, and end after one idle second. Thread-safe: the pool is, and {@code watched} allows one
 * check at a time.
 */
final class CallbackThreads implements Executor {
    private static final Logger LOG = LoggerFactory.getLogger(CallbackThreads.class);
    private static final int FEWEST = 2;
    private static final int MOST_READY = 8;
    private static final int MOST = 256;
    private static final int PATIENCE_MILLIS = 10;
    static final int IDLE_SECONDS = 1;

    private final int ready;
    private final int most;
    /** Runs a short task after the check interval. */
    private final Executor later;

    private final ThreadPoolExecutor threads;
    /** Whether a check is scheduled. */
    private final AtomicBoolean watched = new AtomicBoolean();
    /** The number of finished tasks at the last check. Guarded by {@code watched}. */
    private long ended;

    /** Starts with one thread for each processor, within limits. */
    CallbackThreads(ScheduledExecutorService timer, ThreadFactory factory) {
        this(
                Math.max(FEWEST, Math.min(MOST_READY, Runtime.getRuntime().availableProcessors())),
                MOST,
                task -> timer.schedule(task, PATIENCE_MILLIS, TimeUnit.MILLISECONDS),
                factory);
    }

    CallbackThreads(int ready, int most, Executor later, ThreadFactory factory) {
        this.ready = ready;
        this.most = most;
        this.later = later;
        this.threads = new ThreadPoolExecutor(
                ready, most, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), factory);
        threads.allowCoreThreadTimeOut(true);
    }

    /** Accepts each task, also while the process has as many threads as it may: {@link #runWaiting} runs it later. */
    @Override
    public void execute(Runnable task) {
        threads.getQueue().add(task); // the pool's own method forgets the task if it cannot start a thread
        started(() -> {
            threads.prestartCoreThread();
            watch();
        });
    }

    /** Runs the tasks for which no thread could be started; to be called now and then. */
    void runWaiting() {
        boolean isRunning = threads.getQueue().isEmpty()
                || started(() -> {
                    threads.prestartCoreThread();
                    later.execute(() -> {}); // starts the timer's thread, for which a check may wait
                });
        if (!isRunning) {
            LOG.warn("callbacks-wait reason=the process cannot start another thread");
        }
    }

    /** {@return whether the process can have the threads} */
    private static boolean started(Runnable start) {
        try {
            start.run();
            return true;
        } catch (OutOfMemoryError noMore) { // the tasks wait, and runWaiting reports them
            return false;
        }
    }

    void setIdleTime(long nanos) {
        threads.setKeepAliveTime(nanos, TimeUnit.NANOSECONDS);
    }

    boolean hasWaitingTasks() {
        return !threads.getQueue().isEmpty();
    }

    /** {@return the number of threads} */
    int count() {
        return threads.getPoolSize();
    }

    private void watch() {
        if (!threads.getQueue().isEmpty() && watched.compareAndSet(false, true)) {
            ended = threads.getCompletedTaskCount();
            later.execute(this::adjustPoolSize);
        }
    }

    private void adjustPoolSize() {
        if (threads.getQueue().isEmpty()) {
            threads.setCorePoolSize(ready); // surplus threads end after their idle time
            watched.set(false);
            watch(); // for a task that was submitted in between
            return;
        }
        long now = threads.getCompletedTaskCount();
        if (now == ended) {
            started(() -> threads.setCorePoolSize(Math.min(most, 2 * threads.getCorePoolSize())));
        }
        ended = now;
        later.execute(this::adjustPoolSize);
    }
}

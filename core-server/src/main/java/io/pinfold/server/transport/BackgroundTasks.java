package io.pinfold.server.transport;

import io.pinfold.server.threads.ThreadShortage;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs each blocking task of a member on a thread of its own, because any of them may hang. If no thread can be started, the task waits
 * until one can, and the same object waits only once. So a caller must either pass the same object each time, or wait for one task before
 * it submits the next. Thread-safe.
 */
final class BackgroundTasks implements Executor {
    private final String threadName;
    private final ScheduledExecutorService loop;
    /** A retry is scheduled while this is not empty. Confined to the loop. */
    private final Set<Runnable> waiting = new LinkedHashSet<>();

    BackgroundTasks(String threadName, ScheduledExecutorService loop) {
        this.threadName = threadName;
        this.loop = loop;
    }

    @Override
    public void execute(Runnable task) {
        if (!tryExecute(task)) {
            loop.execute(() -> {
                if (waiting.isEmpty()) {
                    scheduleRetry();
                }
                waiting.add(task);
            });
        }
    }

    /** {@return whether the task has got a thread; otherwise it never runs} */
    boolean tryExecute(Runnable task) {
        Runnable guarded = () -> {
            try {
                task.run();
            } catch (RejectedExecutionException e) {
                // The loop has stopped meanwhile, so nobody needs the result.
            }
        };
        return ThreadShortage.tryStart(() -> {
            Thread thread = new Thread(guarded, threadName);
            thread.setDaemon(true);
            thread.start();
        });
    }

    /** Repeats a task until the loop ends. A run is skipped if the previous one has not ended. */
    void repeat(int seconds, Runnable task) {
        AtomicBoolean isPending = new AtomicBoolean();
        Runnable once = () -> {
            try {
                task.run();
            } finally {
                isPending.set(false);
            }
        };
        Runnable tick = () -> {
            if (isPending.compareAndSet(false, true)) {
                execute(once);
            }
        };
        var _ = loop.scheduleWithFixedDelay(tick, seconds, seconds, TimeUnit.SECONDS);
    }

    private void scheduleRetry() {
        var _ = loop.schedule(this::retry, ThreadShortage.RETRY_DELAY.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void retry() {
        Iterator<Runnable> tasks = waiting.iterator();
        while (tasks.hasNext() && tryExecute(tasks.next())) {
            tasks.remove();
        }
        if (!waiting.isEmpty()) {
            scheduleRetry();
        }
    }
}

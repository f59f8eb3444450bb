package io.pinfold.client;

import io.pinfold.internal.core.SerialQueue;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Runs callbacks one at a time and in order, and knows which thread is running one. Thread-safe.
 */
final class SerialCallbackExecutor implements CallbackExecutor {
    /** After this many tasks the thread returns to the executor, which may have other tasks waiting. */
    private static final int TASKS_PER_TURN = 1000;

    private final SerialQueue tasks;
    /** The thread that is running a task. */
    private volatile @Nullable Thread runner;
    /** The number of finished tasks; written by the runner only. */
    private volatile long ended;

    /** The value of {@code ended} at the last call of {@link #blocked}; confined to its caller. */
    private long endedBefore = -1;

    private long blockedSinceNanos;

    SerialCallbackExecutor(Executor executor) {
        this.tasks = new SerialQueue(executor, TASKS_PER_TURN, this::run);
    }

    @Override
    public void execute(Runnable task) {
        tasks.execute(task);
    }

    private void run(Runnable task) {
        runner = Thread.currentThread();
        UserCode.run(task);
        runner = null;
        ended = ended + 1;
    }

    @Override
    public boolean isCurrent() {
        return runner == Thread.currentThread();
    }

    /**
     * {@return the thread whose task has delayed others for too long, or null if there is none}
     *
     * @param nowNanos the current time; to be called by one thread, every few seconds
     * @param nanos how long a task may take
     */
    @Nullable
    Thread blocked(long nowNanos, long nanos) {
        long now = ended;
        if (!tasks.hasWaitingTasks() || now != endedBefore) {
            endedBefore =
                    tasks.hasWaitingTasks() ? now : -1; // the time counts from the first call at which a task waits
            blockedSinceNanos = nowNanos;
            return null;
        }
        return nowNanos - blockedSinceNanos < nanos ? null : runner;
    }
}

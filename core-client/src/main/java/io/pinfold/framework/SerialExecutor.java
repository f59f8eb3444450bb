package io.pinfold.framework;

import io.pinfold.client.UserCode;
import io.pinfold.internal.core.SerialQueue;
import java.util.concurrent.Executor;

/**
 * Runs tasks one at a time and in order, on threads of another executor. Uses no thread while it has no tasks. Each
 * task sees the effects of the previous one.
 *
 * <p>A recipe uses one for its own steps and another for its user's callbacks, so that a slow listener delays only
 * later callbacks of the same recipe. Exceptions are logged, and the next task runs.
 *
 * <p>Thread-safe.
 */
public final class SerialExecutor implements Executor {

    /** After this many tasks the thread returns to the executor, for the sake of its other users. */
    private static final int TASKS_PER_TURN = 64;

    private final SerialQueue tasks;

    /**
     * Creates a serial executor.
     *
     * @param executor runs the tasks; if it refuses them because it was shut down, they run in the submitting thread,
     *     so that no caller waits for them for ever
     */
    public SerialExecutor(Executor executor) {
        this.tasks = new SerialQueue(executor, TASKS_PER_TURN, UserCode::run);
    }

    /**
     * {@return an executor that runs each task independently, like an idle serial executor} For futures with dependent
     * users' code, which may wait for another of these futures.
     *
     * @param executor runs the tasks
     */
    public static Executor forEach(Executor executor) {
        return task -> new SerialExecutor(executor).execute(task);
    }

    /**
     * Runs a task after all earlier tasks. Does not block.
     *
     * @param task the task
     */
    @Override
    public void execute(Runnable task) {
        tasks.execute(task);
    }

    /**
     * Runs a task at once in the calling thread if no other task runs or waits; otherwise like {@link #execute}. Saves
     * a change of threads where the calling thread may do the work as well.
     *
     * @param task the task
     */
    public void executeInline(Runnable task) {
        tasks.executeInline(task);
    }
}

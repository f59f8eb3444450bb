package io.pinfold.internal;

import io.pinfold.client.ClientRuntime;
import io.pinfold.client.ClientRuntime.Cancellable;
import io.pinfold.client.UserCode;
import io.pinfold.internal.core.SerialQueue;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Decides which threads carry the end of a lease to its holder. None of this waits for the callback pool, which the application may keep
 * busy for longer than a session lasts. Stateless.
 *
 * <p>A <i>step</i> is Pinfold's own code that ends a lease or interrupts its holder. It must never run the application's code, not even
 * by completing a future. A <i>notice</i> is the code that the application has given for that moment. Notices begin in the order of their
 * submission, and wait for other callbacks only if the application has set the executor.
 */
public final class LossPath {
    /** After this many tasks, a thread returns to its pool. */
    static final int TASKS_PER_TURN = 64;

    private LossPath() {}

    /**
     * {@return a new executor that runs steps one at a time and in order}
     *
     * @param runtime belongs to the holder's client
     */
    public static Executor steps(ClientRuntime runtime) {
        return serial(Internals.of(runtime).leaseExecutor());
    }

    /**
     * Runs a step without blocking.
     *
     * @param runtime belongs to the holder's client
     * @param step the step
     */
    public static void step(ClientRuntime runtime, Runnable step) {
        steps(runtime).execute(step);
    }

    /**
     * {@return the timer of a step}
     *
     * @param runtime belongs to the holder's client
     * @param delay the time until the step runs
     * @param step the step
     */
    public static Cancellable stepLater(ClientRuntime runtime, Duration delay, Runnable step) {
        return Internals.of(runtime).scheduleOnLoop(delay, () -> step(runtime, step))::run;
    }

    /**
     * Runs a notice without blocking.
     *
     * @param runtime belongs to the holder's client
     * @param notice the application's code, or code that must not overtake earlier notices
     */
    public static void notice(ClientRuntime runtime, Runnable notice) {
        serial(Internals.of(runtime).noticeExecutor()).execute(notice);
    }

    /**
     * Releases the znode of a lease whose time has run out, in case its holder never closes it. The release admits a successor, so both the
     * start of the margin and the release wait in the queue of the notices.
     *
     * @param runtime belongs to the holder's client
     * @param margin the time that the holder has to stop
     * @param release deletes the znode without blocking, unless the holder has done that
     * @param gone completes when the znode no longer exists
     */
    public static void releaseLate(
            ClientRuntime runtime, Duration margin, Runnable release, CompletableFuture<Void> gone) {
        notice(runtime, () -> {
            Runnable cancel = Internals.of(runtime).scheduleOnLoop(margin, () -> notice(runtime, release));
            var _ = gone.whenComplete((_, _) -> cancel.run());
        });
    }

    /** A serial queue logs what a task throws, and survives a full heap and an executor that was shut down. */
    private static Executor serial(Executor threads) {
        return new SerialQueue(threads, TASKS_PER_TURN, UserCode::run);
    }
}

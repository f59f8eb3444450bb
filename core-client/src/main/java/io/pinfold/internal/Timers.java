package io.pinfold.internal;

import io.pinfold.client.ClientRuntime;
import io.pinfold.client.ClientRuntime.Cancellable;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Common uses of the client's timers. Stateless. */
public final class Timers {
    private Timers() {}

    /**
     * {@return a timer that passes a task to an executor after a delay} Cancelling it has no effect on a task that the
     * executor already has.
     *
     * @param runtime provides the timer
     * @param delay the delay
     * @param executor runs the task
     * @param task the task
     */
    public static Cancellable schedule(ClientRuntime runtime, Duration delay, Executor executor, Runnable task) {
        return runtime.schedule(delay, () -> executor.execute(task));
    }

    /**
     * {@return a future that completes after a delay, on the client's callback executor}
     *
     * @param runtime provides the timer
     * @param delay the delay
     */
    public static CompletableFuture<Void> delay(ClientRuntime runtime, Duration delay) {
        CompletableFuture<Void> elapsed = new CompletableFuture<>();
        runtime.schedule(delay, () -> elapsed.complete(null));
        return elapsed;
    }
}

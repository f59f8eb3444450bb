package io.pinfold.internal.shutdown;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;

/**
 * Waits with a timeout. Ignores interrupts, because an interrupted thread often closes things on
 * its way out, and must not release a lease early for that reason.
 */
public final class BoundedWait {
    /** Blocks in real or simulated time. */
    @FunctionalInterface
    public interface Blocker {
        /**
         * Like {@link CompletableFuture#get(long, java.util.concurrent.TimeUnit)}.
         *
         * @param event the event
         * @param nanos the timeout
         * @throws ExecutionException if the event failed
         * @throws TimeoutException if the timeout passed first
         * @throws InterruptedException if the thread is interrupted
         */
        void get(CompletableFuture<?> event, long nanos)
                throws ExecutionException, TimeoutException, InterruptedException;
    }

    private BoundedWait() {}

    /**
     * {@return whether the event completed in time, normally or not} Preserves the thread's interrupt flag.
     *
     * @param clock a monotonic clock in nanoseconds
     * @param blocker blocks by that clock
     * @param event the event
     * @param nanos the timeout
     */
    public static boolean until(LongSupplier clock, Blocker blocker, CompletableFuture<?> event, long nanos) {
        long startNanos = clock.getAsLong();
        boolean interrupted = false;
        while (!event.isDone()) {
            try {
                blocker.get(event, nanos - (clock.getAsLong() - startNanos));
            } catch (InterruptedException e) {
                interrupted = true;
            } catch (ExecutionException | TimeoutException e) {
                break; // the result tells the caller whether the event has completed
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return event.isDone();
    }
}

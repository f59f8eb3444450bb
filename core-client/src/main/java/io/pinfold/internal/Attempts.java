package io.pinfold.internal;

import io.pinfold.client.ClientRuntime;
import io.pinfold.client.ClientRuntime.Cancellable;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The requests, timers and retries of one activity of a recipe. They belong to the current <i>round</i>, which {@link
 * #cancel} ends, so that a late reply or timer cannot affect what the recipe does next.
 *
 * <p>Recipes have two retry schedules. In an outage the first retry is immediate, and further delays double from 100 ms
 * to 1.6 s, so that the work resumes soon after the servers return. After a refusal the delays double from 100 ms to
 * 12.8 s, because quotas and permissions change slowly. The caller decides from the {@link FailureKind} whether to retry.
 *
 * <p>Confined to the recipe's executor, on which the awaited requests must complete. The static methods are thread-safe.
 */
public final class Attempts {
    /** The longest delay of a retry during an outage. */
    public static final Duration MAX_OUTAGE_DELAY = Duration.ofMillis(1600);

    private static final Duration MAX_REFUSAL_DELAY = Duration.ofMillis(12_800);
    private static final Duration FIRST_DELAY = Duration.ofMillis(100);

    /** Runs tasks on the recipe's executor after a delay. */
    @FunctionalInterface
    public interface Scheduler {
        /**
         * {@return the timer of a task}
         *
         * @param delay the delay
         * @param task the task, which never runs before this method has returned
         */
        Cancellable schedule(Duration delay, Runnable task);
    }

    private final Scheduler scheduler;
    private final Set<Timer> timers = new LinkedHashSet<>();
    private int round;
    private int failures;
    private boolean closed;

    /**
     * Begins the first round.
     *
     * @param scheduler runs the timers
     */
    public Attempts(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /**
     * Begins the first round, with the timers of a client.
     *
     * @param runtime provides the timers
     * @param executor the recipe's executor
     */
    public Attempts(ClientRuntime runtime, Executor executor) {
        this((delay, task) -> Timers.schedule(runtime, delay, executor, task));
    }

    /**
     * {@return a future that completes like a request, or never if the round ends first}
     *
     * @param request the request under way
     * @param <T> the type of its result
     */
    public <T> CompletableFuture<T> await(CompletableFuture<T> request) {
        int sentIn = round;
        CompletableFuture<T> reply = new CompletableFuture<>();
        var _ = request.whenComplete((result, failure) -> {
            if (sentIn == round && !closed) {
                Futures.complete(reply, result, failure);
            }
        });
        return reply;
    }

    /**
     * Runs a task after a delay, unless the round ends first.
     *
     * @param delay the delay
     * @param task the task
     */
    public void later(Duration delay, Runnable task) {
        if (!closed) {
            Timer timer = new Timer(task);
            timers.add(timer);
            timer.handle = scheduler.schedule(delay, timer);
        }
    }

    /**
     * Runs a task after the next delay of the schedule that fits a failure, unless the round ends first.
     *
     * @param failure the exception of the last attempt
     * @param task makes the next attempt
     */
    public void retry(@Nullable Throwable failure, Runnable task) {
        later(FailureKind.of(failure).isOutage() ? outageDelay(failures++) : refusalDelay(failures++), task);
    }

    /**
     * Like {@link #retry}, but with the schedule for outages whatever has failed, because a caller is waiting.
     *
     * @param task makes the next attempt
     */
    public void retrySoon(Runnable task) {
        later(outageDelay(failures++), task);
    }

    /** Restarts the schedules after a success. */
    public void succeeded() {
        failures = 0;
    }

    /** Ends the round and begins the next one. The delays keep growing. */
    public void cancel() {
        round++;
        timers.forEach(timer -> timer.handle.cancel());
        timers.clear();
    }

    /** Ends the last round: nothing is delivered any more. */
    public void close() {
        closed = true;
        cancel();
    }

    /**
     * Repeats an idempotent call for as long as an outage lasts.
     *
     * @param runtime provides the timers
     * @param call makes one attempt; retries run on the client's callback executor
     * @param <T> the type of the result
     * @return completes like the last attempt
     */
    public static <T> CompletableFuture<T> repeat(ClientRuntime runtime, Supplier<CompletableFuture<T>> call) {
        return repeat(runtime, failure -> FailureKind.of(failure).isOutage(), call);
    }

    /**
     * Repeats a call with the schedule for outages, for recipes that chain futures instead of keeping state.
     *
     * @param runtime provides the timers
     * @param isRetried decides whether there is another attempt after this exception, which is unwrapped
     * @param call makes one attempt; retries run on the client's callback executor
     * @param <T> the type of the result
     * @return completes like the last attempt
     */
    public static <T> CompletableFuture<T> repeat(
            ClientRuntime runtime, Predicate<Throwable> isRetried, Supplier<CompletableFuture<T>> call) {
        return repeat(runtime, isRetried, call, 0);
    }

    private static <T> CompletableFuture<T> repeat(
            ClientRuntime runtime, Predicate<Throwable> isRetried, Supplier<CompletableFuture<T>> call, int retries) {
        return call.get()
                .exceptionallyCompose(failure -> isRetried.test(Futures.unwrap(failure))
                        ? Timers.delay(runtime, outageDelay(retries))
                                .thenCompose(elapsed -> repeat(runtime, isRetried, call, retries + 1))
                        : CompletableFuture.failedFuture(failure));
    }

    /**
     * {@return the delay of a retry during an outage, for callers that count the retries themselves}
     *
     * @param earlierRetries the number of retries before this one
     */
    public static Duration outageDelay(int earlierRetries) {
        return earlierRetries == 0 ? Duration.ZERO : Backoff.delay(FIRST_DELAY, MAX_OUTAGE_DELAY, earlierRetries - 1);
    }

    /**
     * {@return the delay of a retry after a refusal, for callers that count the retries themselves}
     *
     * @param earlierRetries the number of retries before this one
     */
    public static Duration refusalDelay(int earlierRetries) {
        return Backoff.delay(FIRST_DELAY, MAX_REFUSAL_DELAY, earlierRetries);
    }

    /** A cancelled timer may already have passed its task to the executor, so the task checks that it is still wanted. */
    private final class Timer implements Runnable {
        private final Runnable task;
        private Cancellable handle = () -> {};

        Timer(Runnable task) {
            this.task = task;
        }

        @Override
        public void run() {
            if (timers.remove(this)) {
                task.run();
            }
        }
    }
}

package io.pinfold.internal.lease;

import io.pinfold.client.ClientRuntime;
import io.pinfold.framework.Failures;
import io.pinfold.internal.shutdown.ActiveWork;
import io.pinfold.internal.shutdown.Phase;
import io.pinfold.internal.shutdown.Shutdown;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Makes a closing client wait for the asynchronous changes of a recipe, which may need further requests. Overlapping calls share a
 * registration, because there may be 100,000 of them. Thread-safe.
 */
public final class AcceptedCalls {
    /** The calls that have overlapped since there last was none. It takes no further call once all have ended. */
    private record Burst(ActiveWork.Entry requests, AtomicInteger unfinished) {
        boolean join() {
            return unfinished.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0;
        }
    }

    private final String path;
    private final Executor steps;
    private final Shutdown shutdown;
    private final AtomicReference<@Nullable Burst> latest = new AtomicReference<>();

    /**
     * Creates an instance without calls.
     *
     * @param runtime belongs to the recipe's client
     * @param path the path of the recipe
     * @param steps ends the wait after the last call, so that the recipe can first finish the step that has completed it
     */
    public AcceptedCalls(ClientRuntime runtime, String path, Executor steps) {
        this.path = path;
        this.steps = steps;
        this.shutdown = LeaseRunner.shutdown(runtime);
    }

    /**
     * {@return the caller's future of a change, for which a closing client waits}
     *
     * @param runtime belongs to the recipe's client
     * @param path the path of the recipe
     * @param change the change, which has begun
     * @param <R> the type of the result
     */
    public static <R> CompletableFuture<R> beforeClosing(
            ClientRuntime runtime, String path, CompletableFuture<R> change) {
        return Failures.unwrapped(new AcceptedCalls(runtime, path, Runnable::run).add(change));
    }

    /**
     * Registers a call of the calling thread.
     *
     * @param done completes when the call has ended
     * @param <R> the type of the result
     * @return a stage that completes after the call's registration has ended, so that the caller's own stages may close the client
     */
    public <R> CompletableFuture<R> add(CompletableFuture<R> done) {
        if (isClientWaiting()
                && !shutdown.admitsLockedWork()
                && shutdown.work().current().isEmpty()) {
            return done; // A thread that never stops calling must not keep the client open.
        }
        Burst burst = join();
        return done.whenComplete((_, _) -> {
            if (burst.unfinished().decrementAndGet() == 0) {
                steps.execute(burst.requests()::remove);
            }
        });
    }

    private Burst join() {
        while (true) {
            Burst current = latest.get();
            if (current != null && current.join()) {
                return current;
            }
            Burst next = new Burst(shutdown.work().addBackgroundRequests(path), new AtomicInteger(1));
            if (latest.compareAndSet(current, next)) {
                return next;
            }
            next.requests().remove();
        }
    }

    /** Ends the wait if the client is already closing, because the calls now depend on another process. */
    public void stopWaiting() {
        Burst burst = isClientWaiting() ? latest.getAndSet(null) : null;
        if (burst != null) {
            burst.requests().remove();
        }
    }

    private boolean isClientWaiting() {
        return shutdown.phase() == Phase.ENDING_TERMS;
    }
}

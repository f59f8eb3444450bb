package io.pinfold.queue;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** The workers of a {@link Consumption} from their start until it is paused or closed. Thread-safe. */
final class WorkerGroup {
    /** The workers' waits, which {@link #stop} cancels. */
    private final Set<CompletableFuture<?>> waits = ConcurrentHashMap.newKeySet();

    private volatile boolean stopped;

    /** {@return the wait, which is cancelled when the group is stopped} */
    @SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
    <A> CompletableFuture<A> untilStopped(CompletableFuture<A> wait) {
        waits.add(wait);
        var _ = wait.whenComplete((result, trouble) -> waits.remove(wait));
        if (stopped) {
            wait.cancel(false);
        }
        return wait;
    }

    void stop() {
        stopped = true;
        waits.forEach(wait -> wait.cancel(false));
    }

    boolean isStopped() {
        return stopped;
    }
}

package io.pinfold.queue;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** The workers of a {@link Consumption} from their start until it is paused or closed. Thread-safe. */
final class WorkerGroup {
    /** The workers' waits, which {@link #stop} cancels. */
    private final Set<CompletableFuture<?>> waits = ConcurrentHashMap.newKeySet();

    /** One future for each worker, which completes when it has ended and its items are settled. */
    private final List<CompletableFuture<Void>> workers;

    private final CompletableFuture<Void> ended;
    private volatile boolean stopped;

    WorkerGroup(int size) {
        this.workers = Stream.generate(CompletableFuture<Void>::new).limit(size).toList();
        this.ended = CompletableFuture.allOf(workers.toArray(CompletableFuture<?>[]::new));
    }

    /** {@return the wait, which is cancelled when the group is stopped} */
    @SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
    <A> CompletableFuture<A> untilStopped(CompletableFuture<A> wait) {
        waits.add(wait);
        var unused = wait.whenComplete((result, trouble) -> waits.remove(wait));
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

    /** {@return the future that a worker completes when it has ended and its items are settled} */
    CompletableFuture<Void> endOf(int worker) {
        return workers.get(worker);
    }

    /** {@return a future that completes when all workers have ended and all their items are settled} */
    CompletableFuture<Void> ended() {
        return ended;
    }
}

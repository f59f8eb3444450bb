package io.pinfold.locks;

import io.pinfold.client.ClientRuntime;
import io.pinfold.client.RecipeClient;
import io.pinfold.framework.Lease;
import io.pinfold.internal.GrantFuture;
import io.pinfold.internal.core.Namespace;
import io.pinfold.internal.lease.LeaseRunner;
import io.pinfold.mistakes.LeaseTracker;
import io.pinfold.mistakes.LeaseTracker.Caller;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Gives the application the leases of another {@link Acquirable} as {@link TrackedLease}s. Not for recipes that also pass their leases
 * to a listener: the listener must get the same object, and may close it. Immutable.
 *
 * @param <L> the kind of lease
 */
final class TrackedAcquirable<L extends AutoCloseable> implements ClientLock<L> {
    /** Makes the tracked form of one lease, for the path of its recipe. */
    interface Tracking extends BiFunction<String, Lease, Lease> {}

    private final Acquirable<L> untracked;
    private final ClientRuntime runtime;
    private final LeaseTracker tracker;
    private final Namespace namespace;
    private final List<String> locks;
    private final BiFunction<L, Tracking, L> copy;
    private final Consumer<L> release;

    /**
     * @param locks the paths at which a holder would wait for itself
     * @param copy makes an equal result that consists of tracked leases
     * @param release closes a result
     */
    TrackedAcquirable(
            RecipeClient client,
            Acquirable<L> untracked,
            List<String> locks,
            BiFunction<L, Tracking, L> copy,
            Consumer<L> release) {
        this.untracked = untracked;
        this.runtime = client.runtime();
        this.tracker = LeaseRunner.shutdown(runtime).tracker();
        this.namespace = runtime.shared(Namespace.class, Namespace::new);
        this.locks = locks;
        this.copy = copy;
        this.release = release;
    }

    /** {@return a lock with plain leases} */
    static ClientLock<Lease> of(RecipeClient client, Acquirable<Lease> lock, String path) {
        return new TrackedAcquirable<>(
                client, lock, List.of(path), (lease, tracking) -> tracking.apply(path, lease), Lease::close);
    }

    @Override
    public L acquire() throws InterruptedException {
        Caller caller = blockingCaller();
        LeaseTracker.Entry wait = tracker.waiting(locks, caller, runtime.nanoTime());
        try {
            return track(untracked.acquire(), caller);
        } finally {
            wait.end();
        }
    }

    @Override
    public Optional<L> tryAcquire() throws InterruptedException {
        return untracked.tryAcquire().map(tracking(blockingCaller()));
    }

    @Override
    public Optional<L> tryAcquire(Duration timeout) throws InterruptedException {
        Caller caller = blockingCaller();
        LeaseTracker.Entry wait = tracker.waiting(locks, caller, runtime.nanoTime());
        try {
            return untracked.tryAcquire(timeout).map(tracking(caller));
        } finally {
            wait.end();
        }
    }

    @Override
    public CompletableFuture<L> acquireForThisThread() {
        Caller caller = blockingCaller();
        CompletableFuture<L> attempt = untracked.acquireAsync();
        LeaseTracker.Entry wait = tracker.waiting(locks, caller, runtime.nanoTime());
        attempt.whenComplete((lease, failure) -> wait.end());
        return map(attempt, tracking(caller), release);
    }

    @Override
    public CompletableFuture<L> acquireAsync() {
        return map(untracked.acquireAsync(), tracking(tracker.caller()), release);
    }

    @Override
    public CompletableFuture<Optional<L>> tryAcquireAsync(Duration timeout) {
        UnaryOperator<L> tracking = tracking(tracker.caller());
        return map(untracked.tryAcquireAsync(timeout), lease -> lease.map(tracking), lease -> lease.ifPresent(release));
    }

    @Override
    public ClientRuntime runtime() {
        return runtime;
    }

    @Override
    public boolean isBlockedBy(String lease) {
        return untracked instanceof ClientLock<L> lock && lock.isBlockedBy(lease);
    }

    @Override
    public Optional<L> acquireIfNested(ClientLock<L> self) throws InterruptedException {
        return untracked instanceof ClientLock<L> lock ? lock.acquireIfNested(self) : Optional.empty();
    }

    @Override
    public String toString() {
        return untracked.toString();
    }

    private Caller blockingCaller() {
        return tracker.caller().blocking(namespace);
    }

    private UnaryOperator<L> tracking(Caller caller) {
        return lease -> track(lease, caller);
    }

    private L track(L result, Caller caller) {
        return copy.apply(result, (path, lease) -> new TrackedLease(lease, tracker, path, caller));
    }

    /** Unlike {@code thenApply}, it withdraws the attempt when the caller completes the future, and releases a late result. */
    private static <T> CompletableFuture<T> map(
            CompletableFuture<T> attempt, Function<T, T> tracking, Consumer<T> release) {
        GrantFuture<T> answer = new GrantFuture<>(release);
        attempt.whenComplete((result, failure) -> {
            if (failure != null) {
                answer.completeExceptionally(failure);
                return;
            }
            T tracked = tracking.apply(result);
            if (!answer.complete(tracked)) {
                release.accept(tracked);
            }
        });
        answer.onDone(() -> attempt.cancel(false));
        return answer;
    }
}

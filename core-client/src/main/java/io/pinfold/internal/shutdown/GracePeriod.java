package io.pinfold.internal.shutdown;

import static java.util.Objects.requireNonNull;

import io.pinfold.internal.shutdown.ActiveWork.Work;
import io.pinfold.internal.shutdown.HeldLeases.Held;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The deadlines of a client whose JVM is shutting down, and the work and the leases that it had at the signal. All threads
 * that close the client share one instance, so none of them can shorten the period. Thread-safe.
 */
final class GracePeriod {
    private final ActiveWork active;
    private final long nanos;
    private final long deadline;
    private final Set<Work> earlierWork;
    private final Set<Held> earlierLeases;
    private final AtomicReference<@Nullable Long> secondDeadline = new AtomicReference<>();

    GracePeriod(ActiveWork active, long nowNanos, long nanos) {
        this.active = active;
        this.nanos = nanos;
        this.deadline = nowNanos + nanos;
        this.earlierWork = Set.copyOf(active.all());
        this.earlierLeases = Set.copyOf(active.leases().select(lease -> true));
    }

    Duration duration() {
        return Duration.ofNanos(nanos);
    }

    long deadline() {
        return deadline;
    }

    /** {@return a future that completes when the work and the selected leases from before the signal have ended} */
    CompletableFuture<Void> earlierEnded(Predicate<Held> leases) {
        return CompletableFuture.allOf(
                active.ended(this::isEarlierAndFinishing), active.leases().ended(leases.and(earlierLeases::contains)));
    }

    /** {@return whether a lease is a queue item or a job that was handed out after the signal} */
    boolean isLaterWork(Held lease) {
        return lease.countsAsWork() && !earlierLeases.contains(lease);
    }

    /**
     * {@return the end of the second period, which is decided by the first call} There is none if all remaining leases
     * belong to work from before the signal, which has had its time. Any other lease belongs to later work, or could
     * admit such work until the deadline, as a leadership does.
     */
    long secondDeadline() {
        boolean isNeeded = active.leases().has(lease -> !belongsToEarlierWork(lease));
        secondDeadline.compareAndSet(
                null, deadline + (isNeeded ? Math.min(nanos, Shutdown.FINISH_TIMEOUT.toNanos()) : 0));
        return requireNonNull(secondDeadline.get());
    }

    private boolean belongsToEarlierWork(Held lease) {
        return active.leases().workUnder(lease.path()).stream().anyMatch(entry -> isEarlierAndFinishing(entry.work()));
    }

    private boolean isEarlierAndFinishing(Work work) {
        return work.isFinishing() && earlierWork.contains(work);
    }
}

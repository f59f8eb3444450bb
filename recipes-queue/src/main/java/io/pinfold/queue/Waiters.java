package io.pinfold.queue;

import io.pinfold.PinfoldException;
import io.pinfold.framework.PendingAcquire;
import io.pinfold.internal.shutdown.Admission;
import io.pinfold.internal.shutdown.Admission.Operation;
import io.pinfold.internal.shutdown.Admission.Verdict;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** The waits for an item. First come, first served. Confined to the queue's executor. */
final class Waiters<T> {
    /** What ends a wait, except for an item and the end of the queue. */
    enum Kind {
        /** A caller, who learns of a refusal. */
        CALLER(Operation.TAKE),
        /** A caller with a timeout, which may only end the wait after a server has answered that there is no item. */
        BOUNDED_CALLER(Operation.TIMED_TAKE),
        /** A batch that has its first item. It does not wait while the client closes, because it holds that item. */
        REST_OF_BATCH(Operation.TIMED_TAKE),
        /** Work in the background, which waits until a refusal passes. */
        BACKGROUND(Operation.HAND_OUT);

        final Operation operation;

        Kind(Operation operation) {
            this.operation = operation;
        }

        boolean hasTimeout() {
            return operation == Operation.TIMED_TAKE;
        }
    }

    record Waiter<T>(PendingAcquire<ClaimDelivery<T>> turn, Kind kind, Admission admission) {}

    /** In the order of arrival. */
    private final Set<Waiter<T>> all = new LinkedHashSet<>();
    /** Those that have not been told yet that there is no item, even if they are parked. */
    private final Set<Waiter<T>> untold = new LinkedHashSet<>();
    /** Those that get no item because the client is closing. They are not in {@code all}. */
    private final Set<Waiter<T>> parked = new LinkedHashSet<>();

    void add(Waiter<T> waiter) {
        all.add(waiter);
        untold.add(waiter);
    }

    /** Forgets the waits that have timed out or were cancelled. */
    void removeWithdrawn() {
        all.removeIf(waiter -> waiter.turn().isDone());
        untold.removeIf(waiter -> waiter.turn().isDone());
        parked.removeIf(waiter -> waiter.turn().isDone());
    }

    /** Parks or fails those that may no longer get an item. A parked caller's timeout counts only if there is no item. */
    void review(PinfoldException refusal) {
        for (Waiter<T> waiter : select(all, waiter -> !waiter.admission().isGranted())) {
            all.remove(waiter);
            if (waiter.admission().verdict() == Verdict.WAIT && waiter.kind() != Kind.REST_OF_BATCH) {
                parked.add(waiter);
                waiter.turn().withheld();
                if (!waiter.kind().hasTimeout()) {
                    answered(List.of(waiter));
                }
            } else {
                untold.remove(waiter);
                waiter.turn().fail(refusal);
            }
        }
    }

    void failParked(PinfoldException cause) {
        List<Waiter<T>> failed = List.copyOf(parked);
        failed.forEach(this::remove);
        failed.forEach(waiter -> waiter.turn().fail(cause));
    }

    /** {@return whether no wait needs an item, or an answer about the queue} */
    boolean isIdle() {
        return all.isEmpty() && untold.isEmpty();
    }

    /** {@return the number of waits that may get an item} */
    int count() {
        return all.size();
    }

    /** {@return the callers with a timeout that still need the answer of a server} */
    List<Waiter<T>> unanswered() {
        return select(untold, waiter -> waiter.kind().hasTimeout());
    }

    /** A listing, which may be out of date, shows no item. Callers without a timeout need no more. */
    void nothingListed() {
        answered(select(untold, waiter -> !waiter.kind().hasTimeout()));
    }

    /** A server has answered that there is no item for these callers. */
    void answered(List<Waiter<T>> waiters) {
        waiters.forEach(untold::remove);
        waiters.forEach(waiter -> waiter.turn().queued());
    }

    /** {@return the first one that still waits, which is removed} */
    Optional<Waiter<T>> poll() {
        Optional<Waiter<T>> first =
                all.stream().filter(waiter -> !waiter.turn().isDone()).findFirst();
        first.ifPresent(this::remove);
        return first;
    }

    void fail(Predicate<Waiter<T>> which, PinfoldException cause) {
        List<Waiter<T>> failed = select(all, which);
        failed.forEach(this::remove);
        failed.forEach(waiter -> waiter.turn().fail(cause));
    }

    private void remove(Waiter<T> waiter) {
        all.remove(waiter);
        untold.remove(waiter);
        parked.remove(waiter);
    }

    private List<Waiter<T>> select(Set<Waiter<T>> waiters, Predicate<Waiter<T>> which) {
        return waiters.isEmpty() ? List.of() : waiters.stream().filter(which).toList();
    }
}

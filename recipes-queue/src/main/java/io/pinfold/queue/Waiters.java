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
        /** Work in the background, which waits until a refusal passes. */
        BACKGROUND(Operation.HAND_OUT);

        final Operation operation;

        Kind(Operation operation) {
            this.operation = operation;
        }
    }

    record Waiter<T>(PendingAcquire<ClaimDelivery<T>> turn, Kind kind, Admission admission) {}

    /** In the order of arrival. */
    private final Set<Waiter<T>> all = new LinkedHashSet<>();
    /** Those that have not been told yet that there is no item. */
    private final Set<Waiter<T>> untold = new LinkedHashSet<>();
    /** Those that get no item because the client is closing. They are not among the others. */
    private final Set<Waiter<T>> parked = new LinkedHashSet<>();

    void add(Waiter<T> waiter) {
        all.add(waiter);
        untold.add(waiter);
    }

    /** Forgets the waits that have timed out or were cancelled. */
    void removeWithdrawn() {
        all.removeIf(waiter -> waiter.turn().isDone());
        untold.retainAll(all);
        parked.removeIf(waiter -> waiter.turn().isDone());
    }

    /** Parks or fails those that may no longer get an item. */
    void review(PinfoldException refusal) {
        for (Waiter<T> waiter : select(all, waiter -> !waiter.admission().isGranted())) {
            remove(waiter);
            turnAway(waiter, refusal);
        }
    }

    /** Parks or fails one that may not get an item. A parked caller's timeout ends as if the queue were empty. */
    void turnAway(Waiter<T> waiter, PinfoldException refusal) {
        if (waiter.admission().verdict() == Verdict.WAIT) {
            parked.add(waiter);
            waiter.turn().queued();
        } else {
            waiter.turn().fail(refusal);
        }
    }

    void failParked(PinfoldException cause) {
        List<Waiter<T>> failed = List.copyOf(parked);
        parked.clear();
        failed.forEach(waiter -> waiter.turn().fail(cause));
    }

    int count() {
        return all.size();
    }

    /** {@return the callers with a timeout that still need the answer of a server} */
    List<Waiter<T>> unanswered() {
        return select(untold, waiter -> waiter.kind() == Kind.BOUNDED_CALLER);
    }

    /** A listing, which may be out of date, shows no item. Callers without a timeout need no more. */
    void nothingListed() {
        answered(select(untold, waiter -> waiter.kind() != Kind.BOUNDED_CALLER));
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
    }

    private List<Waiter<T>> select(Set<Waiter<T>> waiters, Predicate<Waiter<T>> which) {
        return waiters.isEmpty() ? List.of() : waiters.stream().filter(which).toList();
    }
}

package io.pinfold.queue;

import io.pinfold.PinfoldException;
import io.pinfold.framework.PendingAcquire;
import io.pinfold.internal.shutdown.Admission;
import io.pinfold.internal.shutdown.Admission.Operation;
import io.pinfold.internal.shutdown.Admission.Verdict;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;

/**
 * The waits for an item. First come, first served. There may be 100,000, so only closing and refusals visit them all.
 * Confined to the queue's executor, except for {@link #withdraw}.
 */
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

    record Waiter<T>(PendingAcquire<List<ClaimDelivery<T>>> turn, Kind kind, Admission admission) {}

    /** In the order of arrival. */
    private final Set<Waiter<T>> all = new LinkedHashSet<>();
    /** Those without a timeout that have not been told yet that there is no item. */
    private final Set<Waiter<T>> untold = new LinkedHashSet<>();
    /** Those with a timeout that still need the answer of a server, even if they are parked, with their arrival numbers. */
    private final Map<Waiter<T>, Long> unanswered = new LinkedHashMap<>();
    /** Those that get no item because the client is closing. They are not in {@code all}. */
    private final Set<Waiter<T>> parked = new LinkedHashSet<>();
    /** Those that have timed out or were cancelled, but have not been removed yet. */
    private final Queue<Waiter<T>> withdrawn = new ConcurrentLinkedQueue<>();

    private long arrivals;

    void add(Waiter<T> waiter) {
        if (waiter.turn().isDone()) {
            return; // its withdrawal may have been processed already
        }
        all.add(waiter);
        arrivals++;
        if (waiter.kind().hasTimeout()) {
            unanswered.put(waiter, arrivals);
        } else {
            untold.add(waiter);
        }
    }

    /** Notes a wait for {@link #removeWithdrawn}; any thread. */
    void withdraw(Waiter<T> waiter) {
        withdrawn.add(waiter);
    }

    /** Forgets the waits that have timed out or were cancelled. */
    void removeWithdrawn() {
        for (Waiter<T> waiter = withdrawn.poll(); waiter != null; waiter = withdrawn.poll()) {
            remove(waiter);
        }
    }

    /** Parks or fails those that may no longer get an item. A parked caller's timeout counts only if there is no item. */
    void review(PinfoldException refusal) {
        for (Waiter<T> waiter : select(all, waiter -> !waiter.admission().isGranted())) {
            all.remove(waiter);
            if (waiter.admission().verdict() == Verdict.WAIT && waiter.kind() != Kind.REST_OF_BATCH) {
                parked.add(waiter);
                waiter.turn().withheld();
                if (!waiter.kind().hasTimeout()) {
                    tell(waiter);
                }
            } else {
                remove(waiter);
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
        return all.isEmpty() && unanswered.isEmpty();
    }

    /** {@return the number of waits that may get an item} */
    int count() {
        return all.size();
    }

    /** {@return whether a caller with a timeout still needs the answer of a server} */
    boolean needsAnswer() {
        return !unanswered.isEmpty();
    }

    /** {@return the number of waits that have begun so far} */
    long arrivals() {
        return arrivals;
    }

    /** A listing, which may be out of date, shows no item. Callers without a timeout need no more. */
    void nothingListed() {
        if (!untold.isEmpty()) {
            List.copyOf(untold).forEach(this::tell);
        }
    }

    /** A server has answered that there is no item. It was asked after this number of {@link #arrivals}. */
    void answered(long askedAfter) {
        unanswered.entrySet().stream()
                .takeWhile(entry -> entry.getValue() <= askedAfter)
                .map(Map.Entry::getKey)
                .toList()
                .forEach(this::tell);
    }

    private void tell(Waiter<T> waiter) {
        untold.remove(waiter);
        unanswered.remove(waiter);
        waiter.turn().queued();
    }

    /** {@return the first one that still waits, which is removed} */
    Optional<Waiter<T>> poll() {
        removeWithdrawn();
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
        unanswered.remove(waiter);
        parked.remove(waiter);
    }

    private List<Waiter<T>> select(Set<Waiter<T>> waiters, Predicate<Waiter<T>> which) {
        return waiters.isEmpty() ? List.of() : waiters.stream().filter(which).toList();
    }
}

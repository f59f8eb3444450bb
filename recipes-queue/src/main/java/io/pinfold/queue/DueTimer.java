package io.pinfold.queue;

import io.pinfold.PinfoldException;
import io.pinfold.framework.Failures;
import io.pinfold.internal.Attempts;
import io.pinfold.queue.source.ClaimableItems;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.Predicate;

/** Makes delayed items free when they are due by the leader's clock. Confined to the queue's executor. */
final class DueTimer {
    private final QueueContext context;
    private final ClaimableItems claimable;
    private final Runnable onDue;
    private final Predicate<PinfoldException> givesUp;
    private final Attempts timers;
    private boolean isAskingTime;

    /**
     * Creates a timer that is not set.
     *
     * @param givesUp is told that the servers refuse to tell the time, and returns false if they should be asked again
     */
    DueTimer(QueueContext context, ClaimableItems claimable, Runnable onDue, Predicate<PinfoldException> givesUp) {
        this.context = context;
        this.timers = new Attempts(context::later);
        this.claimable = claimable;
        this.onDue = onDue;
        this.givesUp = givesUp;
    }

    /** Frees the items that have become due, and cancels the timer. */
    void advance() {
        timers.cancel();
        if (knowsTime()) {
            claimable.timeIs(context.clock().atLeast(context.now()));
        }
    }

    /** {@return whether it is known which items are due} */
    boolean isCurrent() {
        return claimable.nextDue().isEmpty() || knowsTime();
    }

    /** Sets the timer for the next delayed item, if there is one. */
    void set() {
        OptionalLong due = claimable.nextDue();
        if (due.isEmpty()) {
            return;
        }
        if (knowsTime()) {
            Duration left = Duration.ofMillis(due.getAsLong() - context.clock().atLeast(context.now()));
            Duration trusted = context.clock().freshFor(context.now());
            timers.later(left.compareTo(trusted) < 0 ? left : trusted, onDue);
        } else if (!isAskingTime) {
            askTime();
        }
    }

    private boolean knowsTime() {
        return context.clock().isFresh(context.now());
    }

    private void askTime() {
        isAskingTime = true;
        var _ = new QueueSetup(context).askTime().whenComplete((nothing, failure) -> {
            isAskingTime = false;
            if (failure == null) {
                timers.succeeded();
                onDue.run();
            } else if (Failures.mayPass(Failures.causeOf(failure)) || !givesUp.test(Failures.causeOf(failure))) {
                timers.retrySoon(onDue);
            }
        });
    }
}

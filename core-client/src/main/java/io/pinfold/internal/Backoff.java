package io.pinfold.internal;

import java.time.Duration;

/** Exponential backoff: the delay doubles with each retry, up to a maximum. Not thread-safe. */
public final class Backoff {
    private final Duration first;
    private final Duration max;
    private final int immediateRetries;
    private int retries;

    private Backoff(Duration first, Duration max, int immediateRetries) {
        this.first = first;
        this.max = max;
        this.immediateRetries = immediateRetries;
    }

    /**
     * {@return a backoff that delays every retry}
     *
     * @param first the first delay
     * @param max the maximum delay
     */
    public static Backoff of(Duration first, Duration max) {
        return new Backoff(first, max, 0);
    }

    /**
     * {@return a backoff whose first retry is immediate}
     *
     * @param first the delay of the second retry
     * @param max the maximum delay
     */
    public static Backoff afterImmediateRetry(Duration first, Duration max) {
        return new Backoff(first, max, 1);
    }

    /**
     * {@return the delay of a retry, for callers that count the retries themselves}
     *
     * @param first the first delay
     * @param max the maximum delay
     * @param earlierRetries the number of retries before this one
     */
    public static Duration delay(Duration first, Duration max, int earlierRetries) {
        Duration delay = first;
        for (int i = 0; i < earlierRetries && !delay.isZero() && delay.compareTo(max) < 0; i++) {
            delay = delay.multipliedBy(2);
        }
        return delay.compareTo(max) < 0 ? delay : max;
    }

    /** {@return the delay before the next retry} */
    public Duration next() {
        int delayed = retries - immediateRetries;
        retries = Math.min(retries + 1, Long.SIZE); // no duration survives more doublings
        return delayed < 0 ? Duration.ZERO : delay(first, max, delayed);
    }

    /** Starts again with the shortest delay, after a success. */
    public void reset() {
        retries = 0;
    }
}

package io.pinfold.queue;

import java.util.concurrent.TimeUnit;

/**
 * A timestamp of the ensemble's leader, with the times of the local monotonic clock between which it was made.
 * Immutable.
 */
record ClockReading(long sentNanos, long receivedNanos, long leaderMillis) {
    /** {@return a time that the leader's clock has reached, unless it was set} */
    long atLeast(long nowNanos) {
        return leaderMillis + TimeUnit.NANOSECONDS.toMillis(nowNanos - receivedNanos);
    }

    /** {@return a time that the leader's clock has not passed, unless it was set} */
    long atMost(long nowNanos) {
        return leaderMillis + 1 + TimeUnit.NANOSECONDS.toMillis(nowNanos - sentNanos);
    }

    long roundTripNanos() {
        return receivedNanos - sentNanos;
    }

    /**
     * {@return the minimum number of milliseconds by which the leader's clock has jumped forward until a later reading;
     * negative for a jump back, and 0 if the round trips explain the difference}
     */
    long stepUntil(ClockReading later) {
        long forward = later.leaderMillis - atMost(later.receivedNanos);
        long back = later.leaderMillis - atLeast(later.sentNanos);
        return Math.max(0, forward) + Math.min(0, back);
    }
}

package io.pinfold.queue;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A local copy of the time on the ensemble's leader, which advances with the monotonic clock. Confined to the queue's
 * executor.
 */
final class ServerClock {
    /** Clocks that differ by no more than this count as synchronized. */
    static final long MAX_SKEW_MILLIS = 2_000;

    /** Two clocks drift apart by some milliseconds in this time. */
    private static final long FRESH_NANOS = Duration.ofMinutes(1).toNanos();
    /** A larger difference between two readings means that the leader's clock was set, or that the leader has changed. */
    private static final long MAX_DRIFT_MILLIS = 10;
    /** How long a copy dates puts if the local wall clock disagrees, so that the leader's may be corrected at any moment. */
    private static final long SKEWED_NANOS = Duration.ofSeconds(1).toNanos();
    /** A reply that takes this long is too imprecise to renew the copy. */
    private static final long STALL_NANOS = Duration.ofSeconds(1).toNanos();

    private @Nullable ClockReading copy;
    /** When the last request was sent that has improved or confirmed the copy. */
    private long confirmedNanos;
    /** The last prompt reply to a put that agreed with the copy, but was less precise. */
    private @Nullable ClockReading spare;

    /**
     * Records the answer to a request for the time. An answer that took 8 s would postpone items by up to 8 s, so it only
     * confirms a fresh copy with which it agrees.
     */
    void learn(long sent, long received, long millis) {
        ClockReading answer = new ClockReading(sent, received, millis);
        confirmedNanos = sent;
        if (!isFresh(sent) || isImprovedBy(answer)) {
            copy = answer;
        }
    }

    /** Compares an existing copy with the time in the reply to a put, and replaces it if it is wrong or less precise. */
    void verify(ClockReading reply) {
        if (copy == null) {
            return;
        }
        if (isImprovedBy(reply)) {
            confirmedNanos = reply.sentNanos();
            copy = reply;
        } else if (reply.roundTripNanos() < STALL_NANOS) {
            spare = reply;
        }
    }

    /** Replaces an expired copy with a recent reply, or a busy producer would have to wait for the time once a minute. */
    void renew(long nowNanos) {
        if (!isFresh(nowNanos) && isFresh(spare, nowNanos)) {
            copy = spare;
        }
    }

    private boolean isImprovedBy(ClockReading later) {
        return Math.abs(copy().stepUntil(later)) > MAX_DRIFT_MILLIS
                || later.roundTripNanos() <= copy().roundTripNanos();
    }

    boolean isFresh(long nowNanos) {
        return isFresh(copy, nowNanos);
    }

    private static boolean isFresh(@Nullable ClockReading reading, long nowNanos) {
        return reading != null && nowNanos - reading.receivedNanos() < FRESH_NANOS;
    }

    /** {@return how much longer {@link #isFresh} is true} */
    Duration freshFor(long nowNanos) {
        return Duration.ofNanos(FRESH_NANOS - (nowNanos - copy().receivedNanos()));
    }

    /**
     * {@return whether the copy may date a put, however long that has waited} A due time is stored, so it must not come
     * from a clock that was corrected long before. The local wall clock shows whether that is likely.
     */
    boolean canDate(long submittedNanos, long nowNanos, long wallMillis) {
        return copy != null
                && (submittedNanos - confirmedNanos < SKEWED_NANOS
                        || (isFresh(submittedNanos) && Math.abs(atMost(nowNanos) - wallMillis) <= MAX_SKEW_MILLIS));
    }

    /** {@return the current copy, which must exist} */
    ClockReading copy() {
        return requireNonNull(copy, "The leader's time is not known");
    }

    /** {@return a time that the leader's clock has reached} */
    long atLeast(long nowNanos) {
        return copy().atLeast(nowNanos);
    }

    /** {@return a time that the leader's clock has not passed} */
    long atMost(long nowNanos) {
        return copy().atMost(nowNanos);
    }
}

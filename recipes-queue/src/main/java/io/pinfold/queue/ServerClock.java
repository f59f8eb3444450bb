package io.pinfold.queue;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * An estimate of the time on the ensemble's leader: one of its timestamps, and the times of the local monotonic clock
 * between which it was made. Confined to the queue's executor.
 */
final class ServerClock {
    /** Two clocks drift apart by some milliseconds in this time. */
    private static final long FRESH_NANOS = Duration.ofMinutes(1).toNanos();
    /** A due time is stored, so it must not come from a clock that was corrected long before. */
    private static final long FRESH_FOR_PUT_NANOS = Duration.ofSeconds(1).toNanos();

    private boolean known;
    private long sentNanos;
    private long receivedNanos;
    private long leaderMillis;

    /** Records a timestamp that the leader made between two local times. */
    void learn(long sent, long received, long millis) {
        known = true;
        sentNanos = sent;
        receivedNanos = received;
        leaderMillis = millis;
    }

    boolean isFresh(long nowNanos) {
        return known && nowNanos - receivedNanos < FRESH_NANOS;
    }

    /** {@return how much longer {@link #isFresh} is true} */
    Duration freshFor(long nowNanos) {
        return Duration.ofNanos(FRESH_NANOS - (nowNanos - receivedNanos));
    }

    /** {@return whether the timestamp is recent enough for a put that was submitted then, however long it has waited} */
    boolean isFreshForPut(long submittedNanos) {
        return known && submittedNanos - sentNanos < FRESH_FOR_PUT_NANOS;
    }

    /** {@return a time that the leader's clock has reached} */
    long atLeast(long nowNanos) {
        return leaderMillis + TimeUnit.NANOSECONDS.toMillis(nowNanos - receivedNanos);
    }

    /** {@return a time that the leader's clock has not passed} */
    long atMost(long nowNanos) {
        return leaderMillis + 1 + TimeUnit.NANOSECONDS.toMillis(nowNanos - sentNanos);
    }
}

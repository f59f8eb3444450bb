package io.pinfold.client;

/**
 * Measures the pauses of this process during one session, by how late the client's timer runs. A server cannot delay that timer, so a
 * silent server never counts as a pause.
 *
 * <p>Only the loop writes. Any thread may read, because the holder of a lease can notice its loss before the loop has run again.
 */
final class PauseDetector {
    private static final long NEVER = Long.MAX_VALUE;

    /** When the loop must run again, or {@link #NEVER}. */
    private volatile long dueNanos = NEVER;
    /** The longest delay since a server last confirmed the session. */
    private volatile long maxDelayNanos;
    /** When that delay ended. */
    private long resumedNanos;

    /** The loop is running, and must run again at the given time. */
    void expect(long nextNanos, long nowNanos) {
        record(nowNanos);
        dueNanos = nextNanos - nowNanos < 0 ? nowNanos : nextNanos;
    }

    /** The loop is running. */
    void running(long nowNanos) {
        if (dueNanos != NEVER) {
            expect(dueNanos, nowNanos);
        }
    }

    /** A server has answered a heartbeat that was sent at the given time, so the session has survived the pauses before that. */
    void confirmed(long sentNanos) {
        if (sentNanos - resumedNanos >= 0) {
            maxDelayNanos = 0;
        }
    }

    /** The session has ended, so later pauses are not the cause. */
    void stop(long nowNanos) {
        record(nowNanos);
        dueNanos = NEVER;
    }

    private void record(long nowNanos) {
        long delay = delayAt(nowNanos);
        if (delay > maxDelayNanos) {
            maxDelayNanos = delay;
            resumedNanos = nowNanos;
        }
    }

    private long delayAt(long nowNanos) {
        long due = dueNanos;
        return due == NEVER ? 0 : nowNanos - due;
    }

    /** {@return the minimum duration of the longest pause since the session was confirmed} */
    long pauseNanos(long nowNanos) {
        long unrecorded = delayAt(nowNanos); // first, because the loop records a delay before it moves the due time
        return Math.max(unrecorded, maxDelayNanos);
    }
}

package io.pinfold.console;

import java.time.Duration;
import java.util.Arrays;

/**
 * Decides when one view of an open page is read again, and knows how far behind that view is. An expensive view is read less often.
 * Times are in nanoseconds. Confined to the console's thread.
 */
final class ReadSchedule {
    /** After a read, a view pauses for this multiple of its cost. */
    private static final int PAUSE_FACTOR = 20;
    /** A view is late if it has waited this much longer than its minimum pause. */
    private static final Duration TOLERANCE = Duration.ofSeconds(3);

    private final long minPause;
    /**
     * The durations of the last reads. The shortest one is the cost, because an expensive view is slow every time. A read that has
     * waited for a leader is an exception, even if the member has never noticed that the leader was away.
     */
    private final long[] durations = new long[3];

    private int next;
    private boolean isDue = true;
    private boolean isReading;
    private long dueSince;
    /** Since when the read that is under way was due. */
    private long readDueSince;

    private long begunAt;
    private long notBefore;

    ReadSchedule(Duration minPause, long now) {
        this.minPause = minPause.toNanos();
        this.dueSince = now;
        this.begunAt = now;
        this.notBefore = now;
    }

    boolean isDue() {
        return isDue;
    }

    /** Notes that the last answer may no longer be true. */
    void markDue(long now) {
        if (!isDue) {
            isDue = true;
            dueSince = now;
        }
    }

    /** Ends the pause and forgets the durations, which may have been waits for a leader. */
    void reset(long now) {
        Arrays.fill(durations, 0);
        notBefore = now;
        markDue(now);
    }

    long sinceLastRead(long now) {
        return now - begunAt;
    }

    /** {@return whether a read begins now} The caller then has to call {@link #end}. */
    boolean tryBegin(long now, long extraPause) {
        if (!isDue || isReading || now - notBefore < extraPause) {
            return false;
        }
        isDue = false;
        isReading = true;
        readDueSince = dueSince;
        begunAt = now;
        return true;
    }

    /** Ends a read, whose duration counts only if the view can be expensive at all. */
    void end(long now, boolean mayBeExpensive) {
        isReading = false;
        durations[next] = mayBeExpensive ? now - begunAt : 0;
        next = (next + 1) % durations.length;
        long cost = Arrays.stream(durations).min().orElseThrow();
        notBefore = now + Math.max(minPause - (now - begunAt), cost * PAUSE_FACTOR);
    }

    /** {@return for how long the last answer may have been wrong; 0 unless the view is late} */
    long lag(long now) {
        long lag = isReading ? now - readDueSince : isDue ? now - dueSince : 0;
        return lag > minPause + TOLERANCE.toNanos() ? lag : 0;
    }
}

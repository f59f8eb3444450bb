package io.pinfold.internal.core;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;

/** Limits how many lines of one kind are logged in a minute, for events that can happen by the thousand. Thread-safe. */
public final class LogThrottle {
    private static final int MAX_LINES_PER_MINUTE = 10;

    /** Writes a line. */
    @FunctionalInterface
    public interface Line {
        /**
         * Writes the line.
         *
         * @param suppressed the number of lines that were left out since the previous one
         * @param isLast whether further lines are left out for up to a minute
         */
        void write(long suppressed, boolean isLast);
    }

    private final LongSupplier nanoTime;
    private final ReentrantLock lock = new ReentrantLock();

    // Guarded by the lock.
    private long minuteStartNanos;
    private int linesInMinute;
    private long suppressed;

    /**
     * Creates a throttle.
     *
     * @param nanoTime the clock
     */
    public LogThrottle(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /**
     * Writes a line, unless there have been too many.
     *
     * @param line the line
     */
    public void log(Line line) {
        lock.lock();
        try {
            writeUnlessTooMany(line);
        } finally {
            lock.unlock();
        }
    }

    private void writeUnlessTooMany(Line line) {
        long now = nanoTime.getAsLong();
        if (linesInMinute == 0 || now - minuteStartNanos >= TimeUnit.MINUTES.toNanos(1)) {
            minuteStartNanos = now;
            linesInMinute = 0;
        }
        if (linesInMinute == MAX_LINES_PER_MINUTE) {
            suppressed++;
            return;
        }
        linesInMinute++;
        line.write(suppressed, linesInMinute == MAX_LINES_PER_MINUTE);
        suppressed = 0;
    }
}

package io.pinfold.console.history;

import java.util.Locale;

/** The numbers that the history has. Their order is a part of the file format. */
public enum Measure {
    /** Transactions of the whole ensemble in a second. */
    WRITES,
    /** Other requests that this member answers in a second. */
    READS,
    /** The milliseconds in which this member answers 99 of 100 writes. */
    LATENCY,
    SESSIONS,
    /** Waiters for locks and semaphores. */
    WAITERS,
    /** Items in queues. */
    ITEMS,
    /** The member that leads; 0 for none. */
    LEADER,
    /** Members that this one cannot reach. */
    UNREACHABLE,
    /** The percentage of the maximum heap that is in use, including garbage. Format 1 ends before this measure. */
    HEAP,
    /** The percentage of the data limit that is in use. */
    DATA,
    /** The megabytes that are free on the volume of the data directory. */
    DISK,
    /** The number of alarms that are raised. */
    ALARMS;

    /** {@return one value for two consecutive times: the mean of a rate, the later leader, the least free space, and otherwise the peak} */
    float merge(float earlier, int earlierReadings, float later, int laterReadings) {
        return switch (this) {
            case WRITES, READS ->
                (earlier * earlierReadings + later * laterReadings) / (earlierReadings + laterReadings);
            case LEADER -> later;
            case DISK -> Math.min(earlier, later);
            default -> Math.max(earlier, later);
        };
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}

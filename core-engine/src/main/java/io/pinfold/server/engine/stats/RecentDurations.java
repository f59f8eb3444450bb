package io.pinfold.server.engine.stats;

/** The last three measurements of a duration, so that one outlier changes nothing. Confined to the node loop. */
public final class RecentDurations {
    private long newest;
    private long middle;
    private long oldest;
    private boolean isEmpty = true;

    /** The first measurement stands for all three, because it is the only evidence. */
    public void add(long nanos) {
        oldest = isEmpty ? nanos : middle;
        middle = isEmpty ? nanos : newest;
        newest = nanos;
        isEmpty = false;
    }

    /** {@return the shortest one; 0 before the first} */
    public long min() {
        return Math.min(newest, Math.min(middle, oldest));
    }

    /** {@return the median; 0 before the first} */
    public long median() {
        return Math.max(Math.min(newest, middle), Math.min(Math.max(newest, middle), oldest));
    }
}

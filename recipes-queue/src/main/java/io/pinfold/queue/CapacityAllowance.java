package io.pinfold.queue;

import java.time.Duration;

/**
 * How much a producer may put before it checks the size of a bounded queue again, in items or bytes: a quarter of the
 * free capacity, within a second, and at least one item if there is any capacity. A single put may use all of it.
 *
 * <p>An older check still gives an upper bound for the number of items. Every put verifies that its bucket is open, and
 * while it is, other producers have added at most one bucket's items. The producer may use a quarter of the capacity
 * that is free even then.
 *
 * <p>Confined to the queue's executor.
 */
final class CapacityAllowance {
    /** How long a check is valid. */
    static final long SIGHT_NANOS = Duration.ofSeconds(1).toNanos();

    /** The growth of a size that no bucket limits. */
    static final long UNBOUNDED = Long.MAX_VALUE;

    private static final int SHARE = 4;

    private final long limit;
    private final long growthPerBucket;
    /** How much other producers can have added since the last check, if the next put finds its bucket open. */
    private long growth = UNBOUNDED;

    private long left;
    /** The free capacity at the last check, less what was put since. */
    private long free;

    private long seenNanos;

    /** Creates an allowance; a limit of 0 means none. */
    CapacityAllowance(long limit, long growthPerBucket) {
        this.limit = limit;
        this.growthPerBucket = growthPerBucket;
    }

    /** {@return how much may be put before the next check} */
    long left(long nowNanos) {
        if (limit == 0) {
            return Long.MAX_VALUE;
        }
        if (isRecent(nowNanos)) {
            return left;
        }
        return free > growth ? Math.min(left, (free - growth) / SHARE) : 0;
    }

    private boolean isRecent(long nowNanos) {
        return nowNanos - seenNanos < SIGHT_NANOS;
    }

    /** {@return whether a single put of this size may be sent before the next check} */
    boolean isFor(long size, long nowNanos) {
        long share = left(nowNanos);
        return share > 0 && (size <= share || isRecent(nowNanos) && size <= free);
    }

    long free() {
        return free;
    }

    void seen(long size, long nowNanos) {
        free = limit - size;
        left = free <= 0 ? 0 : Math.max(1, free / SHARE);
        seenNanos = nowNanos;
        growth = growthPerBucket;
    }

    /** The next put may go into another bucket than the one that was open at the last check. */
    void bucketChanged() {
        growth = UNBOUNDED;
    }

    /** Lets the last check hold for longer. */
    void extend(long nanos) {
        seenNanos += nanos;
    }

    void use(long size) {
        left = Math.max(0, left - size);
        free -= size;
    }
}

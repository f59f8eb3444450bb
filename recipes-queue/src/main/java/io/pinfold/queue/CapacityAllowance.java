package io.pinfold.queue;

import java.time.Duration;

/**
 * How much a producer may put before it checks the size of a bounded queue again, in items or bytes: a quarter of the
 * free capacity, within a second, and at least one item if there is any capacity. A single put may use all of it.
 * Confined to the queue's executor.
 */
final class CapacityAllowance {
    /** How long a check is valid. */
    static final long SIGHT_NANOS = Duration.ofSeconds(1).toNanos();

    private static final int SHARE = 4;

    private final long limit;
    private long left;
    /** The free capacity at the last check, less what was put since. */
    private long free;

    private long seenNanos;

    /** Creates an allowance; a limit of 0 means none. */
    CapacityAllowance(long limit) {
        this.limit = limit;
    }

    /** {@return how much may be put before the next check} */
    long left(long nowNanos) {
        if (limit == 0) {
            return Long.MAX_VALUE;
        }
        return nowNanos - seenNanos < SIGHT_NANOS ? left : 0;
    }

    /** {@return whether a single put of this size may be sent before the next check} */
    boolean isFor(long size, long nowNanos) {
        long share = left(nowNanos);
        return share > 0 && (size <= share || size <= free);
    }

    long free() {
        return free;
    }

    void seen(long size, long nowNanos) {
        free = limit - size;
        left = free <= 0 ? 0 : Math.max(1, free / SHARE);
        seenNanos = nowNanos;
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

package io.pinfold.server.engine;

import io.pinfold.server.tree.Znode;
import java.util.ArrayDeque;

/**
 * Computes how long ago a znode was written, even if the clock has jumped since. A change of the leader is such a jump, too, because the
 * clocks of two machines differ. So each member records the jumps of the clock that dates the znodes: that of the leader, whose
 * transactions show it, or its own. Confined to the node loop.
 *
 * <p>The log is divided into periods in which that clock had nearly the same offset from this member's monotonic clock. The smallest
 * offset of its period converts a znode's timestamp to monotonic time. A member that applies a transaction late sees a smaller offset,
 * so the age can be too low, but not too high.
 *
 * <p>Of older znodes, those that were dated in the future count as written when the record began. If the clocks of other machines may have
 * dated them, and none was seen, all of them do.
 */
final class Ages {
    private static final long NANOS_PER_MILLI = 1_000_000;
    /** Smaller differences between the two clocks are not jumps. */
    private static final long LEAST_JUMP_MILLIS = 1000;
    /**
     * The number of periods that are kept; then the oldest two are merged. Their znodes may live too long, but never too short.
     */
    private static final int MAX_PERIODS = 64;

    /**
     * The entries after a zxid, and the range of the clock's offset in milliseconds while they were written.
     *
     * @param startMillis the monotonic time by which all earlier entries had been written
     */
    private record Period(long afterZxid, long startMillis, long minOffset, long maxOffset) {
        Period merge(Period next) {
            return new Period(
                    afterZxid, startMillis, Math.min(minOffset, next.minOffset), Math.max(maxOffset, next.maxOffset));
        }
    }

    private final ArrayDeque<Period> periods = new ArrayDeque<>();
    private final boolean datedByOthers;
    private final long firstZxid;
    private final long firstWallMillis;
    private long monotonicMillis;

    /** @param datedByOthers whether the clock of another machine, about which nothing is known, may have dated the older znodes */
    Ages(long lastZxid, long now, long wallMillis, boolean datedByOthers) {
        this.datedByOthers = datedByOthers;
        this.firstZxid = lastZxid;
        this.firstWallMillis = wallMillis;
        this.monotonicMillis = now / NANOS_PER_MILLI;
        long offset = wallMillis - monotonicMillis;
        periods.add(new Period(lastZxid, monotonicMillis, offset, offset));
    }

    /** Sets the time, before anything is written at that time. */
    void advance(long lastZxid, long now, long nowWallMillis) {
        monotonicMillis = now / NANOS_PER_MILLI;
        long offset = nowWallMillis - monotonicMillis;
        Period current = periods.getLast();
        if (offset < current.minOffset || offset > current.maxOffset) {
            append(new Period(lastZxid, monotonicMillis, offset, offset));
        }
    }

    private void append(Period next) {
        Period widened = periods.getLast().merge(next);
        if (widened.maxOffset - widened.minOffset < LEAST_JUMP_MILLIS) {
            periods.removeLast();
            periods.add(widened);
            return;
        }
        periods.add(next);
        if (periods.size() > MAX_PERIODS) {
            Period oldest = periods.remove();
            periods.addFirst(oldest.merge(periods.remove()));
        }
    }

    /** {@return the time since the last write to a znode} */
    long idleMillis(Znode node) {
        boolean isOlder = node.mzxid() <= firstZxid;
        long latest = isOlder ? Math.min(node.mtime(), firstWallMillis) : node.mtime();
        long written = isOlder && datedByOthers ? firstWallMillis : latest;
        return monotonicMillis - toMonotonic(node.mzxid(), written);
    }

    /** {@return the latest monotonic time at which an entry with this timestamp can have been written} */
    private long toMonotonic(long zxid, long timestamp) {
        long latest = timestamp - periods.getFirst().minOffset;
        for (Period period : periods) {
            latest = period.afterZxid < zxid ? timestamp - period.minOffset : Math.min(latest, period.startMillis);
        }
        return latest;
    }
}

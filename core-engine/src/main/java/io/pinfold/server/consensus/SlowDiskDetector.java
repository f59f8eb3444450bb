package io.pinfold.server.consensus;

/**
 * Detects that the disk of the leader is slower than those of a majority. Confined to its {@link LeaderState}.
 *
 * <p>Under load, the disk of the leader is always slightly behind the committed entries. So this class repeatedly marks a commit
 * point, and measures how long the disk takes to reach it. The disk is slow if it reaches no mark within a small part of the
 * limit.
 *
 * <p>Members that are down, or that have a new disk and no vote yet, do not count for the majority with which the
 * leader's disk is compared.
 */
final class SlowDiskDetector {
    private static final int MARKS = 10;

    private final long limitNanos;
    private long markZxid;
    private long markedNanos;
    private long bytesSinceMark;
    /** When the first of the marks was set that were all reached too late; {@code Long.MAX_VALUE} if there is none. */
    private long slowSinceNanos = Long.MAX_VALUE;

    /** @param limitNanos how long a slow disk is tolerated; 0 for no limit */
    SlowDiskDetector(long limitNanos) {
        this.limitNanos = limitNanos;
    }

    void onAppended(int bytes) {
        bytesSinceMark += bytes;
    }

    /**
     * {@return whether the disk was slow for too long} Then the limit starts again. The caller checks this often. A slow disk is
     * tolerated while it lags by less than the given time and the given number of bytes.
     */
    boolean isTooSlow(long now, long durableZxid, long commitZxid, long toleratedNanos, long toleratedBytes) {
        boolean late = now - markedNanos > limitNanos / MARKS;
        if (durableZxid >= commitZxid || durableZxid >= markZxid && !late) {
            slowSinceNanos = Long.MAX_VALUE;
            mark(now, commitZxid);
        } else {
            slowSinceNanos = late ? Math.min(slowSinceNanos, markedNanos) : slowSinceNanos;
            if (durableZxid >= markZxid) {
                mark(now, commitZxid);
            }
        }
        boolean isTolerated = now - markedNanos < toleratedNanos && bytesSinceMark < toleratedBytes;
        boolean tooSlow = limitNanos != 0
                && !isTolerated
                && slowSinceNanos != Long.MAX_VALUE
                && now - slowSinceNanos > limitNanos;
        if (tooSlow) {
            slowSinceNanos = Long.MAX_VALUE;
            mark(now, commitZxid);
        }
        return tooSlow;
    }

    private void mark(long now, long commitZxid) {
        markZxid = commitZxid;
        markedNanos = now;
        bytesSinceMark = 0;
    }
}

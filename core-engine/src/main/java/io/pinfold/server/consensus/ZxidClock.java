package io.pinfold.server.consensus;

/**
 * Chooses the first zxid of an epoch. The epoch is the second of its election, or the next free number. So a server that lost its
 * data, or got an older copy, does not use a zxid again, although it does not know the earlier ones. Stateless.
 *
 * <p>Elections may follow each other faster than seconds. So the counter begins with the time, too: two epochs of the same number
 * in different lives differ by a million zxids for each second between them. A clock that is set back costs this protection until
 * it has caught up, and nothing else. From July 2053 on, or with a clock that shows this, epochs only count elections.
 */
final class ZxidClock {
    /** 1 January 2020. */
    private static final long ORIGIN_MILLIS = 1_577_836_800_000L;
    /** From here on epochs only count elections. Stored data can already have larger epochs; see LAST_EVER_TIMED. */
    private static final long LAST_EPOCH = (1L << 30) - (1L << 24);
    /** How far epochs may be ahead of the clock. */
    private static final long AHEAD_MILLIS = 1_000_000;

    /** The last epoch in stored data that can come from a clock. Another 16 million elections can follow. */
    private static final long LAST_EVER_TIMED = Integer.MAX_VALUE - (1L << 24);
    /** How many elections may be missed where epochs only count them. */
    private static final long MOST_MISSED = 1_000;

    private ZxidClock() {}

    /**
     * {@return whether elections can have led to an epoch, whatever the clocks showed} One that is near the last possible number would end
     * a cluster for good, since no other could follow.
     */
    static boolean isPlausible(long epoch, long ownEpoch) {
        return epoch >= 0 && epoch <= Math.max(LAST_EVER_TIMED, ownEpoch) + MOST_MISSED;
    }

    /** {@return the zxid of the barrier of an epoch that comes after another one and begins at this time} */
    static long barrierAfter(long epoch, long wallMillis) {
        long millis = wallMillis - ORIGIN_MILLIS;
        long next = Math.max(epoch + 1, Math.min(millis / 1000, LAST_EPOCH));
        long sinceMillis = millis - next * 1000 + AHEAD_MILLIS;
        return next << 32 | Math.max(0, Math.min(sinceMillis, AHEAD_MILLIS + 999)) * 1000;
    }
}

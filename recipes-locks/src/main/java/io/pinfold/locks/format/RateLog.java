package io.pinfold.locks.format;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The permits that a rate limiter has granted for one name in the last period. Times are milliseconds of the leader's
 * clock. Immutable.
 *
 * <p><b>Each write stores the log that it replaces and one request, which is granted only if it fits into the limit at
 * the write's {@code mtime}.</b> Every reader computes that decision, so it is part of the stored format. How
 * entries are merged is not, as long as no permit moves to an earlier time: release 3.0.0 merges all entries of a slot.
 *
 * <p>The data has the number of the format in one byte; the last ticket served, the requested permits and the writer's
 * limit in four bytes each; and 33 pairs of a time and a number of permits, padded with zeros. Its size never changes,
 * so it can be written at the server's data limit.
 */
public final class RateLog {
    /** The number of slots in a period. A full log prefers to merge entries of the same slot. */
    public static final int SLOTS = 32;

    private static final byte FORMAT = 1;
    /** A period can overlap one more slot than it has. */
    private static final int MAX_ENTRIES = SLOTS + 1;

    private static final int SIZE = 1 + 3 * Integer.BYTES + MAX_ENTRIES * (Long.BYTES + Integer.BYTES);

    private record Entry(long time, int permits) {}

    private final long period;
    private final long time;
    private final int servedTicket;
    private final int limit;
    /** The permits that count at the time of the write, oldest first. */
    private final List<Entry> entries = new ArrayList<>();

    private final int used;
    private final boolean isGranted;

    private RateLog(String path, ByteBuffer in, long time, long period) {
        this.period = period;
        this.time = time;
        this.servedTicket = in.getInt();
        int requested = in.getInt();
        this.limit = in.getInt();
        long stored = 0;
        for (long previous = 0; in.hasRemaining(); ) {
            long grantedAt = in.getLong();
            int permits = in.getInt();
            if (permits < 0 || (permits > 0 && grantedAt < previous)) {
                throw foreign(path);
            }
            previous = Math.max(previous, grantedAt);
            if (grantedAt >= time - period) {
                stored += permits;
                // A time in the future shows that the leader's clock was set back.
                append(Math.min(grantedAt, time), permits);
            }
        }
        if (requested < 0 || limit < 0 || stored > Integer.MAX_VALUE) {
            throw foreign(path);
        }
        this.isGranted = stored + requested <= limit;
        this.used = (int) stored + (isGranted ? requested : 0);
        if (isGranted) {
            append(time, requested);
        }
        if (entries.size() > MAX_ENTRIES) {
            int first = pairToMerge();
            int moved = entries.remove(first).permits();
            Entry later = entries.get(first);
            entries.set(first, new Entry(later.time(), moved + later.permits()));
        }
    }

    private void append(long grantedAt, int permits) {
        if (permits == 0) {
            return;
        }
        boolean isSameTime = !entries.isEmpty() && entries.getLast().time() == grantedAt;
        entries.add(new Entry(
                grantedAt, permits + (isSameTime ? entries.removeLast().permits() : 0)));
    }

    /**
     * {@return the index of the first of two neighbouring entries, whose permits will count from the time of the second}
     *
     * <p>Only the oldest entry can contain permits that should no longer count. A merged entry has at most a tenth of all
     * permits, so a caller within nine tenths of its limit is never refused. Such a pair exists, because the entries form
     * 17 disjoint pairs. The best one keeps the fewest permits for the shortest time. A merge across slots costs extra,
     * because repeating it would carry permits forward for longer than a slot.
     */
    private int pairToMerge() {
        long slot = Math.ceilDiv(period, SLOTS);
        int tenth = used / 10;
        int best = 0;
        double lowestCost = Double.MAX_VALUE;
        for (int i = 0; i < entries.size() - 1; i++) {
            Entry earlier = entries.get(i);
            Entry later = entries.get(i + 1);
            double crossing = earlier.time() / slot == later.time() / slot ? 0 : (double) tenth * slot;
            double cost = (double) earlier.permits() * (later.time() - earlier.time()) + crossing;
            if (earlier.permits() + later.permits() <= tenth && cost < lowestCost) {
                best = i;
                lowestCost = cost;
            }
        }
        return best;
    }

    /** {@return the data of a new log} */
    public static byte[] empty() {
        return ByteBuffer.allocate(SIZE).put(FORMAT).array();
    }

    /**
     * {@return the log in a znode, after the decision on its request}
     *
     * @param path the znode, for messages
     * @param data its data
     * @param mtime the time of its last write
     * @param period the limiter's period in milliseconds
     * @throws IllegalStateException if the data is not a log, or has a newer format
     */
    public static RateLog read(String path, byte @Nullable [] data, long mtime, long period) {
        if (data == null || data.length == 0) {
            throw foreign(path);
        }
        // A later format may have another size. Its number is still below the characters with which a text can begin.
        if (data[0] > FORMAT && (data.length == SIZE || data[0] < '\t')) {
            throw new IllegalStateException("The rate limiter's log " + path + " has the newer format " + data[0]
                    + ", and this release reads only format " + FORMAT + ". Upgrade Pinfold in this process");
        }
        if (data[0] != FORMAT || data.length != SIZE) {
            throw foreign(path);
        }
        return new RateLog(path, ByteBuffer.wrap(data, 1, SIZE - 1), mtime, period);
    }

    private static IllegalStateException foreign(String path) {
        return new IllegalStateException("The znode " + path + " is not the log of a rate limiter: it has other data."
                + " Delete it, or give the limiter a path of its own");
    }

    /**
     * {@return the data of the write that follows this log}
     *
     * @param permits the number of requested permits
     * @param writersLimit the limit by which the request is decided
     * @param ticket the last ticket that has had its turn, including this write
     */
    public byte[] request(int permits, int writersLimit, int ticket) {
        ByteBuffer out = ByteBuffer.wrap(empty(), 1, SIZE - 1);
        out.putInt(ticket).putInt(permits).putInt(writersLimit);
        entries.forEach(entry -> out.putLong(entry.time()).putInt(entry.permits()));
        return out.array();
    }

    /**
     * {@return how long after the last write a request fits; zero if it fits at once}
     *
     * @param permits the number of permits, at most the limit
     * @param callersLimit the limit by which the request will be decided
     */
    public long millisUntilFree(int permits, int callersLimit) {
        long free = (long) callersLimit - permits;
        for (Entry entry : entries.reversed()) {
            free -= entry.permits();
            if (free < 0) {
                return entry.time() + period + 1 - time;
            }
        }
        return 0;
    }

    /** {@return the time of the last write} */
    public long time() {
        return time;
    }

    /** {@return the limit of the last writer} */
    public int limit() {
        return limit;
    }

    /** {@return the permits that counted at the time of the last write, including its own} */
    public int used() {
        return used;
    }

    /** {@return whether the request of the last write was granted} */
    public boolean isGranted() {
        return isGranted;
    }

    /** {@return the last ticket that has had its turn} A ticket is a version of the log's parent. */
    public int servedTicket() {
        return servedTicket;
    }
}

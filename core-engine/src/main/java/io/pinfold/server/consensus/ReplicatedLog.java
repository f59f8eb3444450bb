package io.pinfold.server.consensus;

import io.pinfold.server.storage.ChainHash;
import io.pinfold.server.storage.LogEntry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * This member's copy of the log, and how far it is durable, committed and applied. Memory has all entries that are not applied, and
 * as many earlier ones as fit. Confined to its {@link Replica}.
 *
 * <p>After a start it is unknown how much of the log is committed, and all of it may not fit into memory. So a durable entry can
 * be {@linkplain #release released}: its zxid and its chain hash stay, and its payload is read from the disk when it is needed.
 *
 * <p>Entries that were durable can be {@linkplain #lostZxid lost}, because the disk was damaged or the directory is an older copy.
 * They may have been acknowledged. So this member does not vote for a candidate that lacks them, and does not become one.
 */
public final class ReplicatedLog {
    /** What an entry takes in memory besides its payload. */
    static final int ENTRY_OVERHEAD = 64;

    // A ring: entries are numbered, and the slot of an entry is the remainder of its number.
    private long[] zxids = new long[256];
    private long[] chains = new long[256];
    /** Null where an entry is released. */
    private @Nullable LogEntry[] entries = new LogEntry[256];

    /** Number of the first entry that is kept. */
    private long first;
    /** Number behind the last entry that was passed to the state machine. */
    private long appliedEnd;
    /** Up to this number entries were released, except for those that were read again. */
    private long releasedEnd;
    /** Number behind the last entry. */
    private long end;

    private long payloadBytes;

    /** The entry before the first that is kept. */
    private long baseZxid;

    private long baseChain;
    /** The last entry that begins a history; 0 if none is here. */
    private long beginZxid;
    /** Everything up to here is committed, though it may still have to be read from the disk. */
    private long commitZxid;

    private long durableZxid;
    private long lostZxid;
    private final FsyncTracker fsyncs = new FsyncTracker();

    /** Creates an empty log after an entry with this chain hash, which is committed and durable. */
    public ReplicatedLog(long baseZxid, long baseChain) {
        restart(baseZxid, baseChain);
    }

    // ---- positions ----

    /** {@return the entry before everything that is kept} */
    public long baseZxid() {
        return baseZxid;
    }

    /** {@return the last entry} */
    public long lastZxid() {
        return zxidBefore(end);
    }

    /** {@return the chain hash after the last entry} */
    public long lastChain() {
        return chainBefore(end);
    }

    /** {@return the last entry that is committed and was passed to the state machine} */
    long appliedZxid() {
        return zxidBefore(appliedEnd);
    }

    /** {@return the last entry that an fsync has covered} */
    long durableZxid() {
        return durableZxid;
    }

    /** {@return the entry behind which this log can be sent: those of other members may differ before that} */
    long sendableZxid() {
        return Math.max(baseZxid, beginZxid);
    }

    /** {@return the last entry that is not after a zxid, or else the base} */
    long floorZxid(long zxid) {
        return zxidBefore(after(zxid));
    }

    /** {@return the chain hash after {@link #floorZxid}} */
    long chainAt(long zxid) {
        return chainBefore(after(zxid));
    }

    /** {@return whether this log equals, up to a zxid, one that has this chain hash there} */
    boolean holds(long zxid, long chain) {
        return floorZxid(zxid) == zxid && chainAt(zxid) == chain;
    }

    /** {@return entries between two zxids, of so many bytes unless one alone has more; none if the first one is released} */
    List<LogEntry> slice(long afterZxid, long upToZxid, int maxBytes) {
        long from = after(afterZxid);
        long to = after(upToZxid);
        List<LogEntry> slice = new ArrayList<>((int) Math.min(to - from, maxBytes / ENTRY_OVERHEAD));
        long bytes = 0;
        for (long number = from; number < to; number++) {
            LogEntry entry = entries[slot(number)];
            if (entry == null || number > from && bytes + entry.payload().length > maxBytes) {
                break;
            }
            bytes += entry.payload().length;
            slice.add(entry);
        }
        return slice;
    }

    /** {@return the entries whose payloads are in memory} */
    List<LogEntry> inMemory() {
        return LongStream.range(first, end)
                .mapToObj(number -> entries[slot(number)])
                .filter(Objects::nonNull)
                .toList();
    }

    // ---- changes ----

    /** Appends an entry that the disk had at the start, and keeps no more than so many bytes of payloads. */
    public void recover(LogEntry entry, long maxBytes) {
        add(entry);
        durableZxid = entry.zxid();
        release(maxBytes);
    }

    /** Appends an entry in memory; the caller has it written. */
    void append(LogEntry entry) {
        fsyncs.appended(entry.zxid());
        add(entry);
    }

    private void add(LogEntry entry) {
        if (end - first == entries.length) {
            grow();
        }
        long chain = ChainHash.next(lastChain(), entry);
        int slot = slot(end);
        entries[slot] = entry;
        zxids[slot] = entry.zxid();
        chains[slot] = chain;
        if (ChainHash.beginsHistory(entry.payload())) {
            beginZxid = entry.zxid();
        }
        end++;
        payloadBytes += entry.payload().length;
    }

    /** Removes all entries after a zxid, which must not be before {@link #appliedZxid}; the caller has the disk do the same. */
    void cutAfter(long zxid) {
        fsyncs.cutAfter(zxid);
        removeFrom(after(zxid));
        durableZxid = Math.min(durableZxid, zxid);
        beginZxid = beginZxid > zxid ? 0 : beginZxid;
    }

    /** Removes everything: the log continues after a snapshot. */
    void restart(long zxid, long chain) {
        removeFrom(first);
        appliedEnd = first;
        baseZxid = zxid;
        baseChain = chain;
        beginZxid = 0;
        commitZxid = zxid;
        becameDurable(zxid);
    }

    private void removeFrom(long number) {
        while (end > number) {
            forget(--end);
        }
        releasedEnd = Math.min(releasedEnd, end);
    }

    // ---- the disk ----

    /** The disk has forced everything up to here, as far as it was not cut since. {@return whether more is durable now} */
    boolean forced(long zxid) {
        long durable = Math.min(fsyncs.left(zxid), lastZxid());
        if (durable <= durableZxid) {
            return false;
        }
        becameDurable(durable < baseZxid ? durable : floorZxid(durable));
        return true;
    }

    /** Everything up to here was durable on this member once. {@return whether more is missing than was known} */
    boolean wasDurable(long zxid) {
        if (zxid <= lastZxid() || zxid <= lostZxid) {
            return false;
        }
        lostZxid = zxid;
        return true;
    }

    /** {@return whether entries were durable here that the leader has not replaced yet} */
    boolean hasLostTail() {
        return lostZxid != 0;
    }

    /** {@return the last lost zxid; 0 if nothing is lost} */
    long lostZxid() {
        return hasLostTail() ? lostZxid : 0;
    }

    private void becameDurable(long zxid) {
        durableZxid = zxid;
        lostZxid = zxid >= lostZxid ? 0 : lostZxid;
    }

    // ---- commits ----

    /** Everything up to here is committed. */
    void commit(long zxid) {
        commitZxid = Math.max(commitZxid, zxid);
    }

    /** {@return whether committed entries have yet to be passed to the state machine} */
    boolean hasUnapplied() {
        return appliedEnd < end && zxids[slot(appliedEnd)] <= commitZxid;
    }

    /** {@return the next committed entry, which counts as applied from now on; null if there is none, or it is released} */
    @Nullable
    LogEntry takeCommitted() {
        LogEntry entry = hasUnapplied() ? entries[slot(appliedEnd)] : null;
        if (entry != null) {
            appliedEnd++;
        }
        return entry;
    }

    // ---- memory ----

    /** Removes the oldest applied entries, up to a zxid at most, until the rest is within a number of bytes. */
    void trim(long upToZxid, long maxBytes) {
        while (payloadBytes + (end - first) * ENTRY_OVERHEAD > maxBytes
                && first < appliedEnd
                && zxids[slot(first)] <= upToZxid) {
            baseZxid = zxids[slot(first)];
            baseChain = chains[slot(first)];
            forget(first++);
        }
    }

    /** Releases the oldest durable entries until payloads take no more than so many bytes. Memberships stay. */
    void release(long maxBytes) {
        releasedEnd = Math.max(releasedEnd, first);
        while (payloadBytes > maxBytes && releasedEnd < end && zxids[slot(releasedEnd)] <= durableZxid) {
            LogEntry entry = entries[slot(releasedEnd)];
            if (entry != null && !ClusterMembership.isMembership(entry.payload())) {
                forget(releasedEnd);
            }
            releasedEnd++;
        }
    }

    /** Restores released entries that were read from the disk. Ignores others. */
    void restore(List<LogEntry> read) {
        for (LogEntry entry : read) {
            long number = after(entry.zxid() - 1);
            boolean same = number < end && ChainHash.next(chainBefore(number), entry) == chains[slot(number)];
            if (same && entries[slot(number)] == null) {
                entries[slot(number)] = entry;
                payloadBytes += entry.payload().length;
            }
        }
    }

    private void forget(long number) {
        LogEntry entry = entries[slot(number)];
        if (entry != null) {
            payloadBytes -= entry.payload().length;
            entries[slot(number)] = null;
        }
    }

    // ---- the ring ----

    /** {@return the number of the first entry after a zxid; {@link #end} if there is none} */
    private long after(long zxid) {
        long guess = end - (lastZxid() - zxid); // right within the last epoch, whose zxids have no gaps
        if (guess >= first && guess <= end && zxidBefore(guess) == zxid) {
            return guess;
        }
        long low = first;
        long high = end;
        while (low < high) {
            long middle = low + high >>> 1;
            if (zxids[slot(middle)] > zxid) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    private long zxidBefore(long number) {
        return number == first ? baseZxid : zxids[slot(number - 1)];
    }

    private long chainBefore(long number) {
        return number == first ? baseChain : chains[slot(number - 1)];
    }

    private int slot(long number) {
        return (int) (number & entries.length - 1);
    }

    /** Doubles the ring. With the old slots in both halves, each entry is in its new slot; the other copy is cleared. */
    private void grow() {
        int length = entries.length;
        entries = Arrays.copyOf(entries, 2 * length);
        zxids = Arrays.copyOf(zxids, 2 * length);
        chains = Arrays.copyOf(chains, 2 * length);
        System.arraycopy(entries, 0, entries, length, length);
        System.arraycopy(zxids, 0, zxids, length, length);
        System.arraycopy(chains, 0, chains, length, length);
        for (long number = first; number < end; number++) {
            entries[slot(number + length)] = null;
        }
    }
}

package io.pinfold.server.consensus;

import io.pinfold.server.storage.ChainHash;
import io.pinfold.server.storage.DiskCommand;
import io.pinfold.server.storage.DiskResult;
import io.pinfold.server.storage.LogEntry;
import io.pinfold.server.storage.LogSlice;
import io.pinfold.wire.MalformedFrameException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** What one replica of a {@link SmallCluster} has made durable: a log that continues a snapshot, and a vote. */
final class SmallDisk {
    private static final int ENTRIES_PER_READ = 3;
    private static final int BLOCKS_PER_READ = 2;

    final UUID cluster;
    final long incarnation;
    boolean joined;
    boolean admitted;
    UUID adoptedCluster;
    Vote vote = Vote.NONE;
    long snapshotZxid;
    long snapshotChain;
    ClusterMembership snapshotMembership;
    /** The highest zxid of which the disk knows that it was durable, though it may be damaged since. */
    long durableOnce;
    /** What was durable and is damaged. */
    final List<LogEntry> damaged = new ArrayList<>();

    final List<LogEntry> log = new ArrayList<>();

    SmallDisk(long number) {
        this(new UUID(number, number), number);
    }

    private SmallDisk(UUID cluster, long incarnation) {
        this.cluster = cluster;
        this.incarnation = incarnation;
        this.adoptedCluster = cluster;
    }

    /** {@return a directory with the same content} */
    SmallDisk copy() {
        SmallDisk copy = new SmallDisk(cluster, incarnation);
        copy.joined = joined;
        copy.admitted = admitted;
        copy.adoptedCluster = adoptedCluster;
        copy.vote = vote;
        copy.snapshotZxid = snapshotZxid;
        copy.snapshotChain = snapshotChain;
        copy.snapshotMembership = snapshotMembership;
        copy.durableOnce = durableOnce;
        copy.damaged.addAll(damaged);
        copy.log.addAll(log);
        return copy;
    }

    /** Does what a replica wants. {@return the result; null if there is none} */
    @Nullable
    DiskResult process(DiskCommand command) {
        if (command instanceof DiskCommand.Append append) {
            log.addAll(append.entries());
            return new DiskResult.Forced(append.lastZxid());
        } else if (command instanceof DiskCommand.Cut cut) {
            cutAfter(cut.zxid());
        } else if (command instanceof DiskCommand.SaveVote given) {
            vote = new Vote(given.epoch(), given.candidate());
            return new DiskResult.VoteSaved(given.epoch());
        } else if (command instanceof DiskCommand.ReadLog read) {
            return new DiskResult.LogRead(read.peer(), read(read.afterZxid()));
        } else if (command instanceof DiskCommand.StoreSnapshot store) {
            return new DiskResult.SnapshotStored(store.zxid(), store.chain(), store.index(), store.last());
        }
        return null;
    }

    /** A snapshot that is open for a peer. As on a real disk, it stays the same when a newer one is written. */
    record OpenSnapshot(long zxid, long chain, ClusterMembership membership) {
        /** {@return the results of reading from it, if it has so many blocks} */
        List<DiskResult> read(DiskCommand.ReadSnapshot read, int blocks) {
            int end = Math.min(blocks, read.index() + (read.minBytes() == 0 ? 1 : BLOCKS_PER_READ));
            byte[] block = membership.toPayload();
            List<DiskResult> results = new ArrayList<>();
            for (int index = read.index(); index < end; index++) {
                results.add(new DiskResult.SnapshotRead(
                        read.peer(), zxid, chain, index, block, index == blocks - 1, index < end - 1));
            }
            return results;
        }
    }

    OpenSnapshot openSnapshot() {
        return new OpenSnapshot(snapshotZxid, snapshotChain, snapshotMembership);
    }

    private @Nullable LogSlice read(long afterZxid) {
        if (afterZxid < snapshotZxid) {
            return null;
        }
        long previous = snapshotZxid;
        List<LogEntry> found = new ArrayList<>();
        for (LogEntry entry : log) {
            if (entry.zxid() <= afterZxid) {
                previous = entry.zxid();
            } else if (found.size() < ENTRIES_PER_READ) {
                found.add(entry);
            }
        }
        return new LogSlice(previous, chainAt(previous), found);
    }

    /** The directory belongs to a cluster from now on. */
    void join(UUID toCluster, boolean isAdmitted) {
        joined = true;
        admitted = isAdmitted;
        adoptedCluster = toCluster;
    }

    long chainAt(long zxid) {
        long chain = snapshotChain;
        for (LogEntry entry : log) {
            if (entry.zxid() > zxid) {
                break;
            }
            chain = ChainHash.next(chain, entry);
        }
        return chain;
    }

    void cutAfter(long zxid) {
        log.removeIf(entry -> entry.zxid() > zxid);
    }

    /** Makes unreadable what follows on so many entries. */
    void damageAfter(int kept) {
        List<LogEntry> lost = log.subList(kept, log.size());
        if (!lost.isEmpty()) {
            durableOnce = Math.max(durableOnce, log.get(log.size() - 1).zxid());
            damaged.addAll(lost);
            lost.clear();
        }
    }

    long lastZxid() {
        return log.isEmpty() ? snapshotZxid : log.get(log.size() - 1).zxid();
    }

    /** {@return whether entries that were durable are missing} */
    boolean isDamaged() {
        return durableOnce > lastZxid();
    }

    /** {@return whether an entry of this epoch or a later one is durable, or was before it was damaged} */
    boolean hasReached(long epoch) {
        return Math.max(lastZxid(), durableOnce) >>> 32 >= epoch;
    }

    @Nullable
    ClusterMembership lastMembership() {
        return log.stream()
                .map(LogEntry::payload)
                .filter(ClusterMembership::isMembership)
                .reduce((earlier, later) -> later)
                .map(SmallDisk::membership)
                .orElse(snapshotMembership);
    }

    static ClusterMembership membership(byte[] payload) {
        try {
            return ClusterMembership.fromPayload(payload);
        } catch (MalformedFrameException e) {
            throw new AssertionError(e);
        }
    }

    /** {@return whether an entry is durable, or was before it was damaged} */
    boolean hadDurably(long zxid) {
        return snapshotZxid >= zxid || contains(log, zxid) || contains(damaged, zxid);
    }

    /** Searches backwards, because the oracle asks for recent entries and some tests have long logs. */
    private static boolean contains(List<LogEntry> entries, long zxid) {
        int index = entries.size() - 1;
        while (index >= 0 && entries.get(index).zxid() != zxid) {
            index--;
        }
        return index >= 0;
    }

    void compact(long zxid, ClusterMembership membership) {
        snapshotChain = chainAt(zxid);
        snapshotZxid = zxid;
        snapshotMembership = membership;
        log.removeIf(entry -> entry.zxid() <= zxid);
    }
}

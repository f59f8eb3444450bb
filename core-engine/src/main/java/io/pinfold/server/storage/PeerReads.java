package io.pinfold.server.storage;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the log and snapshots for peers, and for this member when it catches up. Remembers how far each has come, so that the log
 * after that is kept. Confined to the disk thread, but for {@link #sendFrom}, {@link #onSnapshotWritten} and {@link
 * #oldestNeeded}.
 */
final class PeerReads {
    private static final Logger LOG = LoggerFactory.getLogger(PeerReads.class);
    /** A peer that requested nothing while more snapshots than these were written is forgotten. */
    private static final int SNAPSHOTS_REMEMBERED = 4;

    private record Position(long zxid, int snapshotsWritten) {}

    /** A snapshot that is being read for a peer; the next block is read ahead, to recognise the last one. */
    private record Outgoing(SnapshotReader reader, int index, byte @Nullable [] block) {}

    private final WriteAheadLog log;
    private final SnapshotStore snapshots;
    private final WriteFailureLatch writeFailure;
    private final long memberId;
    private final Map<Integer, Outgoing> outgoing = new HashMap<>();
    private final Map<Integer, Position> positions = new ConcurrentHashMap<>();
    private volatile int snapshotsWritten;
    /** Peers get neither entries nor snapshots from before this one. */
    private volatile long firstSentZxid;

    PeerReads(WriteAheadLog log, SnapshotStore snapshots, WriteFailureLatch writeFailure, long memberId) {
        this.log = log;
        this.snapshots = snapshots;
        this.writeFailure = writeFailure;
        this.memberId = memberId;
    }

    void sendFrom(long zxid) {
        firstSentZxid = zxid;
    }

    /** Forgets the peers that have been silent for too many snapshots. Called by the snapshot thread. */
    void onSnapshotWritten() {
        int written = snapshotsWritten + 1;
        snapshotsWritten = written;
        positions.values().removeIf(position -> written - position.snapshotsWritten > SNAPSHOTS_REMEMBERED);
    }

    /** {@return the zxid after which a peer needs the log; the highest number if none does} */
    long oldestNeeded() {
        return positions.values().stream().mapToLong(Position::zxid).min().orElse(Long.MAX_VALUE);
    }

    // ---- the log ----

    /** If the log is unreadable, a peer gets a snapshot instead. This member itself cannot continue without its log. */
    void readLog(DiskCommand.ReadLog read, Consumer<DiskResult> listener) throws IOException {
        LogSlice slice = null;
        try {
            slice = read(read.peer(), read.afterZxid(), read.maxBytes());
        } catch (IOException e) {
            if (read.peer() == memberId) {
                throw e;
            }
            LOG.warn("log-not-sent peer={} reason={}", read.peer(), e.getMessage());
            log.endRead(read.peer());
        }
        if (read.peer() == memberId && (slice == null || slice.previousZxid() != read.afterZxid())) {
            throw new StorageException("the entries after transaction " + FileNames.zxid(read.afterZxid())
                    + " in the log in " + snapshots.directory.location()
                    + " were readable at startup, but cannot be read now; restart the server");
        }
        if (slice == null && reachesBackTo(read.afterZxid())) {
            listener.accept(new DiskResult.Unreadable());
        }
        listener.accept(new DiskResult.LogRead(read.peer(), slice));
    }

    /**
     * Reads the log for a peer behind the last entry that is not after a zxid; {@return so many bytes of it, unless one entry
     * has more; null when the log begins later, or cannot be read there}
     */
    @Nullable
    LogSlice read(int peer, long afterZxid, int maxBytes) throws IOException {
        writeFailure.check();
        positions.put(peer, new Position(afterZxid, snapshotsWritten));
        return peer != memberId && afterZxid < firstSentZxid ? null : log.read(peer, afterZxid, maxBytes);
    }

    /** {@return whether the log begins early enough to have what follows on a zxid} */
    boolean reachesBackTo(long zxid) {
        return log.floorZxid() <= zxid;
    }

    // ---- snapshots ----

    /** If there is no snapshot to send, requests a new one; the peer asks again. A snapshot is verified while it is read. */
    void readSnapshot(DiskCommand.ReadSnapshot read, Consumer<DiskResult> listener) throws IOException {
        int peer = read.peer();
        try {
            if (read.index() == 0 && !openSnapshot(peer)) {
                listener.accept(new DiskResult.Unreadable());
            }
            readBlocks(read, listener);
        } catch (IOException damaged) {
            LOG.warn("snapshot-not-sent peer={} reason={}", peer, damaged.getMessage());
            Outgoing snapshot = outgoing.get(peer);
            if (snapshot != null) {
                snapshots.distrust(snapshot.reader.zxid());
            }
            closeSnapshot(peer);
            listener.accept(new DiskResult.Unreadable());
            listener.accept(new DiskResult.SnapshotGone(peer));
        }
    }

    private void readBlocks(DiskCommand.ReadSnapshot read, Consumer<DiskResult> listener) throws IOException {
        int peer = read.peer();
        long bytes = 0;
        boolean more = true;
        for (int index = read.index(); more; index++) {
            Outgoing snapshot = outgoing.get(peer);
            byte[] block = snapshot == null || snapshot.index != index ? null : snapshot.block;
            if (snapshot == null || block == null) {
                listener.accept(new DiskResult.SnapshotGone(peer));
                return;
            }
            SnapshotReader reader = snapshot.reader;
            positions.put(peer, new Position(reader.zxid(), snapshotsWritten));
            boolean last = !readAhead(peer, reader, index + 1);
            bytes += block.length;
            more = !last && bytes < read.minBytes();
            listener.accept(new DiskResult.SnapshotRead(peer, reader.zxid(), reader.chain(), index, block, last, more));
        }
    }

    /** Opens the newest snapshot. {@return whether there is one that the log continues without a gap} */
    private boolean openSnapshot(int peer) throws IOException {
        closeSnapshot(peer);
        writeFailure.check();
        SnapshotReader reader = snapshots.newestToSend();
        if (reader == null) {
            return false;
        }
        outgoing.put(peer, new Outgoing(reader, 0, null));
        if (reader.zxid() < Math.max(log.floorZxid(), firstSentZxid)) {
            closeSnapshot(peer);
            return false;
        }
        readAhead(peer, reader, 0);
        return true;
    }

    /** {@return whether there is one more block} */
    private boolean readAhead(int peer, SnapshotReader reader, int index) throws IOException {
        byte[] block = reader.nextBlock();
        outgoing.put(peer, new Outgoing(reader, index, block));
        return block != null;
    }

    void closeSnapshot(int peer) throws IOException {
        Outgoing snapshot = outgoing.remove(peer);
        if (snapshot != null) {
            snapshot.reader.close();
        }
    }

    void closeSnapshots() throws IOException {
        for (int peer : List.copyOf(outgoing.keySet())) {
            closeSnapshot(peer);
        }
    }
}

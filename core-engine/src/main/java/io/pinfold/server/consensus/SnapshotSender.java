package io.pinfold.server.consensus;

import io.pinfold.server.storage.DiskCommand;
import io.pinfold.server.storage.DiskResult;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Reads a snapshot from the disk, and decides when each of its blocks is sent to one peer. The first block goes alone, because the peer
 * may refuse it. After that, the disk reads ahead and a window of blocks is in flight, so neither fsyncs nor round trips limit the
 * transfer. Confined to its {@link LogReplicator}.
 */
final class SnapshotSender {
    private final int peer;
    private final Replica replica;

    /** The snapshot that is being sent; 0 before its first block was read. */
    private long zxid;
    /** Whether the disk is reading for this peer, perhaps for an earlier attempt. */
    private boolean reading;
    /** The number of blocks that were read. */
    private int read;

    private boolean isReadCompletely;
    private final ArrayDeque<DiskResult.SnapshotRead> unsent = new ArrayDeque<>();
    private long unsentBytes;
    /** The sizes of the blocks that were sent and are not acknowledged. */
    private final ArrayDeque<Integer> inFlight = new ArrayDeque<>();

    private long inFlightBytes;
    private int acknowledged;

    SnapshotSender(int peer, Replica replica) {
        this.peer = peer;
        this.replica = replica;
    }

    /** {@return the snapshot that is being sent; 0 if there is none yet} */
    long zxid() {
        return zxid;
    }

    /** {@return the number of blocks that the peer has stored} */
    int acknowledgedBlocks() {
        return acknowledged;
    }

    /** {@return whether the peer has stored all blocks that the disk has delivered so far} */
    boolean waitsForDisk() {
        return reading && unsent.isEmpty() && inFlight.isEmpty();
    }

    /** Forgets the attempt that is under way. */
    void reset() {
        zxid = 0;
        read = 0;
        isReadCompletely = false;
        unsent.clear();
        unsentBytes = 0;
        inFlight.clear();
        inFlightBytes = 0;
        acknowledged = 0;
    }

    /** Requests the first block of the newest snapshot, unless an attempt is under way. */
    void begin() {
        if (zxid == 0 && !reading) {
            reading = true;
            replica.effects.disk(new DiskCommand.ReadSnapshot(peer, 0));
        }
    }

    /** The disk has no snapshot for the peer, or cannot read the rest of it. */
    void onGone() {
        reading = false;
        reset();
    }

    /** @param isWanted whether the peer still needs a snapshot */
    void onRead(DiskResult.SnapshotRead block, boolean isWanted) {
        reading = block.more();
        if (isWanted && block.index() == read) {
            zxid = block.zxid();
            read++;
            isReadCompletely = block.last();
            unsent.add(block);
            unsentBytes += block.block().length;
        }
    }

    /** {@return whether the peer has stored more blocks} */
    boolean onReply(Message.SnapshotReply reply) {
        if (reply.zxid() != zxid) {
            return false;
        }
        if (reply.nextIndex() == 0) {
            reset();
            begin();
            return false;
        }
        int stored = reply.nextIndex() - acknowledged;
        if (stored <= 0 || stored > inFlight.size()) {
            return false; // the reply belongs to an earlier attempt
        }
        for (int i = 0; i < stored; i++) {
            inFlightBytes -= inFlight.remove();
        }
        acknowledged += stored;
        return true;
    }

    /** {@return the next block if it may be sent now, and otherwise null} */
    Message.@Nullable SnapshotBlock next() {
        if (acknowledged > 0 && !reading && !isReadCompletely && unsentBytes <= replica.readAheadBytes() / 2) {
            reading = true;
            replica.effects.disk(new DiskCommand.ReadSnapshot(peer, read, replica.readAheadBytes()));
        }
        if (unsent.isEmpty() || !(inFlight.isEmpty() || maySendAhead()) || !replica.effects.hasRoom(peer)) {
            return null;
        }
        DiskResult.SnapshotRead block = unsent.remove();
        int bytes = block.block().length;
        unsentBytes -= bytes;
        inFlight.add(bytes);
        inFlightBytes += bytes;
        return new Message.SnapshotBlock(
                replica.epoch, zxid, block.chain(), block.index(), block.block(), block.last());
    }

    private boolean maySendAhead() {
        return acknowledged > 0 && inFlightBytes < replica.catchUpWindowBytes();
    }

    @Override
    public String toString() {
        return "0x" + Long.toHexString(zxid) + "/" + acknowledged;
    }
}

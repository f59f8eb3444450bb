package io.pinfold.server.storage;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A result of a {@link DiskCommand}. Results come in the order of the commands. Immutable. */
public sealed interface DiskResult {
    /**
     * The log is durable.
     *
     * @param zxid the last entry that is
     */
    record Forced(long zxid) implements DiskResult {}

    /**
     * A vote is durable.
     *
     * @param epoch the epoch of the vote
     */
    record VoteSaved(long epoch) implements DiskResult {}

    /**
     * The directory belongs to a cluster.
     *
     * @param clusterId the cluster
     * @param sessionKey its secret
     * @param admitted whether this member's votes mean something
     */
    record ClusterJoined(UUID clusterId, byte[] sessionKey, boolean admitted) implements DiskResult {}

    /**
     * Entries were read.
     *
     * @param peer for whom
     * @param slice the entries; null if the log does not reach back that far
     */
    record LogRead(int peer, @Nullable LogSlice slice) implements DiskResult {}

    /** A part of the log or of a snapshot is unreadable. The tree in memory is complete, so a new snapshot can replace it. */
    record Unreadable() implements DiskResult {}

    /** The files were written again. A start also needs a snapshot that begins after this result. */
    record FilesRewritten() implements DiskResult {}

    /**
     * A block of a snapshot was read.
     *
     * @param peer for whom
     * @param zxid the state of which the snapshot is
     * @param chain the chain value of that state
     * @param index number of the block
     * @param block the bytes
     * @param last whether the snapshot is complete with it
     * @param more whether the same command has another result
     */
    record SnapshotRead(int peer, long zxid, long chain, int index, byte[] block, boolean last, boolean more)
            implements DiskResult {}

    /**
     * There is no snapshot, or its rest cannot be read, so the peer needs another one from the beginning.
     *
     * @param peer which peer
     */
    record SnapshotGone(int peer) implements DiskResult {}

    /**
     * A block of a received snapshot is stored.
     *
     * @param zxid the state of which the snapshot is
     * @param chain the chain value of that state
     * @param index number of the block
     * @param last whether it was the last one, which installed the snapshot
     */
    record SnapshotStored(long zxid, long chain, int index, boolean last) implements DiskResult {}
}

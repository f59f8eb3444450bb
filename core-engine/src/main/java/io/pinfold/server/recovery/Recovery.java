package io.pinfold.server.recovery;

import io.pinfold.evidence.Finding;
import io.pinfold.server.consensus.ClusterMembership;
import io.pinfold.server.consensus.RecoveredReplica;
import io.pinfold.server.consensus.ReplicaOptions;
import io.pinfold.server.consensus.ReplicatedLog;
import io.pinfold.server.consensus.Vote;
import io.pinfold.server.engine.EngineStart;
import io.pinfold.server.storage.LogEntry;
import io.pinfold.server.storage.LostRange;
import io.pinfold.server.storage.Metadata;
import io.pinfold.server.storage.ReadOnlyStorage;
import io.pinfold.server.storage.SnapshotReader;
import io.pinfold.server.storage.Storage;
import io.pinfold.server.storage.StorageException;
import io.pinfold.server.tree.DataTree;
import io.pinfold.server.tree.SnapshotRestore;
import io.pinfold.server.tree.TreeListener;
import io.pinfold.server.tree.TxnCodec;
import io.pinfold.wire.MalformedFrameException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;

/**
 * Recovers the state from the disk: loads the newest snapshot, and reads the log after it. The members decide later how much of
 * that log is committed. Stateless.
 */
public final class Recovery {
    private Recovery() {}

    /**
     * {@return the recovered state}
     *
     * @param storage what it has
     * @param configured the membership that holds as long as the disk knows none
     * @param options how it agrees with others
     * @param declaredNew whether the operator declared the ensemble new
     * @throws IOException if something on the disk cannot be read; the message is one sentence for an operator
     */
    public static EngineStart recover(
            Storage storage, ClusterMembership configured, ReplicaOptions options, boolean declaredNew)
            throws IOException {
        long chain;
        DataTree tree;
        try (SnapshotReader snapshot = storage.newestSnapshot()) {
            tree = snapshot == null ? new DataTree() : restore(snapshot);
            chain = snapshot == null ? 0 : snapshot.chain();
        }
        ReplicatedLog log = new ReplicatedLog(tree.lastZxid(), chain);
        storage.replay(tree.lastZxid(), entry -> log.recover(entry, options.maxRecentBytes()));
        boolean logged = tree.membership().length > 0;
        Metadata metadata = storage.metadata();
        LostRange lost = storage.lostRange();
        RecoveredReplica recovered = new RecoveredReplica(
                metadata.clusterId(),
                metadata.joined(),
                metadata.admitted(),
                new Vote(metadata.epoch(), metadata.votedFor()),
                logged ? membership(tree) : configured,
                logged,
                log,
                Math.max(storage.lastZxid(), lost == null ? 0 : lost.neededZxid()),
                listed(configured),
                declaredNew);
        return new EngineStart(tree, recovered, options);
    }

    /** {@return the members that the configuration lists; a server of its own, which has no address for peers, lists none} */
    private static ClusterMembership listed(ClusterMembership configured) {
        boolean alone =
                configured.members().stream().anyMatch(member -> member.host().isEmpty());
        return alone ? ClusterMembership.of(List.of()) : configured;
    }

    /**
     * {@return the state after the whole log, as if all of it were committed}
     *
     * @throws IOException if something on the disk cannot be read
     */
    public static DataTree wholeTree(Storage storage) throws IOException {
        DataTree tree;
        try (SnapshotReader snapshot = storage.newestSnapshot()) {
            tree = snapshot == null ? new DataTree() : restore(snapshot);
        }
        storage.replay(tree.lastZxid(), entry -> apply(entry, tree));
        return tree;
    }

    /** {@return the state of a snapshot or, for 0, that of a new server} */
    public static DataTree tree(ReadOnlyStorage storage, long base) throws IOException {
        if (base == 0) {
            return new DataTree();
        }
        try (SnapshotReader snapshot = storage.snapshot(base)) {
            return restore(snapshot);
        }
    }

    /** {@return the state after a transaction, as far as the files go back; otherwise why it is unknown} */
    public static Finding<DataTree> treeAt(ReadOnlyStorage storage, long zxid) throws IOException {
        List<Long> bases = storage.bases().stream().filter(base -> base <= zxid).toList();
        if (bases.isEmpty() || storage.lastZxid() < zxid) {
            return Finding.unknown("the files of this server do not have the state after 0x" + Long.toHexString(zxid));
        }
        long base = bases.get(bases.size() - 1);
        DataTree tree = tree(storage, base);
        storage.replay(base, zxid, entry -> apply(entry, tree));
        return Finding.known(tree, Instant.now());
    }

    private static void apply(LogEntry entry, DataTree tree) throws IOException {
        if (entry.payload().length == 0 || ClusterMembership.isMembership(entry.payload())) {
            tree.skip(entry.zxid());
            return;
        }
        try {
            tree.apply(TxnCodec.decode(entry.zxid(), entry.payload()), TreeListener.NONE);
        } catch (MalformedFrameException e) {
            throw new StorageException("The transaction 0x" + Long.toHexString(entry.zxid())
                    + " in the log is intact but not readable by this version: " + e.getMessage());
        }
    }

    private static ClusterMembership membership(DataTree tree) throws StorageException {
        try {
            return ClusterMembership.fromPayload(tree.membership());
        } catch (MalformedFrameException e) {
            throw new StorageException("The membership in the newest snapshot is not readable: " + e.getMessage());
        }
    }

    /** {@return the tree in a snapshot that the leader has sent} */
    public static DataTree load(Storage storage, long zxid) {
        try (SnapshotReader snapshot = storage.openSnapshot(zxid)) {
            return restore(snapshot);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot load the snapshot that the leader has sent", e);
        }
    }

    /** {@return the state of a snapshot} */
    public static DataTree restore(SnapshotReader snapshot) throws IOException {
        try {
            SnapshotRestore restore = new SnapshotRestore();
            for (byte[] block = snapshot.nextBlock(); block != null; block = snapshot.nextBlock()) {
                restore.add(block, 0, block.length);
            }
            return restore.finish();
        } catch (MalformedFrameException e) {
            throw new StorageException(
                    "The newest snapshot is intact but not readable by this version: " + e.getMessage());
        }
    }
}

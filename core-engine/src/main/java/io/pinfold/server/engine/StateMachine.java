package io.pinfold.server.engine;

import io.pinfold.OpResult;
import io.pinfold.server.consensus.ClusterMembership;
import io.pinfold.server.consensus.Replica;
import io.pinfold.server.engine.members.MembershipText;
import io.pinfold.server.engine.stats.Latencies;
import io.pinfold.server.storage.DiskCommand;
import io.pinfold.server.storage.LogEntry;
import io.pinfold.server.tree.DataTree;
import io.pinfold.server.tree.SnapshotRestore;
import io.pinfold.server.tree.Txn;
import io.pinfold.server.tree.TxnCodec;
import io.pinfold.wire.MalformedFrameException;
import java.util.List;
import java.util.Objects;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Applies committed log entries to the tree, and reports them to watches, waiting requests and the leader. Also replaces the
 * whole tree by a snapshot of the leader. Confined to the node loop.
 */
final class StateMachine {
    private final DataTree tree;
    private final Effects effects;
    private final Replica replica;
    private final ClientRequestProcessor processor;
    private final LeaderConnector connector;
    private final SnapshotTaker snapshots;
    private final Latencies latencies;
    private long dataLimit = Limits.UNLIMITED;
    private @Nullable LongFunction<DataTree> loader;
    private @Nullable SnapshotRestore incoming;
    /** Whether the leader's snapshot fits into memory beside the current tree. */
    private boolean fits;
    /** A snapshot of the leader that is complete, while the disk stores it. */
    private @Nullable Received received;

    /** @param tree null if it has to be loaded from the disk */
    private record Received(@Nullable DataTree tree, ClusterMembership membership) {}

    StateMachine(
            EngineContext context,
            ClientRequestProcessor processor,
            LeaderConnector connector,
            SnapshotTaker snapshots) {
        this.tree = context.tree();
        this.effects = context.effects();
        this.replica = context.replica();
        this.processor = processor;
        this.connector = connector;
        this.snapshots = snapshots;
        this.latencies = context.latencies();
    }

    void limitData(long bytes, LongFunction<DataTree> storedSnapshots) {
        dataLimit = bytes;
        loader = storedSnapshots;
    }

    void apply(LogEntry entry, long now) {
        long zxid = entry.zxid();
        long before = tree.lastZxid();
        Txn txn = null;
        List<OpResult> results = List.of();
        long begun = latencies.tick();
        processor.watches().applying(zxid);
        latencies.committed(zxid, entry.payload().length, now);
        if (entry.payload().length == 0) {
            tree.skip(zxid);
        } else if (ClusterMembership.isMembership(entry.payload())) {
            tree.configure(zxid, entry.payload(), MembershipText.of(entry, tree.config()), processor.watches());
        } else {
            txn = transaction(entry);
            processor.watches().recent().applying(txn);
            connector.dated(txn, before);
            results = tree.apply(txn, processor.watches());
            snapshots.onApplied(entry.payload().length);
        }
        latencies.applied(begun);
        connector.applied(zxid, txn);
        processor.applied(zxid, before, txn, results);
    }

    private Txn transaction(LogEntry entry) {
        Txn prepared = connector.prepared(entry.zxid());
        if (prepared != null) {
            return prepared;
        }
        try {
            return TxnCodec.decode(entry.zxid(), entry.payload());
        } catch (MalformedFrameException e) {
            throw new IllegalStateException(
                    "The transaction 0x" + Long.toHexString(entry.zxid())
                            + " in the log is intact but not readable by this version: " + e.getMessage(),
                    e);
        }
    }

    /**
     * Reads a block of the leader's snapshot. The last one also replaces the data on the disk, so all must be readable before.
     *
     * @return whether the disk may store it
     */
    boolean receive(DiskCommand.StoreSnapshot block) {
        if (block.index() == 0) {
            incoming = new SnapshotRestore();
            fits = true;
        }
        if (incoming == null) {
            return true;
        }
        try {
            incoming.add(block.block(), 0, block.block().length);
            if (fits && tree.dataSize() + incoming.dataSize() > dataLimit) {
                fits = false;
                incoming.discardTree();
            }
            if (block.last()) {
                incoming.requireComplete();
                DataTree state = fits ? incoming.finish() : null;
                received = new Received(state, ClusterMembership.fromPayload(incoming.membership()));
                incoming = null;
            }
            return true;
        } catch (MalformedFrameException e) {
            effects.fail("the leader's snapshot cannot be read", e);
            return false;
        }
    }

    /** The leader's snapshot is durable: its content replaces the tree. */
    void install(long zxid, long chain) {
        Received snapshot = received;
        if (snapshot == null) {
            return;
        }
        received = null;
        snapshots.abandon();
        if (snapshot.tree == null) {
            tree.clear();
        }
        tree.replaceBy(snapshot.tree == null ? Objects.requireNonNull(loader).apply(zxid) : snapshot.tree);
        processor.watches().recent().forget();
        // Their watches missed changes that are not known individually.
        processor.connections().closeAll("this server's state was replaced by a snapshot");
        replica.onSnapshotInstalled(zxid, chain, snapshot.membership);
    }
}

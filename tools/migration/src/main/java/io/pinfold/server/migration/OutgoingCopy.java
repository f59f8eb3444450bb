package io.pinfold.server.migration;

import io.pinfold.server.tree.DataTree;
import io.pinfold.server.tree.Txn;
import io.pinfold.wire.JuteWriter;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;

/**
 * The data of a server of ours in the form in which a leader of Apache ZooKeeper sends them. Each change gets the digest of the tree
 * behind it, so that ZooKeeper's servers notice if theirs differs. Confined to one owner.
 */
public final class OutgoingCopy {
    private static final List<Integer> NOTHING_CHANGED = List.of(0);

    private final ZooKeeperTree tree;

    /** Copies a tree. */
    public OutgoingCopy(DataTree tree) {
        this.tree = ZooKeeperTree.of(tree);
    }

    /** {@return the last change} */
    public long zxid() {
        return tree.lastZxid();
    }

    /** Applies the next change. {@return its record} */
    public byte[] apply(Txn txn) {
        tree.apply(txn);
        return record(txn, List.of());
    }

    /** Moves on to an entry that changes no znode and no session. {@return a record that does the same} */
    public byte[] skip(long zxid, long timeMillis) {
        tree.at(zxid);
        return record(new Txn(zxid, timeMillis, 0, 0, new Txn.Multi(List.of())), NOTHING_CHANGED);
    }

    private byte[] record(Txn txn, List<Integer> errors) {
        JuteWriter out = new JuteWriter();
        new ZooKeeperTxn(txn, tree.digest(), errors).write(out);
        return out.toByteArray();
    }

    /** Writes all sessions and znodes. */
    public void write(DataOutputStream out) throws IOException {
        ZooKeeperSnapshot.writeTree(tree.sessions, tree::forEach, out, moved -> {});
    }
}

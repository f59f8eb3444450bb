package io.pinfold.server.migration;

import io.pinfold.server.tree.DataTree;
import io.pinfold.wire.JuteReader;
import io.pinfold.wire.MalformedFrameException;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A copy of the data of a running Apache ZooKeeper ensemble, which follows its changes. The leader sends a digest of its own tree
 * with each change, so every change shows whether the copy is identical. Confined to one owner.
 */
public final class ZooKeeperCopy {
    private final ZooKeeperTree tree;
    private long identical;
    /** The last change, if its digest was another one; 0 if it was the same. */
    private long doubtfulZxid;

    private long firstDifferentZxid;

    private ZooKeeperCopy(ZooKeeperTree tree) {
        this.tree = tree;
    }

    /** {@return what an ensemble has that was never written to} */
    public static ZooKeeperCopy fresh() {
        return new ZooKeeperCopy(ZooKeeperTree.fresh());
    }

    /**
     * Reads a snapshot that a leader sends.
     *
     * @param zxid what it contains at least; it was taken while the data changed, so it has a part of what follows
     */
    public static ZooKeeperCopy read(DataInputStream in, long zxid) throws IOException {
        return new ZooKeeperCopy(ZooKeeperSnapshot.readTree(in, zxid, bytes -> {}));
    }

    /** Applies the next change, in the form that the log has, too. One that is known already does nothing. */
    public void apply(byte[] record) throws IOException {
        ZooKeeperTxn change;
        try {
            change = ZooKeeperTxn.read(new JuteReader(record));
        } catch (MalformedFrameException e) {
            throw new IOException("The leader sent a change that cannot be read: " + e.getMessage(), e);
        }
        if (change.txn().zxid() > tree.lastZxid()) {
            tree.apply(change.txn());
            compare(change.digest());
        }
    }

    /** {@return the zxid of a change, which stands behind the session and its number for the request} */
    public static long zxidOf(byte[] record) {
        return ByteBuffer.wrap(record).getLong(Long.BYTES + Integer.BYTES);
    }

    private void compare(@Nullable Long digest) {
        if (digest == null) {
            return;
        }
        if (digest == tree.digest()) {
            identical++;
            doubtfulZxid = 0;
        } else if (identical > 0) { // until the first match, the snapshot has a part of the changes that follow it
            firstDifferentZxid = firstDifferentZxid == 0 ? doubtfulZxid : firstDifferentZxid;
            doubtfulZxid = tree.lastZxid();
        }
    }

    /** {@return the last change} */
    public long zxid() {
        return tree.lastZxid();
    }

    /** {@return how many znodes there are} */
    public int znodes() {
        return tree.nodes.size();
    }

    /** {@return how many sessions there are} */
    public int sessions() {
        return tree.sessions.size();
    }

    /** {@return after how many changes the leader had the same digest} */
    public long identical() {
        return identical;
    }

    /**
     * {@return the first change after which the leader had another digest; 0 if there was none} One that is followed by a right one
     * does not count: ZooKeeper itself sends such digests if the root changes while znodes are created there.
     */
    public long firstDifferentZxid() {
        return firstDifferentZxid;
    }

    /**
     * Compares everything, also what digests leave out: access control lists and sessions.
     *
     * @param other another copy, as of the same change
     * @return what differs first, as text for an operator; empty if nothing does
     */
    public String difference(ZooKeeperCopy other) throws IOException {
        TreeComparison comparison = new TreeComparison(this);
        comparison.step(other.toDataTree(new byte[0]), Integer.MAX_VALUE);
        return comparison.difference();
    }

    /**
     * {@return the same as a tree of ours}
     *
     * @param membership who belongs to the cluster, as the payload of an entry in the log; empty if that is not settled
     * @throws IOException if the data contradict themselves
     */
    public DataTree toDataTree(byte[] membership) throws IOException {
        try {
            return tree.toDataTree(membership);
        } catch (MalformedFrameException e) {
            throw new IOException("The leader's data is inconsistent: " + e.getMessage(), e);
        }
    }

    ZooKeeperTree tree() {
        return tree;
    }
}

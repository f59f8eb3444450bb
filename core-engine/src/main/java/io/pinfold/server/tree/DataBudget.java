package io.pinfold.server.tree;

import io.pinfold.ZnodePath;
import java.util.List;

/**
 * Decides whether a transaction may grow the data. Confined to one {@link TxnPreparer}.
 *
 * <p>Above the limit lies a reserve of one sixteenth of it, for the small writes that locks, elections and the consumers of queues
 * need. A client that floods the server with ephemeral znodes or containers must not exhaust it. So such a write may use only half of
 * the reserve, another quarter if the znode has few siblings, and another quarter if it is ephemeral and its session owns few.
 */
final class DataBudget {
    private static final int MAX_RESERVED_WRITE_BYTES = 8 * 1024;
    private static final int FEW = 64;

    private final DataTree tree;
    private final PendingTree pending;
    private long limit = Long.MAX_VALUE;
    /** Where the reserve begins: at the limit, or at the size of data that was stored under a higher limit. */
    private long reserveStart;

    DataBudget(DataTree tree, PendingTree pending) {
        this.tree = tree;
        this.pending = pending;
    }

    void setLimit(long bytes) {
        if (bytes != limit) {
            limit = bytes;
            reserveStart = tree.dataSize() - limit > reserve(4) ? tree.dataSize() : limit;
        }
    }

    private long reserve(int quarters) {
        return limit / 64 * quarters;
    }

    /** {@return whether the transaction that the pending tree has just received may be committed} */
    boolean admits(Txn.Body body, long sessionId) {
        long growth = pending.growth();
        long size = pending.dataSize();
        if (growth <= 0 || size <= limit) {
            return true;
        }
        reserveStart = Math.max(limit, Math.min(reserveStart, size - growth));
        List<Txn.Body> ops = body instanceof Txn.Multi multi ? multi.ops() : List.of(body);
        return growth <= MAX_RESERVED_WRITE_BYTES && size <= reserveStart + reserve(quartersFor(ops, sessionId));
    }

    /** {@return how many quarters of the reserve a transaction may use} */
    private int quartersFor(List<Txn.Body> ops, long sessionId) {
        int quarters = 4;
        int addedPersistent = 0;
        boolean writesOther = false;
        boolean holdsLease = false;
        for (Txn.Body op : ops) {
            if (op instanceof Txn.Create create && create.kind() == NodeKind.CONTAINER) {
                quarters = Math.min(quarters, quartersAt(create.path())); // containers have no owner to count them for
            } else if (op instanceof Txn.Create create && create.kind() == NodeKind.EPHEMERAL) {
                quarters = Math.min(quarters, quartersFor(create.path(), sessionId));
            } else if (op instanceof Txn.SetData set && isSmallEphemeral(set.path())) {
                quarters = Math.min(quarters, quartersFor(set.path(), sessionId));
            } else if (op instanceof Txn.Delete delete) {
                holdsLease |= isEphemeral(delete.path());
                addedPersistent -= isEphemeral(delete.path()) ? 0 : 1;
            } else if (op instanceof Txn.Check check) {
                holdsLease |= isEphemeral(check.path());
            } else {
                addedPersistent += op instanceof Txn.Create ? 1 : 0;
                writesOther = true;
            }
        }
        // The holder of a lock or of a claim may update and move persistent znodes, but not add any.
        return !writesOther ? quarters : holdsLease && addedPersistent <= 0 ? Math.min(quarters, 3) : 0;
    }

    private int quartersFor(String path, long sessionId) {
        int owned = tree.sessions().ephemeralCount(sessionId)
                + pending.sessions().pendingEphemerals(sessionId).size();
        return quartersAt(path) + (owned <= FEW ? 1 : 0);
    }

    private int quartersAt(String path) {
        NodeView parent = pending.view(ZnodePath.parent(path));
        return parent != null && parent.childCount() <= FEW ? 3 : 2;
    }

    private boolean isSmallEphemeral(String path) {
        NodeView node = pending.view(path);
        return node != null && node.kind() == NodeKind.EPHEMERAL && node.dataLength() <= MAX_RESERVED_WRITE_BYTES;
    }

    private boolean isEphemeral(String path) {
        Znode node = tree.get(path);
        return node != null && node.kind() == NodeKind.EPHEMERAL;
    }
}

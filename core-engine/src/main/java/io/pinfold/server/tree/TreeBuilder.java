package io.pinfold.server.tree;

import io.pinfold.ZnodePath;
import io.pinfold.wire.MalformedFrameException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Creates a {@link DataTree} from znodes and sessions in any order, for snapshots and imports. Confined to one owner. */
public final class TreeBuilder {
    private static final Comparator<Znode> BY_BIRTH =
            Comparator.<Znode>comparingLong(node -> node.czxid).thenComparingInt(node -> node.ordinal);

    private final TreeMap<Long, Integer> sessions = new TreeMap<>();
    /** Znodes whose parent has not come yet, by its path. */
    private final HashMap<String, List<NumberedState>> waiting = new HashMap<>();
    /** Znodes whose parent has come just now. */
    private final ArrayDeque<NumberedState> ready = new ArrayDeque<>();

    private final List<Znode> ephemerals = new ArrayList<>();
    /** Parents whose children did not come in the order of their creation. */
    private final HashSet<Znode> unordered = new HashSet<>();

    private @Nullable DataTree tree;
    private @Nullable String twice;
    private int nodes;
    private byte[] membership = new byte[0];

    private record NumberedState(ZnodeState state, int ordinal) {}

    /** Sets the members of the cluster, as the payload of a log entry. */
    public void membership(byte[] payload) {
        membership = payload;
    }

    /**
     * Adds a session.
     *
     * @throws MalformedFrameException if there is one of this id already
     */
    public void session(long id, int timeoutMillis) throws MalformedFrameException {
        if (sessions.putIfAbsent(id, timeoutMillis) != null) {
            throw new MalformedFrameException("There is the session 0x" + Long.toHexString(id) + " twice");
        }
    }

    /** Adds a znode. Siblings that were made by one transaction are ordered as they come. */
    public void node(ZnodeState node) {
        node(node, nodes);
    }

    void node(ZnodeState node, int ordinal) {
        nodes++;
        insert(node, ordinal);
        for (NumberedState next = ready.poll(); next != null; next = ready.poll()) {
            insert(next.state, next.ordinal);
        }
    }

    private void insert(ZnodeState state, int ordinal) {
        String path = state.path();
        if (path.equals(ZnodePath.ROOT)) {
            insertRoot(state.toZnode(ordinal));
        } else {
            Znode parent = tree == null ? null : tree.get(ZnodePath.parent(path));
            if (tree == null || parent == null) {
                waiting.computeIfAbsent(ZnodePath.parent(path), absent -> new ArrayList<>())
                        .add(new NumberedState(state, ordinal));
                return;
            }
            insert(tree, path, state.toZnode(ordinal), parent);
        }
        List<NumberedState> children = waiting.isEmpty() ? null : waiting.remove(path);
        if (children != null) {
            ready.addAll(children);
        }
    }

    private void insertRoot(Znode root) {
        if (tree == null) {
            tree = new DataTree(root);
        } else {
            twice = ZnodePath.ROOT;
        }
    }

    private void insert(DataTree tree, String path, Znode node, Znode parent) {
        Znode sibling = parent.children().last();
        if (sibling != null && BY_BIRTH.compare(sibling, node) > 0) {
            unordered.add(parent);
        }
        if (!tree.insert(path, node, parent)) {
            twice = path;
        }
        if (node.kind() == NodeKind.EPHEMERAL) {
            ephemerals.add(node);
        }
    }

    /** {@return the logical size of the znodes that have their parent} */
    long dataSize() {
        return tree == null ? 0 : tree.dataSize();
    }

    /**
     * {@return the tree, which owns the znodes from now on}
     *
     * @param zxid of the last transaction that is in it
     * @throws MalformedFrameException if something is missing or twice: a znode, its parent, the session of an ephemeral one, or one of
     *     the server's own
     */
    public DataTree build(long zxid) throws MalformedFrameException {
        DataTree built = tree;
        if (built == null) {
            throw new MalformedFrameException("There is no root");
        }
        if (twice != null) {
            throw new MalformedFrameException("There is the znode " + twice + " twice");
        }
        for (List<NumberedState> orphans : waiting.values()) {
            throw new MalformedFrameException("There is " + orphans.get(0).state.path() + " without its parent");
        }
        for (String path : List.of(DataTree.SYSTEM, DataTree.SYSTEM_QUOTA, DataTree.SYSTEM_CONFIG)) {
            if (built.get(path) == null) {
                throw new MalformedFrameException("There is no " + path);
            }
        }
        unordered.forEach(TreeBuilder::orderChildren);
        restoreSessions(built);
        built.restoreQuotas();
        built.restoredAt(zxid);
        built.restoreMembership(membership);
        return built;
    }

    private static void orderChildren(Znode parent) {
        List<Znode> children = parent.oldestChildren(parent.childCount());
        children.forEach(parent::remove);
        children.sort(BY_BIRTH);
        children.forEach(parent::append);
    }

    private void restoreSessions(DataTree built) throws MalformedFrameException {
        sessions.forEach((id, timeoutMillis) -> built.sessions().add(id, timeoutMillis, (short) 0));
        for (Znode node : ephemerals) {
            String path = node.path();
            if (!built.sessions().isRecorded(node.ephemeralOwner())) {
                throw new MalformedFrameException("There is the ephemeral " + path + " without its session");
            }
            built.sessions().addEphemeral(node, path);
        }
    }
}

package io.pinfold.testing.sim.oracle;

import io.pinfold.Acl;
import io.pinfold.OpResult;
import io.pinfold.Stat;
import io.pinfold.WatchEvent;
import io.pinfold.ZnodePath;
import io.pinfold.server.tree.NodeKind;
import io.pinfold.server.tree.Txn;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * All znodes and sessions at one zxid, in plain maps. A state shares unchanged znodes with the previous one, and is
 * immutable once complete. Confined to the simulation thread.
 */
final class State {
    private static final Comparator<ModelNode> BY_AGE =
            Comparator.<ModelNode>comparingLong(node -> node.czxid).thenComparingInt(node -> node.ordinal);

    static final String CONFIG = "/zookeeper/config";
    private static final String INVARIANT = "committed transactions fit the state";

    /** A change of one znode, in the order within the transaction. */
    record Change(WatchEvent.Type type, String path) {}

    final long zxid;
    final CopyOnWriteTreeMap<String, ModelNode> nodes;
    final CopyOnWriteTreeMap<Long, Integer> sessions;
    final List<Change> changes = new ArrayList<>();
    /** The sessions that are over, but still own znodes. */
    private Set<Long> ending;

    /** The time stamp of its transaction. */
    long timeMillis;

    private State(
            long zxid,
            CopyOnWriteTreeMap<String, ModelNode> nodes,
            CopyOnWriteTreeMap<Long, Integer> sessions,
            Set<Long> ending) {
        this.ending = ending;
        this.zxid = zxid;
        this.nodes = nodes;
        this.sessions = sessions;
    }

    /** The state of a new cluster. */
    static State initial() {
        State state = new State(0, new CopyOnWriteTreeMap<>(), new CopyOnWriteTreeMap<>(), Set.of());
        for (String path : List.of("/", "/zookeeper", "/zookeeper/config", "/zookeeper/quota")) {
            ModelNode node = new ModelNode();
            node.data = new byte[0];
            state.nodes.put(path, node);
            if (path.length() > 1) {
                state.required(ZnodePath.parent(path)).children.add(ZnodePath.name(path));
            }
        }
        state.required(CONFIG).acl = Acl.READ_ONLY;
        state.required(CONFIG).aversion = -1;
        return state;
    }

    /** {@return the next state, which can still be changed} */
    State next(long nextZxid) {
        return new State(nextZxid, nodes.copy(), sessions.copy(), ending);
    }

    @Nullable
    ModelNode node(String path) {
        return nodes.get(path.isEmpty() ? "/" : path);
    }

    ModelNode required(String path) {
        ModelNode node = node(path);
        if (node == null) {
            throw new Violation(
                    INVARIANT, "zxid 0x" + Long.toHexString(zxid) + " needs " + path + ", which does not exist");
        }
        return node;
    }

    /** {@return the number of descendants of a znode} */
    int descendants(String path) {
        String below = path.length() == 1 ? path : path + '/';
        AtomicInteger count = new AtomicInteger();
        nodes.forEach((other, node) -> {
            if (other.length() > 1 && other.startsWith(below)) {
                count.incrementAndGet();
            }
        });
        return count.get();
    }

    /** {@return a session's ephemeral znodes, the oldest first} */
    List<String> ephemerals(long session) {
        List<Map.Entry<String, ModelNode>> owned = new ArrayList<>();
        nodes.forEach((path, node) -> {
            if (node.owner == session) {
                owned.add(Map.entry(path, node));
            }
        });
        owned.sort(Map.Entry.comparingByValue(BY_AGE));
        return owned.stream().map(Map.Entry::getKey).toList();
    }

    /** {@return the names of a znode's children, the oldest first} */
    List<String> childrenByAge(String path) {
        return required(path).children.stream()
                .sorted(Comparator.comparing(name -> required(ZnodePath.child(path, name)), BY_AGE))
                .toList();
    }

    // ---- changes ----

    private ModelNode change(String path) {
        ModelNode copy = required(path).copy();
        nodes.put(path.isEmpty() ? "/" : path, copy);
        return copy;
    }

    /** {@return the result of each operation} */
    List<OpResult> apply(Txn txn) {
        timeMillis = txn.timeMillis();
        Txn.Body body = txn.body();
        List<OpResult> results = new ArrayList<>();
        if (body instanceof Txn.Multi multi) {
            for (Txn.Body op : multi.ops()) {
                results.add(applyOne(op, txn, results.size()));
            }
            if (txn.beginsEnd() && sessions.remove(txn.sessionId()) != null) {
                ending = new TreeSet<>(ending);
                ending.add(txn.sessionId());
            }
        } else if (body instanceof Txn.CreateSession create) {
            require(sessions.put(txn.sessionId(), create.timeoutMillis()) == null, "opens a session that exists");
        } else if (body instanceof Txn.CloseSession close) {
            close.ephemerals().forEach(this::delete);
            boolean isOver = ending.contains(txn.sessionId());
            require(isOver || sessions.remove(txn.sessionId()) != null, "ends a session that does not exist");
            if (isOver) {
                ending = new TreeSet<>(ending);
                ending.remove(txn.sessionId());
            }
        } else {
            results.add(applyOne(body, txn, 0));
        }
        return results;
    }

    OpResult applyOne(Txn.Body op, Txn txn, int ordinal) {
        if (op instanceof Txn.Create create) {
            return create(create, txn, ordinal);
        }
        if (op instanceof Txn.Delete delete) {
            delete(delete.path());
            return new OpResult.Deleted();
        }
        if (op instanceof Txn.SetData set) {
            ModelNode node = change(set.path());
            require(set.version() == Stat.nextVersion(node.version), "skips a version of " + set.path());
            node.data = set.data();
            node.version = set.version();
            node.mzxid = zxid;
            node.mtime = txn.timeMillis();
            changes.add(new Change(WatchEvent.Type.NODE_DATA_CHANGED, set.path()));
            return new OpResult.DataSet(node.stat());
        }
        if (op instanceof Txn.SetAcl set) {
            ModelNode node = change(set.path());
            require(set.aversion() == Stat.nextVersion(node.aversion), "skips a version of the list of " + set.path());
            node.acl = set.acl();
            node.aversion = set.aversion();
            return new OpResult.DataSet(node.stat());
        }
        require(op instanceof Txn.Check, "holds " + op + " where an operation belongs");
        return new OpResult.Checked();
    }

    private OpResult create(Txn.Create op, Txn txn, int ordinal) {
        String path = op.path();
        require(!nodes.containsKey(path), "creates " + path + ", which exists");
        ModelNode parent = change(ZnodePath.parent(path));
        require(parent.owner == 0, "creates " + path + " under an ephemeral znode");
        boolean ephemeral = op.kind() == NodeKind.EPHEMERAL;
        require(
                !ephemeral || sessions.containsKey(txn.sessionId()),
                "creates " + path + " for a session that does not exist");
        parent.children = new TreeSet<>(parent.children);
        parent.children.add(ZnodePath.name(path));
        parent.created++;
        parent.pzxid = zxid;
        ModelNode node = new ModelNode();
        node.data = op.data();
        node.acl = op.acl();
        node.czxid = zxid;
        node.ordinal = ordinal;
        node.mzxid = zxid;
        node.pzxid = zxid;
        node.ctime = txn.timeMillis();
        node.mtime = txn.timeMillis();
        node.owner = ephemeral ? txn.sessionId() : 0;
        node.container = op.kind() == NodeKind.CONTAINER;
        nodes.put(path, node);
        changes.add(new Change(WatchEvent.Type.NODE_CREATED, path));
        return new OpResult.Created(path, node.stat());
    }

    private void delete(String path) {
        require(required(path).children.isEmpty(), "deletes " + path + ", which has children");
        ModelNode parent = change(ZnodePath.parent(path));
        parent.children = new TreeSet<>(parent.children);
        parent.children.remove(ZnodePath.name(path));
        parent.pzxid = zxid;
        nodes.remove(path);
        changes.add(new Change(WatchEvent.Type.NODE_DELETED, path));
    }

    private void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new Violation(INVARIANT, "zxid 0x" + Long.toHexString(zxid) + ' ' + otherwise);
        }
    }
}

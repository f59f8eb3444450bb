package io.pinfold.server.tree;

import io.pinfold.Acl;
import io.pinfold.OpResult;
import io.pinfold.ZnodePath;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The committed state of a member: all znodes and sessions at one zxid. Only {@link #apply} changes it, and the result depends
 * only on the state and the transaction. So equal logs give equal trees.
 *
 * <p>{@link ZnodesByPath} finds a znode by its full path; the siblings form a linked list. {@link TxnPreparer} has checked each change
 * before it was logged. If a transaction does not fit the tree, the state is broken, and the member stops.
 *
 * <p>Confined to the node loop.
 */
public final class DataTree {
    public static final String SYSTEM = "/zookeeper";
    public static final String SYSTEM_QUOTA = "/zookeeper/quota";
    public static final String SYSTEM_CONFIG = "/zookeeper/config";

    private ZnodesByPath nodes = new ZnodesByPath();
    private SessionTable sessions = new SessionTable();
    /** The znodes that the server may delete by itself, by path. */
    private TreeMap<String, Znode> removable = new TreeMap<>();

    private Quotas quotas = new Quotas();
    private AclTable acls = new AclTable();

    private Znode root;
    private long lastZxid;
    private int ttlCount;
    private long dataSize;
    /** The part of the {@linkplain #dataSize() logical size} that is neither the znodes' data nor their access control lists. */
    private long overhead;
    /** The last membership that was committed, as its entry in the log has it; empty before the first. */
    private byte[] membership = new byte[0];

    private @Nullable SnapshotCapture capture;
    /** Wraps around after 65,536 captures, which is harmless because each complete one marks all znodes and sessions. */
    private short captureGeneration;

    /** Makes the tree that every cluster starts with: the root and the server's own znodes. */
    public DataTree() {
        this(systemNode(ZnodePath.ROOT, Acl.OPEN, 0));
        Znode system = systemNode(SYSTEM, Acl.OPEN, 0);
        insert(SYSTEM, system, root);
        insert(SYSTEM_QUOTA, systemNode(SYSTEM_QUOTA, Acl.OPEN, 0), system);
        Znode config = systemNode(SYSTEM_CONFIG, Acl.READ_ONLY, 1);
        config.aversion = -1;
        insert(SYSTEM_CONFIG, config, system);
    }

    /** Creates a tree that has only a root, for a restore that adds all other znodes. */
    DataTree(Znode root) {
        this.root = root;
        root.acl = acls.acquire(root.acl);
        nodes.add(ZnodePath.ROOT, root);
        dataSize = ZnodePath.ROOT.length() + root.dataLength();
        overhead = DataSize.of(ZnodePath.ROOT, root) - root.dataLength();
    }

    private static Znode systemNode(String path, List<Acl> acl, int ordinal) {
        return new Znode(path, new byte[0], acl, NodeKind.PERSISTENT, 0, 0, ordinal);
    }

    /** {@return the znode with this path, or {@code null}; the empty path is another name of the root} */
    public @Nullable Znode get(String path) {
        return path.isEmpty() ? root : nodes.get(path);
    }

    /** {@return the zxid of the last applied transaction} */
    public long lastZxid() {
        return lastZxid;
    }

    public SessionTable sessions() {
        return sessions;
    }

    /** {@return the number of znodes, the root and the server's own included} */
    public int nodeCount() {
        return nodes.size();
    }

    /** {@return the number of bytes that paths (one per character) and data take} */
    public long approximateDataSize() {
        return dataSize;
    }

    /** {@return the logical size of all znodes in bytes, which estimates their heap} */
    public long dataSize() {
        return overhead + acls.bytes() + root.subtreeBytes();
    }

    /** {@return the number of znodes below this one at any depth; 0 if it does not exist} */
    public int countDescendants(String path) {
        Znode top = get(path);
        int itself = path.isEmpty() ? 1 : 0; // the empty path is above the root
        return top == null ? 0 : top.descendants() + itself;
    }

    /** {@return the number of containers and znodes with a time to live} */
    public int removableCount() {
        return removable.size();
    }

    /** {@return the number of znodes with a time to live} */
    public int ttlCount() {
        return ttlCount;
    }

    /** {@return the first znode behind this path that the server may delete by itself, or {@code null}} */
    public @Nullable Znode nextRemovable(String path) {
        Map.Entry<String, Znode> next = removable.higherEntry(path);
        return next == null ? null : next.getValue();
    }

    /** {@return the paths of a session's ephemeral znodes that start with a prefix, the oldest first} */
    public List<String> ephemerals(long sessionId, String prefix) {
        return sessions.ephemerals(sessionId).stream()
                .filter(path -> path.startsWith(prefix))
                .toList();
    }

    /**
     * Applies a committed transaction.
     *
     * @return one result per operation; none for changes of sessions
     */
    public List<OpResult> apply(Txn txn, TreeListener listener) {
        if (txn.zxid() <= lastZxid) {
            throw broken(txn, "comes behind zxid 0x" + Long.toHexString(lastZxid));
        }
        if (capture != null && (txn.beginsEnd() || txn.closesSession())) {
            capture.takeSession(txn.sessionId());
        }
        Txn.Body body = txn.body();
        List<OpResult> results;
        if (body instanceof Txn.Multi multi) {
            results = new ArrayList<>(multi.ops().size());
            for (Txn.Body op : multi.ops()) {
                results.add(applyOperation(op, txn, results.size(), listener));
            }
            if (txn.beginsEnd()) {
                sessions.beginEnd(txn.sessionId());
            }
        } else if (body instanceof Txn.CreateSession create) {
            if (!sessions.add(txn.sessionId(), create.timeoutMillis(), captureGeneration)) {
                throw broken(txn, "begins a session that exists");
            }
            results = List.of();
        } else if (body instanceof Txn.CloseSession close) {
            for (String path : close.ephemerals()) {
                delete(path, txn, listener);
            }
            sessions.remove(txn.sessionId());
            results = List.of();
        } else {
            results = List.of(applyOperation(body, txn, 0, listener));
        }
        lastZxid = txn.zxid();
        return results;
    }

    /** Moves on to the zxid of an entry that changes nothing. */
    public void skip(long zxid) {
        if (zxid <= lastZxid) {
            throw new IllegalStateException("The entry with zxid 0x" + Long.toHexString(zxid) + " comes behind zxid 0x"
                    + Long.toHexString(lastZxid));
        }
        lastZxid = zxid;
    }

    /**
     * Applies a change of the members.
     *
     * @param entry the payload of the entry, kept for snapshots
     * @param text what clients see as data of {@code /zookeeper/config}; {@code null} leaves it as it is
     */
    public void configure(long zxid, byte[] entry, byte @Nullable [] text, TreeListener listener) {
        skip(zxid);
        membership = entry;
        Znode node = get(SYSTEM_CONFIG);
        if (text != null && node != null) {
            keep(node, text);
            node.version = -1; // as in Apache ZooKeeper
            node.mzxid = zxid;
            listener.dataChanged(SYSTEM_CONFIG, node);
        }
    }

    /** {@return what clients see of the membership; empty before the first change of it} */
    public byte @Nullable [] config() {
        Znode node = get(SYSTEM_CONFIG);
        return node == null ? null : node.data();
    }

    /** {@return the payload of the last entry that changed the membership; empty if there was none} */
    public byte[] membership() {
        return membership;
    }

    void restoreMembership(byte[] entry) {
        membership = entry;
    }

    /** Takes the content of another tree, which must not be used any more. This is how a snapshot of the leader is installed. */
    public void replaceBy(DataTree other) {
        if (capture != null) {
            capture.abort();
        }
        nodes = other.nodes;
        sessions = other.sessions;
        removable = other.removable;
        quotas = other.quotas;
        acls = other.acls;
        root = other.root;
        lastZxid = other.lastZxid;
        ttlCount = other.ttlCount;
        dataSize = other.dataSize;
        overhead = other.overhead;
        membership = other.membership;
        captureGeneration = other.captureGeneration;
    }

    /** Makes this an empty tree. A reader that still refers to a znode no longer keeps all the others in memory. */
    public void clear() {
        ZnodesByPath former = nodes;
        replaceBy(new DataTree());
        former.forEach(Znode::detach);
    }

    private OpResult applyOperation(Txn.Body op, Txn txn, int ordinal, TreeListener listener) {
        if (op instanceof Txn.SetData set) {
            return setData(set, txn, listener);
        }
        if (op instanceof Txn.Create create) {
            return create(create, txn, ordinal, listener);
        }
        if (op instanceof Txn.Delete delete) {
            delete(delete.path(), txn, listener);
            return new OpResult.Deleted();
        }
        if (op instanceof Txn.SetAcl set) {
            return setAcl(set, txn, listener);
        }
        if (op instanceof Txn.Check) {
            return new OpResult.Checked();
        }
        throw broken(txn, "holds " + op.getClass().getSimpleName() + " where an operation belongs");
    }

    private OpResult create(Txn.Create op, Txn txn, int ordinal, TreeListener listener) {
        String path = op.path();
        Znode parent = require(ZnodePath.parent(path), txn);
        long owner = op.kind() == NodeKind.EPHEMERAL ? txn.sessionId() : 0;
        if (owner != 0 && !sessions.isRecorded(owner)) {
            throw broken(txn, "creates " + path + " for a session that does not exist");
        }
        Znode node = Znode.of(
                path, op.data(), op.acl(), op.kind(), owner, op.ttlMillis(), txn.zxid(), txn.timeMillis(), ordinal);
        node.capture = captureGeneration;
        beforeChange(parent);
        if (!insert(path, node, parent)) {
            throw broken(txn, "creates " + path + ", which exists");
        }
        if (owner != 0) {
            sessions.addEphemeral(node, path);
        }
        parent.children().created = op.parentCreated();
        parent.children().pzxid = txn.zxid();
        quotas.created(path, node, this);
        listener.created(path, node, parent);
        return new OpResult.Created(path, node.stat());
    }

    private void delete(String path, Txn txn, TreeListener listener) {
        Znode node = require(path, txn);
        Znode parent = node.parent;
        if (parent == null || node.childCount() > 0) {
            throw broken(txn, "deletes " + path + ", which is the root or has children");
        }
        beforeChange(parent);
        beforeDelete(node);
        quotas.deleted(path, node, this);
        nodes.remove(path, node);
        parent.remove(node);
        if (node.kind().isRemovable()) {
            removable.remove(path);
            ttlCount -= node.kind() == NodeKind.TTL ? 1 : 0;
        }
        parent.children().pzxid = txn.zxid();
        dataSize -= path.length() + node.dataLength();
        overhead -= overheadOf(path, node, parent);
        acls.release(node.acl);
        if (node.ephemeralOwner() != 0) {
            sessions.removeEphemeral(node, path);
        }
        listener.deleted(path, node, parent);
    }

    private OpResult setData(Txn.SetData op, Txn txn, TreeListener listener) {
        Znode node = require(op.path(), txn);
        beforeChange(node);
        int lengthBefore = node.dataLength();
        node.data(op.data());
        dataSize += node.dataLength() - lengthBefore;
        overhead +=
                DataSize.ofData(node.dataLength()) - DataSize.ofData(lengthBefore) - (node.dataLength() - lengthBefore);
        quotas.count(node, 0, node.dataLength() - lengthBefore, this);
        node.version = op.version();
        node.mzxid = txn.zxid();
        node.mtime = txn.timeMillis();
        listener.dataChanged(op.path(), node);
        return new OpResult.DataSet(node.stat());
    }

    private OpResult setAcl(Txn.SetAcl op, Txn txn, TreeListener listener) {
        Znode node = require(op.path(), txn);
        beforeChange(node);
        List<Acl> before = node.acl;
        node.acl = acls.acquire(op.acl());
        acls.release(before);
        node.aversion = op.aversion();
        listener.aclChanged(op.path(), node, before);
        return new OpResult.DataSet(node.stat());
    }

    Quotas quotas() {
        return quotas;
    }

    /** {@return the use of the quota of a subtree; null if it has none with an effect} */
    public @Nullable QuotaUse quotaUse(String path) {
        return quotas.useAt(path);
    }

    /** Replaces data that the server itself maintains, without a new zxid and without an event. */
    void keep(Znode node, byte[] data) {
        beforeChange(node);
        dataSize += data.length - node.dataLength();
        node.data(data);
    }

    /** Finds the quotas among the restored znodes. */
    void restoreQuotas() {
        forEachOfQuotas((path, node) -> quotas.add(path, node, this));
    }

    /** Recounts the usage of each quota, because it was not counted before, as after an import. */
    public void recountQuotas() {
        forEachOfQuotas((path, node) -> Quotas.recount(path, node, this));
    }

    private void forEachOfQuotas(BiConsumer<String, Znode> visitor) {
        Znode top = get(SYSTEM_QUOTA);
        Znode end = top == null ? null : top.nextOutside();
        for (Znode node = top; node != null && node != end; node = node.nextInPreOrder()) {
            visitor.accept(node.path(), node);
        }
    }

    AclTable acls() {
        return acls;
    }

    /** Adds a znode as the last child of its parent. {@return whether there was no other znode with this path} */
    boolean insert(String path, Znode node, Znode parent) {
        overhead += overheadOf(path, node, parent);
        node.acl = acls.acquire(node.acl);
        parent.append(node);
        dataSize += path.length() + node.dataLength();
        if (node.kind().isRemovable()) {
            removable.put(path, node);
            ttlCount += node.kind() == NodeKind.TTL ? 1 : 0;
        }
        return nodes.add(path, node);
    }

    /** {@return the overhead that a znode adds to a parent that does not have it} */
    private static long overheadOf(String path, Znode node, Znode parent) {
        return DataSize.of(path, node) - node.dataLength() + (parent.childCount() == 0 ? DataSize.CHILD_LIST : 0);
    }

    void restoredAt(long zxid) {
        lastZxid = zxid;
    }

    /**
     * Starts a capture of the current state. Later changes do not affect it.
     *
     * @throws IllegalStateException if the last capture has neither ended nor been given up
     */
    public SnapshotCapture beginCapture() {
        if (capture != null) {
            throw new IllegalStateException("A capture of the tree is running already");
        }
        captureGeneration++;
        capture = new SnapshotCapture(this, root, captureGeneration);
        return capture;
    }

    void endCapture(SnapshotCapture ended) {
        if (capture == ended) {
            capture = null;
        }
    }

    private void beforeChange(Znode node) {
        if (capture != null) {
            capture.beforeChange(node);
        }
    }

    private void beforeDelete(Znode node) {
        if (capture != null) {
            capture.beforeDelete(node);
        }
    }

    /** Visits every znode, parents before their children and siblings in the order of their creation. */
    public void forEach(Consumer<ZnodeState> visitor) {
        for (Znode node = root; node != null; node = node.nextInPreOrder()) {
            visitor.accept(ZnodeState.of(node));
        }
    }

    private Znode require(String path, Txn txn) {
        Znode node = get(path);
        if (node == null) {
            throw broken(txn, "needs " + path + ", which does not exist");
        }
        return node;
    }

    private static IllegalStateException broken(Txn txn, String problem) {
        return new IllegalStateException("The transaction with zxid 0x" + Long.toHexString(txn.zxid())
                + " does not fit the tree: it " + problem);
    }
}

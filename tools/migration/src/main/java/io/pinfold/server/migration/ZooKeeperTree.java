package io.pinfold.server.migration;

import io.pinfold.Acl;
import io.pinfold.server.tree.DataTree;
import io.pinfold.server.tree.NodeKind;
import io.pinfold.server.tree.TreeBuilder;
import io.pinfold.server.tree.Txn;
import io.pinfold.wire.MalformedFrameException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The state of an Apache ZooKeeper server, as its files tell it. Its snapshots are taken while the state changes, so they
 * hold some of what the log tells again; changes are therefore applied so that doing one twice does no harm. Confined to one
 * owner.
 */
public final class ZooKeeperTree {
    private static final String ROOT = "";

    final TreeMap<String, ZooKeeperNode> nodes = new TreeMap<>();
    final TreeMap<Long, Integer> sessions = new TreeMap<>();
    private final HashMap<Long, TreeSet<String>> owned = new HashMap<>();
    private long lastZxid;
    private long digest;

    /** Makes a tree without any znode, as of a change. */
    ZooKeeperTree(long lastZxid) {
        this.lastZxid = lastZxid;
    }

    /** Makes what a server has that was never written to. */
    static ZooKeeperTree fresh() {
        return of(new DataTree());
    }

    long lastZxid() {
        return lastZxid;
    }

    void at(long zxid) {
        lastZxid = zxid;
    }

    /** {@return the digest of all znodes, as ZooKeeper counts it} */
    long digest() {
        return digest;
    }

    void add(ZooKeeperNode node) {
        ZooKeeperNode before = nodes.put(node.path, node);
        digest += node.digest() - (before == null ? 0 : before.digest());
        if (node.kind() == NodeKind.EPHEMERAL) {
            owned.computeIfAbsent(node.owner, owner -> new TreeSet<>()).add(node.path);
        }
    }

    /** Hands over the znodes, parents before their children. */
    void forEach(ZooKeeperSnapshot.NodeSink sink) throws IOException {
        for (ZooKeeperNode node : nodes.values()) {
            sink.accept(node);
        }
    }

    // ---- transactions ----

    /** Applies a change, which the snapshot may have already. */
    void apply(Txn txn) {
        apply(txn, txn.body());
        at(Math.max(lastZxid, txn.zxid()));
    }

    private void apply(Txn txn, Txn.Body op) {
        switch (op) {
            case Txn.Create create -> create(txn, create);
            case Txn.Delete delete -> delete(txn.zxid(), delete.path());
            case Txn.SetData set -> setData(txn, set);
            case Txn.SetAcl set -> setAcl(set);
            case Txn.Multi multi -> multi.ops().forEach(each -> apply(txn, each));
            case Txn.CreateSession create -> sessions.put(txn.sessionId(), create.timeoutMillis());
            case Txn.CloseSession close -> closeSession(txn, close.ephemerals());
            case Txn.Check _ -> {}
        }
    }

    /** A znode comes into being, or was there already. */
    private void create(Txn txn, Txn.Create op) {
        ZooKeeperNode parent = nodes.get(parent(op.path()));
        if (parent == null) {
            return;
        }
        ZooKeeperNode node = nodes.get(op.path());
        if (node == null) {
            node = new ZooKeeperNode(op.path(), op.data(), op.acl());
            node.czxid = txn.zxid();
            node.mzxid = txn.zxid();
            node.pzxid = txn.zxid();
            node.ctime = txn.timeMillis();
            node.mtime = txn.timeMillis();
            node.owner = ZooKeeperNode.owner(op.kind(), txn.sessionId(), op.ttlMillis());
            add(node);
        } else {
            node.acl = op.acl();
        }
        int counted = op.parentCreated() == -1 ? parent.cversion + 1 : (int) op.parentCreated();
        if (counted > parent.cversion) {
            digest -= parent.digest();
            parent.cversion = counted;
            parent.pzxid = Math.max(parent.pzxid, txn.zxid());
            digest += parent.digest();
        }
    }

    private void delete(long zxid, String path) {
        ZooKeeperNode node = nodes.remove(path);
        if (node != null) {
            digest -= node.digest();
            owned.getOrDefault(node.owner, new TreeSet<>()).remove(path);
        }
        ZooKeeperNode parent = nodes.get(parent(path));
        if (parent != null && parent.pzxid < zxid) {
            digest -= parent.digest();
            parent.pzxid = zxid;
            digest += parent.digest();
        }
    }

    private void setData(Txn txn, Txn.SetData op) {
        ZooKeeperNode node = find(op.path());
        if (node != null) {
            digest -= node.digest();
            node.data = op.data();
            node.version = op.version();
            node.mzxid = txn.zxid();
            node.mtime = txn.timeMillis();
            digest += node.digest();
        }
    }

    private void setAcl(Txn.SetAcl op) {
        ZooKeeperNode node = find(op.path());
        if (node != null) {
            digest -= node.digest();
            node.acl = op.acl();
            node.aversion = op.aversion();
            digest += node.digest();
        }
    }

    /** {@return the znode that a transaction names; snapshots name the root differently} */
    private @Nullable ZooKeeperNode find(String path) {
        return nodes.get(path.equals("/") ? ROOT : path);
    }

    /**
     * A session ends, and with it every znode that it owns, whether the record names it or not. The snapshot may lack some that it
     * names; their deletion changed the parents nevertheless.
     */
    private void closeSession(Txn txn, List<String> named) {
        sessions.remove(txn.sessionId());
        named.forEach(path -> delete(txn.zxid(), path));
        List<String> paths = new ArrayList<>(owned.getOrDefault(txn.sessionId(), new TreeSet<>()));
        paths.forEach(path -> delete(txn.zxid(), path));
        owned.remove(txn.sessionId());
    }

    /** Ends what sessions left behind that are not there any more. */
    void purge() {
        List<String> orphans = new ArrayList<>();
        owned.forEach((session, paths) -> {
            if (!sessions.containsKey(session)) {
                orphans.addAll(paths);
            }
        });
        orphans.sort(null);
        orphans.forEach(path -> delete(lastZxid, path));
    }

    /** {@return sentences for an operator about znodes that ZooKeeper itself could not serve} */
    List<String> importWarnings() {
        List<String> warnings = new ArrayList<>();
        List<String> closed = nodes.values().stream()
                .filter(node -> node.acl == ZooKeeperNode.UNKNOWN_ACL)
                .map(node -> node.path)
                .toList();
        if (!closed.isEmpty()) {
            warnings.add("Znodes whose access control list is missing in ZooKeeper's files: " + closed.size()
                    + ", for example " + closed.get(0) + ". Only the super user can access them");
        }
        List<String> limited = nodes.values().stream()
                .filter(ZooKeeperNode::isHardQuota)
                .map(node -> node.path.substring(DataTree.SYSTEM_QUOTA.length(), node.path.lastIndexOf('/')))
                .toList();
        if (!limited.isEmpty()) {
            warnings.add("Znodes with a hard quota: " + limited.size() + ", for example " + limited.get(0)
                    + ". Servers enforce it only with enforceQuota=true");
        }
        return warnings;
    }

    /** {@return sentences for an operator about znodes that a server with default settings takes for leftovers of a session} */
    List<String> exportWarnings() {
        long count = nodes.values().stream()
                .filter(node -> node.kind() == NodeKind.TTL)
                .count();
        return count == 0
                ? List.of()
                : List.of("Znodes with a time to live: " + count
                        + ". ZooKeeper deletes them unless each server is started with"
                        + " -Dzookeeper.extendedTypesEnabled=true");
    }

    private static String parent(String path) {
        return path.substring(0, Math.max(path.lastIndexOf('/'), 0));
    }

    // ---- ours ----

    /**
     * {@return the same as a tree of ours}
     *
     * @param membership who belongs to the new cluster, as the payload of an entry in the log; empty if that is not settled
     */
    DataTree toDataTree(byte[] membership) throws MalformedFrameException {
        TreeBuilder builder = new TreeBuilder();
        if (membership.length > 0) {
            builder.membership(membership);
        }
        for (var session : sessions.entrySet()) {
            builder.session(session.getKey(), session.getValue());
        }
        List<ZooKeeperNode> byBirth = new ArrayList<>(nodes.values());
        ZooKeeperNode theirConfig = nodes.get(DataTree.SYSTEM_CONFIG);
        byBirth.remove(theirConfig);
        for (String own : List.of(DataTree.SYSTEM, DataTree.SYSTEM_QUOTA)) {
            if (!nodes.containsKey(own)) {
                byBirth.add(new ZooKeeperNode(own, new byte[0], Acl.OPEN));
            }
        }
        ZooKeeperNode config = new ZooKeeperNode(DataTree.SYSTEM_CONFIG, new byte[0], Acl.READ_ONLY);
        config.aversion = -1;
        if (theirConfig != null) {
            config.acl = theirConfig.acl; // who may change the members
            config.aversion = theirConfig.aversion;
        }
        byBirth.add(config);
        byBirth.sort(Comparator.comparingLong(node -> node.czxid)); // stable, so by name within one transaction
        for (ZooKeeperNode node : byBirth) {
            builder.node(node.toState());
        }
        DataTree tree = builder.build(lastZxid);
        tree.recountQuotas(); // as ZooKeeper does at each start
        return tree;
    }

    static ZooKeeperTree of(DataTree tree) {
        ZooKeeperTree foreign = new ZooKeeperTree(tree.lastZxid());
        tree.forEach(state -> foreign.add(ZooKeeperNode.of(state)));
        tree.sessions().forEach(foreign.sessions::put);
        return foreign;
    }
}

package io.pinfold.server.migration;

import io.pinfold.ZnodePath;
import io.pinfold.server.tree.DataTree;
import io.pinfold.server.tree.Txn;
import io.pinfold.server.tree.Znode;
import io.pinfold.server.tree.ZnodeState;
import java.util.Set;
import java.util.TreeSet;

/** The digest that Apache ZooKeeper has for a tree of ours: the sum over its znodes. Stateless. */
public final class TreeDigest {
    private TreeDigest() {}

    /** {@return the digest of a whole tree} */
    public static long of(DataTree tree) {
        long[] sum = new long[1];
        tree.forEach(state -> sum[0] += ZooKeeperNode.of(state).digest());
        return sum[0];
    }

    /** {@return what the znodes with these paths add to it} */
    public static long of(DataTree tree, Set<String> paths) {
        long sum = 0;
        for (String path : paths) {
            Znode node = tree.get(path);
            if (node != null) {
                sum += ZooKeeperNode.of(ZnodeState.of(node)).digest();
            }
        }
        return sum;
    }

    /** {@return the paths of the znodes that a transaction changes: a parent has the number of its children} */
    public static Set<String> changed(Txn.Body body) {
        Set<String> paths = new TreeSet<>();
        addChanged(body, paths);
        return paths;
    }

    private static void addChanged(Txn.Body body, Set<String> paths) {
        switch (body) {
            case Txn.Create create -> addWithParent(create.path(), paths);
            case Txn.Delete delete -> addWithParent(delete.path(), paths);
            case Txn.SetData set -> paths.add(set.path());
            case Txn.SetAcl set -> paths.add(set.path());
            case Txn.Multi multi -> multi.ops().forEach(op -> addChanged(op, paths));
            case Txn.CloseSession close -> close.ephemerals().forEach(path -> addWithParent(path, paths));
            case Txn.Check _, Txn.CreateSession _ -> {}
        }
    }

    private static void addWithParent(String path, Set<String> paths) {
        paths.add(path);
        paths.add(ZnodePath.parent(path));
    }
}

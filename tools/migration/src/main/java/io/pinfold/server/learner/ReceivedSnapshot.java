package io.pinfold.server.learner;

import io.pinfold.server.migration.TreeDigest;
import io.pinfold.server.tree.DataTree;

/**
 * The data of the leader as of one change. Immutable, except for the tree, which belongs to whoever has this.
 *
 * @param tree a tree of ours
 * @param digest of that tree, as ZooKeeper counts it
 */
record ReceivedSnapshot(DataTree tree, long digest) {
    static ReceivedSnapshot of(DataTree tree) {
        return new ReceivedSnapshot(tree, TreeDigest.of(tree));
    }
}

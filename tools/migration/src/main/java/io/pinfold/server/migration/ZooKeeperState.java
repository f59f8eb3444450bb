package io.pinfold.server.migration;

import io.pinfold.evidence.Verdict;
import io.pinfold.server.tree.DataTree;
import io.pinfold.wire.MalformedFrameException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * What the files of an Apache ZooKeeper server say. Immutable.
 *
 * @param tree znodes and sessions
 * @param digests how many digests in the files were compared with the tree
 * @param warnings sentences for an operator about what may be incomplete
 * @param completeness whether the files have all changes of the server
 * @param laterChanges how often clients changed something after the change up to which the files were read
 */
public record ZooKeeperState(
        ZooKeeperTree tree, long digests, List<String> warnings, Verdict completeness, long laterChanges) {

    /** {@return the last zxid} */
    public long zxid() {
        return tree.lastZxid();
    }

    /**
     * Compares everything, also what the digest leaves out: access control lists and sessions.
     *
     * @param other a tree of ours, as of the same change
     * @return what differs first, as text for an operator; empty if nothing does
     */
    public String difference(DataTree other) {
        TreeComparison comparison = new TreeComparison(tree);
        comparison.step(other, Integer.MAX_VALUE);
        return comparison.difference();
    }

    /** {@return the members of the ensemble, as clients read them; empty if the files do not tell} */
    public String members() {
        ZooKeeperNode config = tree.nodes.get("/zookeeper/config");
        return config == null || config.data == null ? "" : new String(config.data, StandardCharsets.UTF_8);
    }

    /** {@return how many znodes there are, the root and the server's own among them} */
    public int znodes() {
        return tree.nodes.size();
    }

    /** {@return how many sessions there are} */
    public int sessions() {
        return tree.sessions.size();
    }

    /**
     * {@return the same as a tree of ours}
     *
     * @param membership who belongs to the new cluster, as the payload of an entry in the log; empty if that is not settled
     * @throws MalformedFrameException if a znode lacks its parent
     */
    public DataTree toDataTree(byte[] membership) throws MalformedFrameException {
        return tree.toDataTree(membership);
    }
}

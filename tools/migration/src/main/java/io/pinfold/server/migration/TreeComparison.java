package io.pinfold.server.migration;

import io.pinfold.server.tree.DataTree;
import io.pinfold.server.tree.Znode;
import io.pinfold.server.tree.ZnodeState;
import java.util.Arrays;
import java.util.Iterator;

/**
 * Compares a tree with a copy of the leader's data as of the same change, a few znodes at a time, also what digests leave out: access
 * control lists, quotas and sessions. Confined to one owner.
 */
public final class TreeComparison {
    private final ZooKeeperTree expected;
    private final Iterator<ZooKeeperNode> next;
    private String difference = "";

    /** Begins. Neither side may change until the end. */
    public TreeComparison(ZooKeeperCopy expected) {
        this(expected.tree());
    }

    TreeComparison(ZooKeeperTree expected) {
        this.expected = expected;
        this.next = this.expected.nodes.values().iterator();
    }

    /** Compares so many znodes. {@return whether there is more to compare} */
    public boolean step(DataTree tree, int znodes) {
        for (int i = 0; i < znodes && next.hasNext() && difference.isEmpty(); i++) {
            difference = difference(next.next(), tree);
        }
        if (next.hasNext() && difference.isEmpty()) {
            return true;
        }
        if (difference.isEmpty()) {
            difference = remainder(tree);
        }
        return false;
    }

    /** {@return what differs first, as text for an operator; empty if nothing does} */
    public String difference() {
        return difference;
    }

    private static String difference(ZooKeeperNode theirs, DataTree tree) {
        Znode node = tree.get(theirs.path);
        String name = theirs.path.isEmpty() ? "/" : theirs.path;
        if (node == null) {
            return name + " exists in one copy only";
        }
        ZooKeeperNode ours = ZooKeeperNode.of(ZnodeState.of(node));
        if (!ours.acl.equals(theirs.acl)) {
            return name + " has a different access control list";
        }
        boolean isSame = theirs.isQuota() ? Arrays.equals(ours.data, theirs.data) : ours.digest() == theirs.digest();
        return isSame ? "" : name + " has different data or metadata";
    }

    private String remainder(DataTree tree) {
        boolean isSessionsEqual = tree.sessions().size() == expected.sessions.size()
                && expected.sessions.entrySet().stream()
                        .allMatch(each -> each.getValue().equals(tree.sessions().timeoutMillis(each.getKey())));
        if (!isSessionsEqual) {
            return "the sessions differ";
        }
        if (tree.nodeCount() == expected.nodes.size()) {
            return "";
        }
        String[] extra = {""};
        tree.forEach(state -> {
            String path = state.path().equals("/") ? "" : state.path();
            if (extra[0].isEmpty() && !path.startsWith("/zookeeper") && !expected.nodes.containsKey(path)) {
                extra[0] = path + " exists in one copy only";
            }
        });
        return extra[0];
    }
}

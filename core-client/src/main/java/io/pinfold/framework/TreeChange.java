package io.pinfold.framework;

import java.util.List;

/**
 * The difference between two successive snapshots of a {@link WatchedTree}. All changes of one transaction are in one
 * difference. Immutable.
 *
 * @param before the snapshot before
 * @param after the snapshot now
 * @param changes the change of each znode that differs, in the order of their paths
 */
public record TreeChange(TreeSnapshot before, TreeSnapshot after, List<NodeChange> changes) {
    /**
     * Copies the list.
     *
     * @param before the snapshot before
     * @param after the snapshot now
     * @param changes the change of each znode that differs
     */
    public TreeChange {
        changes = changes instanceof AddedNodes ? changes : List.copyOf(changes); // a copy would fill it
    }
}

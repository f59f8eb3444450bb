package io.pinfold.framework;

import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;

/**
 * All znodes of a snapshot as additions, for the first call of a listener. The list is filled when it is first read,
 * because many listeners only look at the snapshot, and a tree may have a listener for each of its znodes. Immutable.
 */
final class AddedNodes extends AbstractList<NodeChange> implements RandomAccess {
    private final TreeSnapshot snapshot;
    private volatile @Nullable List<NodeChange> filled;

    AddedNodes(TreeSnapshot snapshot) {
        this.snapshot = snapshot;
    }

    @Override
    public NodeChange get(int index) {
        List<NodeChange> all = filled;
        if (all == null) {
            all = snapshot.nodes().stream()
                    .<NodeChange>map(NodeChange.Added::new)
                    .toList();
            filled = all;
        }
        return all.get(index);
    }

    @Override
    public int size() {
        return snapshot.size();
    }
}

package io.pinfold.console.monitor;

import io.pinfold.ZnodePath;
import io.pinfold.console.diagnosis.RecipeLayout;
import io.pinfold.console.diagnosis.RecipeLayout.Marker;
import io.pinfold.server.engine.EngineView;
import io.pinfold.server.tree.QuotaUse;
import io.pinfold.server.tree.Znode;
import java.util.BitSet;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Finds the quotas of a tree, and the znodes that may be recipes. A step reports at most one of them, and one job. */
public final class TreeWalk implements Scan {
    /** Receives what is found, on the node loop. */
    public interface Visitor {
        /** The children of a znode look like those of a recipe; a {@link RecipeScan} decides whether it is one. */
        void candidate(EngineView view, String path);

        /** {@return whether jobs are candidates too} To find them, the walk looks at the data of every small znode. */
        default boolean wantsJobs() {
            return false;
        }

        /** A subtree has a quota. */
        default void quota(EngineView view, String path, QuotaUse use) {}

        /** A subtree below a znode is skipped, because its path exceeds {@link TreeCursor#MAX_PATH_BYTES}. */
        void tooLong(String parent);
    }

    static final String QUOTAS = "/zookeeper/quota";
    static final String QUOTA_LIMITS = "zookeeper_limits";

    /** This many znodes take about as long as reading the clock a few times. */
    private static final int ZNODES_PER_STEP = 32;

    private final Visitor visitor;
    /** By depth, whether the parent of the znodes there was reported. */
    private final BitSet isReported = new BitSet();

    private @Nullable TreeCursor cursor;

    /** Prepares a walk through the whole tree. */
    public TreeWalk(Visitor visitor) {
        this.visitor = visitor;
    }

    @Override
    public boolean step(EngineView view) {
        if (cursor == null) {
            cursor = new TreeCursor(view.znode(ZnodePath.ROOT));
        }
        for (int i = 0; i < ZNODES_PER_STEP; i++) {
            Znode node = cursor.next();
            if (node == null) {
                return false;
            }
            Znode parent = Objects.requireNonNull(node.parent());
            int depth = cursor.depth();
            boolean isFound = report(view, parent, node, depth);
            if (visitor.wantsJobs() && JobState.mayBeJob(node)) {
                visitor.candidate(view, node.path());
                isFound = true;
            }
            if (node.childCount() > 0) {
                isReported.clear(depth + 1);
                if (!cursor.enter()) {
                    visitor.tooLong(parent.path());
                    return true;
                }
            }
            if (isFound) {
                return true;
            }
        }
        return true;
    }

    private boolean report(EngineView view, Znode parent, Znode node, int depth) {
        if (node.nameLength() == QUOTA_LIMITS.length() && node.name().equals(QUOTA_LIMITS)) {
            String path = parent.path();
            QuotaUse use = path.startsWith(QUOTAS + "/") ? view.quota(path.substring(QUOTAS.length())) : null;
            if (use != null) {
                visitor.quota(view, path.substring(QUOTAS.length()), use);
            }
            return true;
        }
        if (isReported.get(depth)) {
            return false;
        }
        // A persistent znode that is named like a lock node matters if it is the first, because it blocks Curator.
        boolean mayBeLockNode = node.ephemeralOwner() != 0 || node.equals(parent.childAfter(null));
        boolean isPartOfRecipe = mayBeLockNode && Marker.of(TreeCursor.nameOf(node)) != null
                || node.nameLength() <= RecipeLayout.LEASES.length() && RecipeLayout.isDirectory(node.name());
        if (isPartOfRecipe) {
            isReported.set(depth);
            visitor.candidate(view, parent.path());
        }
        return isPartOfRecipe;
    }
}

package io.pinfold.console.monitor;

import io.pinfold.ZnodePath;
import io.pinfold.console.diagnosis.RecipeKind;
import io.pinfold.server.engine.EngineView;
import io.pinfold.server.tree.QuotaUse;
import io.pinfold.server.tree.Znode;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Visits all recipes and quotas of a tree in short steps, between which the tree may change. It keeps only its way back to the root.
 * It also looks below queues and semaphores, because any directory may have children with the names of their parts. Runs on the node
 * loop.
 */
final class TreeWalk {
    /** Gets what is found. */
    interface Visitor {
        void recipe(EngineView view, Recipe recipe);

        void quota(EngineView view, String path, QuotaUse use);

        /** Something below a znode is left out, because its path has more than {@link #LONGEST_PATH} bytes. */
        void tooLong(String parent);
    }

    /** The cost of a recipe grows with the square of its depth, and clients choose that. */
    static final int LONGEST_PATH = 1_000;

    private static final String QUOTAS = "/zookeeper/quota";
    private static final Pattern BUCKET_NAME = Pattern.compile("\\d{10}");
    /** So many places of a lock take less than a millisecond. */
    private static final int MOST_PLACES = 1_000;
    /** So many znodes without children take about as long as a look at the clock. */
    private static final int LEAVES_AT_ONCE = 64;

    /** What a znode is to a queue. */
    private enum Part {
        NONE,
        QUEUE,
        ITEMS,
        BUCKET,
        DEAD,
        DEAD_ITEMS,
        DEAD_BUCKET;

        Part child(String name) {
            return switch (this) {
                case QUEUE -> name.equals("items") ? ITEMS : name.equals("dead") ? DEAD : NONE;
                case ITEMS -> BUCKET_NAME.matcher(name).matches() ? BUCKET : NONE;
                case DEAD -> name.equals("items") ? DEAD_ITEMS : NONE;
                case DEAD_ITEMS -> BUCKET_NAME.matcher(name).matches() ? DEAD_BUCKET : NONE;
                default -> NONE;
            };
        }
    }

    /** A znode whose children are being visited. */
    private static final class Level {
        final Znode node;
        final int pathBytes;
        final Part part;

        @Nullable
        Znode child;

        /** Whether it was read as a lock or an election. */
        boolean isRead;

        Level(Znode node, int pathBytes, Part part) {
            this.node = node;
            this.pathBytes = pathBytes;
            this.part = part;
        }
    }

    private final Visitor visitor;
    private final Deque<Level> levels = new ArrayDeque<>();
    /** What was counted so far for each level that is a queue, the deepest first. */
    private final Deque<QueueCounts> queues = new ArrayDeque<>();

    private boolean hasBegun;

    TreeWalk(Visitor visitor) {
        this.visitor = visitor;
    }

    /**
     * Goes on by at most about a thousand znodes.
     *
     * @param nowMillis the time by the clock of the leader
     * @return whether there is more to visit
     */
    boolean step(EngineView view, long nowMillis) {
        if (!hasBegun) {
            hasBegun = true;
            levels.push(new Level(Objects.requireNonNull(view.znode(ZnodePath.ROOT)), 0, Part.NONE));
        } else if (!levels.isEmpty()) {
            visitChildren(view, levels.element(), nowMillis);
        }
        return !levels.isEmpty();
    }

    private void visitChildren(EngineView view, Level level, long nowMillis) {
        for (int i = 0; i < LEAVES_AT_ONCE; i++) {
            Znode child = level.node.childAfter(level.child);
            level.child = child;
            if (child == null) {
                levels.pop();
                if (level.part == Part.QUEUE) {
                    visitor.recipe(view, Recipe.of(level.node, queues.pop()));
                }
                return;
            }
            boolean hasUsualName = child.nameLength() <= LONGEST_PATH;
            if (level.part == Part.BUCKET && hasUsualName) {
                queues.push(queues.pop().withItem(child, nowMillis));
            }
            if (child.childCount() > 0) {
                enter(view, level, child, nowMillis);
                return;
            }
            if (!level.isRead && child.ephemeralOwner() != 0 && hasUsualName && RecipeKind.isAnyPlace(child.name())) {
                level.isRead = true;
                read(view, level.node.path(), nowMillis);
                return;
            }
        }
    }

    private void enter(EngineView view, Level parent, Znode node, long nowMillis) {
        int pathBytes = parent.pathBytes + 1 + node.nameLength();
        if (pathBytes > LONGEST_PATH) {
            visitor.tooLong(parent.node.path());
            return;
        }
        Part part = parent.part == Part.NONE ? Part.NONE : parent.part.child(node.name());
        boolean isRead = false;
        if (part == Part.DEAD_BUCKET) {
            queues.push(queues.pop().withDead(node.childCount()));
        } else if (part == Part.NONE && node.childCount() > 1) { // a queue, a semaphore and a quota have two at least
            String path = node.path();
            if (view.znode(path + "/items") != null && view.znode(path + "/claims") != null) {
                part = Part.QUEUE;
                queues.push(QueueCounts.ofClaims(view, path));
            } else if (view.znode(path + "/leases") != null && view.znode(path + "/locks") != null) {
                isRead = true;
                read(view, path, nowMillis);
            }
            QuotaUse use = path.startsWith(QUOTAS + "/") ? view.quota(path.substring(QUOTAS.length())) : null;
            if (use != null) {
                visitor.quota(view, path.substring(QUOTAS.length()), use);
            }
        }
        Level level = new Level(node, pathBytes, part);
        level.isRead = isRead || part == Part.QUEUE;
        levels.push(level);
    }

    private void read(EngineView view, String path, long nowMillis) {
        Recipe recipe = new RecipeReader(view, MOST_PLACES).read(path, null, nowMillis);
        if (recipe != null) {
            visitor.recipe(view, recipe);
        }
    }
}

package io.pinfold.console;

import io.pinfold.ZnodePath;
import io.pinfold.console.diagnosis.RecipeLayout;
import io.pinfold.console.diagnosis.RecipeLayout.Marker;
import io.pinfold.console.monitor.Recipe;
import io.pinfold.console.monitor.RecipeScan;
import io.pinfold.console.monitor.Scan;
import io.pinfold.console.monitor.ServerTree;
import io.pinfold.console.monitor.Visibility;
import io.pinfold.queue.format.ItemPath;
import io.pinfold.server.engine.EngineView;
import io.pinfold.server.tree.Znode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads the first ephemeral znodes of a session that a viewer may see, and whether each one holds or waits. It reads the locks from the
 * tree, because the index may not yet know that a waiter has become the holder. Used once, by one thread at a time.
 */
final class SessionZnodes implements Scan {
    static final int MAX_ZNODES = 200;

    /** An ephemeral znode of the session. Immutable. */
    record Owned(String path, long sinceMillis, boolean isWaiting) {}

    /** An ephemeral znode, with the path of the recipe in which it may wait; that is empty if it cannot wait. */
    private record Found(String path, long token, long sinceMillis, String recipe) {}

    private final Viewer viewer;
    private final long session;
    private final List<Found> found = new ArrayList<>();
    /** Each recipe is read once, because one session can have many nodes in a long queue of waiters. */
    private final Map<String, @Nullable Recipe> recipes = new HashMap<>();

    private String scanned = "";
    private int total;
    private int visited;
    private @Nullable Znode last;
    /** Reads the recipe at {@link #scanned}; null if that is done. */
    private @Nullable RecipeScan scan;

    SessionZnodes(Viewer viewer, long session) {
        this.viewer = viewer;
        this.session = session;
    }

    @Override
    public boolean step(EngineView view) {
        if (!view.sessions().contains(session)) {
            throw new IllegalArgumentException("there is no such session, or it has ended");
        }
        if (scan != null) {
            if (!scan.step(view)) {
                recipes.put(scanned, scan.result());
                scan = null;
            }
            return true;
        }
        total = view.sessions().ephemeralCount(session);
        last = visited++ < MAX_ZNODES ? view.sessions().ephemeralAfter(session, last) : null;
        if (last != null && viewer.maySee(Visibility.of(last))) {
            Marker marker = Marker.of(last.name());
            String recipe = marker == null || marker == Marker.PERMIT
                    ? ""
                    : RecipeLayout.recipeOf(new ServerTree(view), ZnodePath.parent(last.path()));
            found.add(new Found(last.path(), last.czxid(), last.stat().ctime(), recipe));
            if (!recipe.isEmpty() && !recipes.containsKey(recipe)) {
                scanned = recipe;
                scan = new RecipeScan(view, recipe, null, System.currentTimeMillis());
            }
        }
        return last != null;
    }

    List<Owned> visible() {
        return found.stream()
                .map(node -> {
                    Recipe recipe = recipes.get(node.recipe);
                    boolean isWaiting = recipe != null && recipe.isWaiting(node.path, node.token);
                    return new Owned(node.path, node.sinceMillis, isWaiting);
                })
                .toList();
    }

    /** {@return the number of all ephemeral znodes of the session} */
    int total() {
        return total;
    }

    /**
     * {@return a digest of what the session holds and waits for} It names locks and queues, not their znodes. Otherwise, the session of
     * a busy consumer would differ at each look, and could never be ended.
     */
    String state() {
        return Subtree.digest(visible().stream()
                .map(node -> (node.isWaiting ? "waits " : "holds ") + subject(node.path) + '\n')
                .distinct());
    }

    private static String subject(String path) {
        ItemPath claim = ItemPath.parse(path);
        return claim == null ? ZnodePath.parent(path) : claim.queue();
    }
}

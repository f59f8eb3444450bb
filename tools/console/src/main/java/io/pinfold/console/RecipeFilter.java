package io.pinfold.console;

import io.pinfold.ZnodePath;
import io.pinfold.console.diagnosis.RecipeKind;
import io.pinfold.console.diagnosis.RecipeLayout;
import io.pinfold.console.monitor.ContenderInfo;
import io.pinfold.console.monitor.Recipe;
import io.pinfold.console.monitor.Scan;
import io.pinfold.console.monitor.TreeCursor;
import io.pinfold.server.engine.EngineView;
import io.pinfold.server.tree.Znode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Selects the recipes whose path, holder or waiter matches a text. The index does not keep the waiters, so the steps read them from the
 * tree. Used by one thread at a time.
 */
final class RecipeFilter implements Scan {
    private final Viewer viewer;
    private final String text;
    private final List<Recipe> matches = new ArrayList<>();
    private final Deque<Recipe> undecided = new ArrayDeque<>();
    private @Nullable TreeCursor waiters;
    private boolean hasHiddenWaiter;
    private int hidden;

    /** Takes the result of {@link Query#searchText}. */
    RecipeFilter(Viewer viewer, String text) {
        this.viewer = viewer;
        this.text = text;
    }

    /** Adds a recipe, before the first step. */
    void offer(Recipe recipe) {
        if (!viewer.maySee(recipe.visibility())) {
            hidden++;
        } else if (recipe.path().toLowerCase(Locale.ROOT).contains(text)
                || recipe.holding().stream().anyMatch(this::isMatch)) {
            matches.add(recipe);
        } else if (recipe.waiters() > 0) {
            undecided.add(recipe);
        } else if (hasHiddenHolder(recipe)) {
            hidden++;
        }
    }

    boolean hasUndecided() {
        return !undecided.isEmpty();
    }

    @Override
    public boolean step(EngineView view) {
        Recipe recipe = undecided.element();
        if (waiters == null) {
            boolean isSemaphore = recipe.kind() == RecipeKind.SEMAPHORE;
            waiters = new TreeCursor(
                    view.znode(isSemaphore ? ZnodePath.child(recipe.path(), RecipeLayout.LOCKS) : recipe.path()));
            hasHiddenWaiter = false;
        }
        Znode node = waiters.next();
        if (node == null) {
            hidden += hasHiddenWaiter || hasHiddenHolder(recipe) ? 1 : 0;
        } else if (node.ephemeralOwner() != 0 && isMatch(ContenderInfo.of(node))) {
            matches.add(recipe);
        } else {
            hasHiddenWaiter |= !viewer.mayRead(node.acl());
            return true;
        }
        undecided.remove();
        waiters = null;
        return hasUndecided();
    }

    private boolean isMatch(ContenderInfo contender) {
        return viewer.mayRead(contender.acl())
                && (contender.owner().toLowerCase(Locale.ROOT).contains(text)
                        || Json.hex(contender.sessionId()).equals(text));
    }

    private boolean hasHiddenHolder(Recipe recipe) {
        return !recipe.holding().stream().allMatch(holder -> viewer.mayRead(holder.acl()));
    }

    List<Recipe> matches() {
        return matches;
    }

    /** {@return why matches may be missing} */
    List<String> gaps() {
        return hidden == 0 ? List.of() : List.of("you may not read " + hidden + " more");
    }
}

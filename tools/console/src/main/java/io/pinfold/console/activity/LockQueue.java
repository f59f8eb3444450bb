package io.pinfold.console.activity;

import io.pinfold.ZnodePath;
import io.pinfold.console.activity.Place.Kind;
import io.pinfold.console.diagnosis.RecipeLayout;
import io.pinfold.console.monitor.ServerTree;
import io.pinfold.console.monitor.TreeCursor;
import io.pinfold.server.engine.EngineView;
import io.pinfold.server.engine.stats.RecentChanges;
import io.pinfold.server.engine.stats.RecentChanges.Change;
import io.pinfold.server.engine.stats.RecentChanges.Ephemeral;
import io.pinfold.server.tree.Znode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds out who held a lock, or led an election, after each of some transactions. It begins with the front of the queue as it is after
 * the last of them, undoes them, and applies them again. Places behind the first exclusive one that still exists can have held
 * nothing meanwhile, so the length of the queue does not matter. Not thread-safe.
 */
final class LockQueue {
    /** Which queue a place is in. Immutable. */
    record Key(String directory, Kind family) {
        static Key of(Place place) {
            return new Key(ZnodePath.parent(place.path()), place.kind().family());
        }
    }

    private static final int MOST_LOOKED_AT = 200;

    private final TreeSet<Place> places = new TreeSet<>(
            Comparator.comparingLong((Place place) -> place.owner().czxid()).thenComparing(Place::path));
    /** The path of the recipe. */
    private final String path;
    /** Whether these are the waiters of a semaphore, which look like a lock. */
    private final boolean isForPermits;

    private LockQueue(String path, boolean isForPermits) {
        this.path = path;
        this.isForPermits = isForPermits;
    }

    /** {@return a queue as it is now; null if it cannot be found out quickly who holds it. On the node loop} */
    static @Nullable LockQueue read(EngineView view, Key key, BooleanSupplier hasTime) {
        String parent = ZnodePath.parent(key.directory);
        if (key.family == Kind.PERMIT) {
            return new LockQueue(parent, false);
        }
        if (ZnodePath.name(key.directory).equals(RecipeLayout.LOCKS) && !parent.equals(ZnodePath.ROOT)) {
            // Before its first permit, nothing tells a semaphore from a lock with this name.
            return RecipeLayout.isSemaphore(new ServerTree(view), parent) ? new LockQueue(parent, true) : null;
        }
        LockQueue queue = new LockQueue(key.directory, false);
        Znode directory = view.znode(key.directory);
        if (directory == null) {
            return queue;
        }
        Znode child = directory.childAfter(null);
        for (int i = 0;
                i < MOST_LOOKED_AT && child != null && hasTime.getAsBoolean();
                i++, child = directory.childAfter(child)) {
            Place place =
                    child.ephemeralOwner() == 0 || TreeCursor.nameOf(child).isEmpty()
                            ? null
                            : Place.of(child.path(), child.acl(), Ephemeral.of(child, false));
            if (place != null && place.kind().family() == key.family) {
                queue.places.add(place);
                if (place.kind() != Kind.READ) {
                    return queue;
                }
            }
        }
        return child == null ? queue : null;
    }

    /** Undoes a change; the latest one first. */
    void undo(Change change, Place place) {
        set(place, change.type() != RecentChanges.Type.CREATED);
    }

    private void set(Place place, boolean exists) {
        if (exists) {
            places.add(place);
        } else {
            places.remove(place);
        }
    }

    /** Applies the changes of one transaction. {@return what they mean} */
    List<Action> apply(Map<Change, Place> changes) {
        Map<String, Place> before = holders();
        changes.forEach((change, place) -> set(place, change.type() == RecentChanges.Type.CREATED));
        Map<String, Place> after = holders();
        List<Action> actions = new ArrayList<>();
        changes.forEach((change, place) -> actions.add(
                change.type() == RecentChanges.Type.CREATED
                        ? entered(change, place, after.remove(place.path()) != null)
                        : left(change, place, before.containsKey(place.path()))));
        after.keySet().removeAll(before.keySet());
        for (Place next : after.values()) {
            actions.add(action(next, next.kind().got, token(next), List.copyOf(changes.keySet())));
        }
        return actions;
    }

    /** {@return the first place or the readers at the front, by path; all permits, and no waiter of a semaphore} */
    private Map<String, Place> holders() {
        Map<String, Place> holders = new LinkedHashMap<>();
        for (Place place : isForPermits ? Set.<Place>of() : places) {
            boolean isShared = place.kind() == Kind.READ || place.kind() == Kind.PERMIT;
            if (isShared || holders.isEmpty()) {
                holders.put(place.path(), place);
            }
            if (!isShared) {
                break;
            }
        }
        return holders;
    }

    private Action entered(Change change, Place place, boolean holds) {
        if (holds) {
            return action(place, place.kind().got, token(place), List.of(change));
        }
        return action(place, isForPermits ? "asks for a permit of" : place.kind().waits, "", List.of(change));
    }

    private Action left(Change change, Place place, boolean held) {
        String note = "";
        if (place.owner().isSessionOver()) {
            note = "its session ended";
        } else if (change.sessionId() != place.owner().sessionId()) {
            note = "session 0x" + Long.toHexString(change.sessionId()) + " deleted its znode";
        }
        String verb = note.isEmpty() ? place.kind().released : place.kind().lost;
        return action(place, held ? verb : "no longer waits for", note, List.of(change));
    }

    private static String token(Place place) {
        return "token " + place.owner().czxid();
    }

    private Action action(Place place, String verb, String note, List<Change> changes) {
        return new Action(
                place.owner().sessionId(), place.name(), verb, Action.Target.LOCK, path, note, changes, place);
    }
}

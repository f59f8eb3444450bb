package io.pinfold.console.monitor;

import io.pinfold.ZnodePath;
import io.pinfold.console.diagnosis.RecipeKind;
import io.pinfold.framework.PlaceNames;
import io.pinfold.server.engine.EngineView;
import io.pinfold.server.tree.Znode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads a {@link Recipe} from the tree. Confined to the node loop. */
final class RecipeReader {
    private final EngineView view;
    private final int mostChildren;
    private String persistentPlace = "";

    /**
     * Makes a reader for one recipe.
     *
     * @param mostChildren how many children of a znode are read; younger ones count as places like the last one that was read
     */
    RecipeReader(EngineView view, int mostChildren) {
        this.view = view;
        this.mostChildren = mostChildren;
    }

    /** As {@link Recipe#read}. */
    @Nullable
    Recipe read(String path, @Nullable Recipe before, long nowMillis) {
        Znode node = view.znode(path);
        if (node == null || isPartOfAnother(path)) {
            return null;
        }
        List<String> names = names(node);
        Set<RecipeKind> kinds = RecipeKind.of(names);
        if (kinds.isEmpty()) {
            return before == null || node.childCount() > 0 || node.ephemeralOwner() != 0
                    ? null
                    : recipe(node, before.kind(), before.size(), List.of(), 0, 0, 0);
        }
        RecipeKind kind = kinds.iterator().next();
        return switch (kind) {
            case QUEUE -> Recipe.of(node, QueueCounts.of(view, path, nowMillis));
            case SEMAPHORE -> semaphore(node, path);
            case READ_WRITE_LOCK -> readWriteLock(node, path, names);
            default -> {
                List<Znode> places = places(path, kind.places().get(0), names);
                yield recipe(node, kind, 1, places, Math.min(1, places.size()), 0, unread(node));
            }
        };
    }

    /** The waiters of a semaphore look like a lock, and the dead letters of a queue like a queue. */
    private boolean isPartOfAnother(String path) {
        String parent = ZnodePath.parent(path);
        return path.endsWith("/locks") && view.znode(ZnodePath.child(parent, "leases")) != null
                || path.endsWith("/dead") && view.znode(ZnodePath.child(parent, "items")) != null;
    }

    private Recipe readWriteLock(Znode node, String path, List<String> names) {
        PlaceNames read = RecipeKind.READ_WRITE_LOCK.places().get(0);
        List<Znode> places = places(path, read, names);
        places.addAll(places(path, RecipeKind.READ_WRITE_LOCK.places().get(1), names));
        places.sort(Comparator.comparingLong(Znode::czxid));
        int readers = 0;
        while (readers < places.size()
                && read.sequence(ZnodePath.name(places.get(readers).path())).isPresent()) {
            readers++;
        }
        int holders = Math.max(readers, Math.min(1, places.size()));
        int moreHolders = readers == places.size() ? unread(node) : 0;
        return recipe(node, RecipeKind.READ_WRITE_LOCK, 1, places, holders, moreHolders, unread(node) - moreHolders);
    }

    private Recipe semaphore(Znode node, String path) {
        String leases = ZnodePath.child(path, "leases");
        String locks = ZnodePath.child(path, "locks");
        List<Znode> places = places(leases, new PlaceNames("lease-"), names(view.znode(leases)));
        int holders = places.size();
        places.addAll(places(locks, new PlaceNames("lock-"), names(view.znode(locks))));
        return recipe(
                node,
                RecipeKind.SEMAPHORE,
                number(node.data()),
                places,
                holders,
                unread(view.znode(leases)),
                unread(view.znode(locks)));
    }

    private static int number(byte @Nullable [] data) {
        String text = data == null ? "" : new String(data, StandardCharsets.UTF_8);
        return text.matches("[0-9]{1,9}") ? Integer.parseInt(text) : 0;
    }

    private List<String> names(@Nullable Znode node) {
        if (node == null) {
            return List.of();
        }
        return node.oldestChildren(mostChildren).stream()
                .filter(child -> child.nameLength() <= TreeWalk.LONGEST_PATH) // copies of them could fill the heap
                .map(Znode::name)
                .toList();
    }

    private int unread(@Nullable Znode node) {
        return node == null ? 0 : Math.max(0, node.childCount() - mostChildren);
    }

    /** A place belongs to a session; a znode that only has such a name does not count. */
    private List<Znode> places(String directory, PlaceNames marker, List<String> names) {
        List<Znode> places = new ArrayList<>();
        for (String name : marker.inOrder(names)) {
            String path = ZnodePath.child(directory, name);
            Znode place = view.znode(path);
            if (place != null && place.ephemeralOwner() != 0) {
                places.add(place);
            } else if (persistentPlace.isEmpty()) {
                persistentPlace = path;
            }
        }
        return places;
    }

    private Recipe recipe(
            Znode node, RecipeKind kind, int size, List<Znode> places, int holders, int moreHolders, int moreWaiters) {
        List<ContenderInfo> holding = places.stream()
                .limit(Math.min(holders, Recipe.MOST_HOLDERS))
                .map(ContenderInfo::of)
                .toList();
        List<Znode> waiting = places.subList(holders, places.size());
        return new Recipe(
                node.path(),
                node.acl(),
                kind,
                size,
                holders + moreHolders,
                waiting.size() + moreWaiters,
                holding,
                waiting.isEmpty() ? 0 : waiting.get(0).stat().ctime(),
                waiting.isEmpty() ? 0 : waiting.get(0).czxid(),
                kind == RecipeKind.ELECTION ? null : waitingHolder(holding, waiting),
                persistentPlace,
                null);
    }

    private static @Nullable ContenderInfo waitingHolder(List<ContenderInfo> holding, List<Znode> waiting) {
        for (Znode place : waiting) {
            ContenderInfo waiter = null;
            for (ContenderInfo holder : holding) {
                if (holder.sessionId() == place.ephemeralOwner()) {
                    waiter = waiter == null ? ContenderInfo.of(place) : waiter;
                    if (holder.owner().equals(waiter.owner())) {
                        return waiter;
                    }
                }
            }
        }
        return null;
    }
}

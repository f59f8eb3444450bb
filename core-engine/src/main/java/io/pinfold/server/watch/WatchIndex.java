package io.pinfold.server.watch;

import io.pinfold.WatchEvent;
import io.pinfold.ZnodePath;
import io.pinfold.wire.Ancestors;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Who wants to hear of which znode, and what they hear. There are four kinds of watches, which do not affect each other:
 * <i>data</i> and <i>child</i> watches end with their first event, <i>persistent</i> and <i>recursive</i> ones stay until
 * they are removed. A watcher hears of one change once, however many of its watches match.
 *
 * <p>What all watches of one watcher on one path have in common is one object of 48 bytes, linked into the lists of its
 * path and of its watcher and into one table, so a path with a hundred thousand watchers costs no more per watch than a
 * hundred thousand paths with one, and taking away a watcher costs what the watcher had. Events reach the watchers of a
 * path in the order in which they came.
 *
 * <p>The limit for watches applies to their <i>weight</i>, which {@link WatchLedger} counts.
 *
 * <p>Confined to the node loop.
 *
 * @param <W> who watches: a connection. Compared by {@code equals}
 */
public final class WatchIndex<W> {
    private final HashMap<String, WatchedPath<W>> paths = new HashMap<>();
    /** How many recursive watches there are on each path that has any. */
    private final LinkedHashMap<String, Integer> recursive = new LinkedHashMap<>();

    private final HashMap<W, WatcherEntry<W>> watchers = new HashMap<>();
    /** Watchers that are gone and still have watches. */
    private final ArrayDeque<WatcherEntry<W>> gone = new ArrayDeque<>();

    private final WatchTable<W> table = new WatchTable<>();
    private final WatchCounts counts = new WatchCounts();
    private final WatchLedger<W> ledger = new WatchLedger<>(this::forget);
    private @Nullable WatchedPath<W> newestPath;
    private int count;
    private int nextNumber;
    private long change;

    /** Sets a watch of one of the kinds in {@link Watch}. */
    public void add(String path, W watcher, int kind) {
        WatchedPath<W> watched = pathOf(path);
        WatcherEntry<W> entry = entryOf(watcher);
        Watch<W> watch = table.find(watched, entry);
        if (watch == null) {
            watch = new Watch<>(watched, entry);
            watched.append(watch);
            entry.add(watch);
            table.add(watch);
            ledger.set(watched, entry);
        }
        if ((watch.kinds & kind) == 0) {
            watch.kinds |= kind;
            counts.changed(watch, watch.kinds ^ kind);
            count++;
            if (kind == Watch.RECURSIVE) {
                recursive.merge(watched.path, 1, Integer::sum);
            }
        }
    }

    /** Keeps room for a watch as if it had fired. The weight grows by its {@link #cost}. */
    public void reserve(String path, W watcher) {
        if (cost(path, watcher) > 0) {
            WatchedPath<W> watched = pathOf(path);
            WatcherEntry<W> entry = entryOf(watcher);
            ledger.charge(watched, entry);
            ledger.keep(watched, entry);
        }
    }

    /** Frees the reserved weight that has stayed unused since the previous call. Otherwise each watcher would hold its peak forever. */
    public void freeUnused() {
        ledger.freeUnused(watchers.values());
    }

    /** {@return the weight of a watcher's fired watches that was freed, and that it has not set again} */
    public long freedOf(W watcher) {
        WatcherEntry<W> entry = watchers.get(watcher);
        return entry == null ? 0 : entry.freed;
    }

    private WatcherEntry<W> entryOf(W watcher) {
        WatcherEntry<W> entry = watchers.get(watcher);
        if (entry == null) {
            entry = new WatcherEntry<>(watcher, nextNumber++);
            watchers.put(watcher, entry);
        }
        return entry;
    }

    private WatchedPath<W> pathOf(String path) {
        WatchedPath<W> watched = paths.get(path);
        if (watched == null) {
            watched = new WatchedPath<>(path, nextNumber++, newestPath);
            newestPath = watched;
            paths.put(path, watched);
        }
        return watched;
    }

    private void forget(WatchedPath<W> watched) {
        paths.remove(watched.path);
        newestPath = watched == newestPath ? watched.older : newestPath;
        watched.unlink();
    }

    /** A znode was created. */
    public void created(String path, EventSink<W> sink) {
        tellOfNode(path, WatchEvent.Type.NODE_CREATED, Watch.DATA, sink);
        tellOfChildren(path, sink);
    }

    /** A znode was deleted. */
    public void deleted(String path, EventSink<W> sink) {
        tellOfNode(path, WatchEvent.Type.NODE_DELETED, Watch.DATA | Watch.CHILD, sink);
        tellOfChildren(path, sink);
    }

    /** A znode's data was set. */
    public void dataChanged(String path, EventSink<W> sink) {
        tellOfNode(path, WatchEvent.Type.NODE_DATA_CHANGED, Watch.DATA, sink);
    }

    /** Some watchers may no longer read a znode, and hear nothing of it from now on. */
    public void hidden(String path, EventSink<W> sink) {
        tellOfNode(path, WatchEvent.Type.NODE_DATA_CHANGED, Watch.DATA, sink);
        change++;
        tell(path, path, WatchEvent.Type.NODE_CHILDREN_CHANGED, Watch.CHILD, 0, sink);
    }

    private void tellOfNode(String path, WatchEvent.Type type, int consumed, EventSink<W> sink) {
        if (table.size() == 0) {
            return;
        }
        change++;
        tell(path, path, type, consumed, Watch.PERSISTENT | Watch.RECURSIVE, sink);
        if (!recursive.isEmpty()) {
            for (String above : Ancestors.of(path, recursive.keySet())) {
                tell(above, path, type, 0, Watch.RECURSIVE, sink);
            }
        }
    }

    private void tellOfChildren(String path, EventSink<W> sink) {
        if (counts.hasChildWatches()) {
            change++;
            String parent = ZnodePath.parent(path);
            tell(parent, parent, WatchEvent.Type.NODE_CHILDREN_CHANGED, Watch.CHILD, Watch.PERSISTENT, sink);
        }
    }

    /** Tells the watchers of one path of an event, and ends those of their watches that are consumed by it. */
    private void tell(
            String watchedPath, String path, WatchEvent.Type type, int consumed, int lasting, EventSink<W> sink) {
        WatchedPath<W> watched = paths.get(watchedPath);
        Watch<W> watch = watched == null ? null : watched.first;
        while (watch != null) {
            Watch<W> next = watch.nextOfPath;
            WatcherEntry<W> entry = watch.watcher;
            if ((watch.kinds & (consumed | lasting)) != 0 && !entry.gone && sink.mayHear(entry.watcher, type)) {
                if (drop(watch, consumed)) {
                    ledger.keep(watch.path, entry);
                }
                if (entry.toldOf != change) {
                    entry.toldOf = change;
                    sink.deliver(entry.watcher, type, path);
                }
            }
            watch = next;
        }
    }

    /** Tells a watcher of nothing any more. Its watches count until {@link #sweep} removes them. */
    public void removeConnection(W watcher) {
        WatcherEntry<W> entry = watchers.remove(watcher);
        if (entry != null) {
            entry.gone = true;
            ledger.freeReserved(entry);
            gone.add(entry);
        }
    }

    /** Removes some watches of watchers that are gone. {@return how many} */
    public int sweep(int most) {
        int swept = 0;
        while (swept < most && !gone.isEmpty()) {
            WatcherEntry<W> entry = gone.element();
            if (entry.first != null) {
                release(entry.first, Watch.ALL);
                swept++;
            } else if (entry.firstPlaceholder != null) {
                ledger.remove(entry.firstPlaceholder);
                swept++;
            } else {
                gone.remove();
            }
        }
        return swept;
    }

    /** {@return whether {@link #sweep} has more to do} */
    public boolean isSweeping() {
        return !gone.isEmpty();
    }

    /**
     * Ends watches of a watcher on a path, without an event.
     *
     * @param watcherType which kinds: 1 child, 2 data, 3 any, 4 persistent, 5 recursive
     * @return whether there was one
     */
    public boolean remove(String path, W watcher, int watcherType) {
        Watch<W> watch = find(path, watcher);
        int kinds = watch == null ? 0 : watch.kinds & kinds(watcherType);
        if (watch == null || kinds == 0) {
            return false;
        }
        release(watch, kinds);
        return true;
    }

    /**
     * {@return whether a watcher has a watch on a path}
     *
     * @param watcherType which kinds, as with {@link #remove}
     */
    public boolean contains(String path, W watcher, int watcherType) {
        Watch<W> watch = find(path, watcher);
        return watch != null && (watch.kinds & kinds(watcherType)) != 0;
    }

    /** {@return whether the protocol knows this type of watcher} */
    public static boolean isWatcherType(int watcherType) {
        return kinds(watcherType) != 0;
    }

    private static int kinds(int watcherType) {
        return switch (watcherType) {
            case 1 -> Watch.CHILD;
            case 2 -> Watch.DATA;
            case 3 -> Watch.ALL;
            case 4 -> Watch.PERSISTENT;
            case 5 -> Watch.RECURSIVE;
            default -> 0;
        };
    }

    /** {@return the number of watches, each kind on each path by each watcher counted apart} */
    public int count() {
        return count;
    }

    /** {@return the weight of all watches, including what is reserved} */
    public long weight() {
        return ledger.weight();
    }

    /** {@return the part of the weight that is due to long paths, each of which counts once} */
    public long pathWeight() {
        return ledger.pathWeight();
    }

    /** {@return the weight that a watcher would have if it were the only one} */
    public long weightOf(W watcher) {
        WatcherEntry<W> entry = watchers.get(watcher);
        return entry == null ? 0 : entry.weight;
    }

    /** {@return the weight of a new watch; 0 if the watcher already has one of any kind, or a placeholder, on the path} */
    public long cost(String path, W watcher) {
        return find(path, watcher) == null ? ledger.cost(path, paths.get(path), watchers.get(watcher)) : 0;
    }

    /** {@return by how much a new watch would increase the weight, after it has used up what is reserved for its watcher} */
    public long growth(String path, W watcher) {
        WatcherEntry<W> entry = watchers.get(watcher);
        return entry == null ? cost(path, watcher) : ledger.uncovered(cost(path, watcher), entry);
    }

    /** {@return the number of paths that are watched, or kept for watches that have fired} */
    public int pathCount() {
        return paths.size();
    }

    /** {@return the number of those who watch, or whose watches have fired} */
    public int watcherCount() {
        return watchers.size();
    }

    /** {@return what operators see of the watches} */
    public WatchCounts counts() {
        return counts;
    }

    /** {@return a scan of the paths of a watcher's listed watches, the newest first} */
    public BooleanSupplier pathsOf(W watcher, Consumer<String> visitor) {
        WatcherEntry<W> entry = watchers.get(watcher);
        return new Scan<Watch<W>>(entry == null ? null : entry.first, watch -> watch.nextOfWatcher, watch -> {
            if (WatchCounts.isListed(watch.kinds)) {
                visitor.accept(watch.path.path);
            }
        });
    }

    /** {@return a scan of the watchers that have a listed watch on a path, the oldest first} */
    public BooleanSupplier watchersOf(String path, Consumer<W> visitor) {
        WatchedPath<W> watched = paths.get(path);
        return new Scan<Watch<W>>(watched == null ? null : watched.first, watch -> watch.nextOfPath, watch -> {
            if (WatchCounts.isListed(watch.kinds) && !watch.watcher.gone) {
                visitor.accept(watch.watcher.watcher);
            }
        });
    }

    /** {@return a scan of the paths that have listed watches, the newest first} */
    public BooleanSupplier paths(Consumer<String> visitor) {
        return new Scan<WatchedPath<W>>(newestPath, watched -> watched.older, watched -> {
            if (watched.listed > 0) {
                visitor.accept(watched.path);
            }
        });
    }

    /** {@return on how many paths a watcher has watches} */
    public int sizeOf(W watcher) {
        WatcherEntry<W> entry = watchers.get(watcher);
        return entry == null ? 0 : entry.size;
    }

    /** {@return the watcher with the largest weight, or null if there is none} */
    public @Nullable W heaviest() {
        return watchers.values().stream()
                .filter(entry -> entry.weight > 0)
                .max(Comparator.comparingLong(entry -> entry.weight))
                .map(entry -> entry.watcher)
                .orElse(null);
    }

    /** {@return how many watches operators see of a watcher} */
    public int countOf(W watcher) {
        WatcherEntry<W> entry = watchers.get(watcher);
        return entry == null ? 0 : entry.listed;
    }

    /** {@return some of those who watch a path itself} */
    public List<W> watchersOf(String path, int most) {
        List<W> found = new ArrayList<>();
        WatchedPath<W> watched = paths.get(path);
        for (Watch<W> watch = watched == null ? null : watched.first;
                watch != null && found.size() < most;
                watch = watch.nextOfPath) {
            if (!watch.watcher.gone) {
                found.add(watch.watcher.watcher);
            }
        }
        return found;
    }

    private @Nullable Watch<W> find(String path, W watcher) {
        WatchedPath<W> watched = paths.get(path);
        WatcherEntry<W> entry = watchers.get(watcher);
        return watched == null || entry == null ? null : table.find(watched, entry);
    }

    /** Ends some kinds of a watch without reserving its weight, and forgets its watcher once that has nothing left. */
    private void release(Watch<W> watch, int kinds) {
        if (drop(watch, kinds)) {
            ledger.refund(watch.path, watch.watcher);
            if (watch.watcher.weight == 0 && watch.watcher.freed == 0) {
                watchers.remove(watch.watcher.watcher, watch.watcher);
            }
        }
    }

    /** Ends some kinds of a watch, and forgets the watch once it has none left. {@return whether it is gone, so that the ledger must be told} */
    private boolean drop(Watch<W> watch, int kinds) {
        if ((watch.kinds & kinds & Watch.RECURSIVE) != 0) {
            recursive.computeIfPresent(watch.path.path, (path, left) -> left == 1 ? null : left - 1);
        }
        count -= Integer.bitCount(watch.kinds & kinds);
        int before = watch.kinds;
        watch.kinds &= ~kinds;
        counts.changed(watch, before);
        if (watch.kinds != 0) {
            return false;
        }
        table.remove(watch);
        watch.path.remove(watch);
        watch.watcher.remove(watch);
        return true;
    }
}

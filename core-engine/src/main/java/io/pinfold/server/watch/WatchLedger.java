package io.pinfold.server.watch;

import java.util.Collection;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Counts the <i>weight</i> to which the limit for watches applies. Each watch weighs one. A long path weighs more, but only once, because
 * all its watchers share it. Belongs to {@link WatchIndex}.
 *
 * <p>A watch that fires keeps its weight, so that its watcher can set it again without adding any. On a short path, it only leaves a unit
 * of reserved room. On a long path, it leaves a <i>placeholder</i>, which keeps that path in memory and in the total, whatever the path's
 * other watchers do. A watcher's new watch uses up its reserved room, and then its placeholders, before the total grows.
 */
final class WatchLedger<W> {
    /** So many characters of a path take as much memory as a watch. */
    private static final int CHARACTERS = 100;

    private final Consumer<WatchedPath<W>> forget;
    private final WatchTable<W> placeholders = new WatchTable<>();
    private long weight;
    private long pathWeight;
    /** Counts the calls of {@link #freeUnused}. */
    private int period;

    /** @param forget is told of each path that has lost its last watch or placeholder */
    WatchLedger(Consumer<WatchedPath<W>> forget) {
        this.forget = forget;
    }

    long weight() {
        return weight;
    }

    /** {@return the part of the weight that is due to long paths} */
    long pathWeight() {
        return pathWeight;
    }

    private static long weightOf(String path) {
        return path.length() / CHARACTERS;
    }

    /** {@return the weight of a watch that its watcher does not have yet} The path or the watcher is null if it is not known. */
    long cost(String path, @Nullable WatchedPath<W> watched, @Nullable WatcherEntry<W> entry) {
        if (watched == null) {
            return 1 + weightOf(path);
        }
        return entry != null && placeholders.find(watched, entry) != null ? 0 : 1;
    }

    /** {@return the part of a cost that the fired watches of a watcher do not cover} */
    long uncovered(long cost, WatcherEntry<W> entry) {
        long rest = cost - entry.reserved;
        for (Watch<W> next = entry.firstPlaceholder; next != null && rest > 0; next = next.nextOfWatcher) {
            rest -= 1 + (next.path.holders == 1 ? weightOf(next.path.path) : 0);
        }
        return Math.max(0, rest);
    }

    /** A watcher sets a watch on a path on which it has none. */
    void set(WatchedPath<W> watched, WatcherEntry<W> entry) {
        Watch<W> own = placeholders.find(watched, entry);
        if (own != null) {
            unlink(own);
            return;
        }
        long growth = charge(watched, entry);
        long reused = Math.min(entry.reserved, growth);
        reserve(entry, -reused);
        entry.unused = Math.min(entry.unused, entry.reserved);
        growth -= reused;
        while (growth > 0 && entry.firstPlaceholder != null) {
            growth -= remove(entry.firstPlaceholder);
        }
        entry.freed = Math.max(0, entry.freed - Math.max(0, growth));
    }

    /** Adds the weight of a watch. {@return by how much the total has grown} */
    long charge(WatchedPath<W> watched, WatcherEntry<W> entry) {
        long ofPath = watched.holders++ == 0 ? weightOf(watched.path) : 0;
        entry.weight += 1 + weightOf(watched.path);
        pathWeight += ofPath;
        weight += 1 + ofPath;
        return 1 + ofPath;
    }

    /** Subtracts the weight of a watch. {@return by how much the total has shrunk} */
    long refund(WatchedPath<W> watched, WatcherEntry<W> entry) {
        long ofPath = 0;
        if (--watched.holders == 0) {
            ofPath = weightOf(watched.path);
            forget.accept(watched);
        }
        entry.weight -= 1 + weightOf(watched.path);
        pathWeight -= ofPath;
        weight -= 1 + ofPath;
        return 1 + ofPath;
    }

    /** Keeps the weight of a watch that has fired. */
    void keep(WatchedPath<W> watched, WatcherEntry<W> entry) {
        if (weightOf(watched.path) == 0) {
            reserve(entry, refund(watched, entry));
        } else {
            Watch<W> placeholder = new Watch<>(watched, entry);
            placeholder.firedInPeriod = period;
            entry.firstPlaceholder = placeholder.linkBefore(entry.firstPlaceholder);
            placeholders.add(placeholder);
        }
    }

    /** Frees what these watchers have left unused since the previous call. */
    void freeUnused(Collection<WatcherEntry<W>> entries) {
        for (WatcherEntry<W> entry : entries) {
            entry.freed += entry.unused;
            reserve(entry, -entry.unused);
            entry.unused = entry.reserved;
            for (Watch<W> next = entry.firstPlaceholder; next != null; next = next.nextOfWatcher) {
                if (next.firedInPeriod != period) {
                    entry.freed += 1 + weightOf(next.path.path);
                    remove(next);
                }
            }
        }
        period++;
    }

    /** Frees the reserved room of a watcher that is gone. Its placeholders are left to {@link #remove}. */
    void freeReserved(WatcherEntry<W> entry) {
        reserve(entry, -entry.reserved);
    }

    /** Removes a placeholder. {@return by how much the total has shrunk} */
    long remove(Watch<W> placeholder) {
        unlink(placeholder);
        return refund(placeholder.path, placeholder.watcher);
    }

    private void unlink(Watch<W> placeholder) {
        placeholders.remove(placeholder);
        placeholder.watcher.firstPlaceholder = placeholder.unlinkFrom(placeholder.watcher.firstPlaceholder);
    }

    private void reserve(WatcherEntry<W> entry, long room) {
        entry.reserved += room;
        entry.weight += room;
        weight += room;
    }
}

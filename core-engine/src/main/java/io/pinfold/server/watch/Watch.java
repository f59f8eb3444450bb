package io.pinfold.server.watch;

import org.jspecify.annotations.Nullable;

/**
 * All that one watcher has registered on one path. Member of three structures at once, each linked through the watch
 * itself: the path's list, the watcher's list and the table by both. Belongs to {@link WatchIndex}. One without kinds is a
 * placeholder of the {@link WatchLedger}, which has lists and a table of its own.
 */
public final class Watch<W> {
    /** Tells of the next event of the znode itself: its creation, deletion or new data. */
    public static final int DATA = 1;
    /** Tells of the next change of the set of children, or of the znode's deletion. */
    public static final int CHILD = 2;
    /** Tells of all that data and child watches tell of, until it is removed. */
    public static final int PERSISTENT = 4;
    /** Tells of creation, deletion and new data of the znode and of everything below it, until it is removed. */
    public static final int RECURSIVE = 8;

    static final int ALL = 15;

    final WatchedPath<W> path;
    final WatcherEntry<W> watcher;
    /** The sum of the kinds that are registered; never 0 while the watch is linked. */
    int kinds;
    /** When a placeholder was made. */
    int firedInPeriod;

    @Nullable
    Watch<W> previousOfPath;

    @Nullable
    Watch<W> nextOfPath;

    @Nullable
    Watch<W> previousOfWatcher;

    @Nullable
    Watch<W> nextOfWatcher;

    @Nullable
    Watch<W> nextOfBucket;

    Watch(WatchedPath<W> path, WatcherEntry<W> watcher) {
        this.path = path;
        this.watcher = watcher;
    }

    /** Joins a list of its watcher. {@return the new head of that list} */
    Watch<W> linkBefore(@Nullable Watch<W> head) {
        nextOfWatcher = head;
        if (head != null) {
            head.previousOfWatcher = this;
        }
        return this;
    }

    /** Leaves a list of its watcher, but keeps its own links for those who walk that list. {@return the new head of that list} */
    @Nullable
    Watch<W> unlinkFrom(@Nullable Watch<W> head) {
        if (nextOfWatcher != null) {
            nextOfWatcher.previousOfWatcher = previousOfWatcher;
        }
        if (previousOfWatcher == null) {
            return nextOfWatcher;
        }
        previousOfWatcher.nextOfWatcher = nextOfWatcher;
        return head;
    }
}

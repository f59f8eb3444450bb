package io.pinfold.server.watch;

import org.jspecify.annotations.Nullable;

/** The watches on one path, the oldest first. Belongs to {@link WatchIndex}. */
final class WatchedPath<W> {
    final String path;
    /** Tells paths apart in the table: a client can choose paths with equal hash codes. */
    final int number;
    /** How many of its watches operators see. */
    int listed;
    /** How many watches and placeholders keep it in memory. */
    int holders;

    @Nullable
    Watch<W> first;

    private @Nullable Watch<W> last;

    /** The list of all watched paths. */
    @Nullable
    WatchedPath<W> older;

    private @Nullable WatchedPath<W> newer;

    WatchedPath(String path, int number, @Nullable WatchedPath<W> older) {
        this.path = path;
        this.number = number;
        this.older = older;
        if (older != null) {
            older.newer = this;
        }
    }

    /** Leaves the list of all watched paths. */
    void unlink() {
        if (older != null) {
            older.newer = newer;
        }
        if (newer != null) {
            newer.older = older;
        }
    }

    void append(Watch<W> watch) {
        watch.previousOfPath = last;
        if (last == null) {
            first = watch;
        } else {
            last.nextOfPath = watch;
        }
        last = watch;
    }

    void remove(Watch<W> watch) {
        Watch<W> before = watch.previousOfPath;
        Watch<W> after = watch.nextOfPath;
        if (before == null) {
            first = after;
        } else {
            before.nextOfPath = after;
        }
        if (after == null) {
            last = before;
        } else {
            after.previousOfPath = before;
        }
    }
}

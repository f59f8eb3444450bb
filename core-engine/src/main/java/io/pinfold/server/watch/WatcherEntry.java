package io.pinfold.server.watch;

import org.jspecify.annotations.Nullable;

/** One watcher and its watches. Belongs to {@link WatchIndex}. */
final class WatcherEntry<W> {
    final W watcher;
    /** Tells watchers apart in the table, the same way in every run. */
    final int number;
    /** The last change that the watcher was told of: no change is told twice. */
    long toldOf;

    int size;
    /** The weight that it would have as the only watcher, including {@link #reserved} and its placeholders. */
    long weight;
    /** The room that its fired watches have left, which its next ones use up. */
    long reserved;
    /** The part of {@link #reserved} that it has not needed since the last call of {@link WatchIndex#freeUnused}. */
    long unused;
    /** The weight of its fired watches that is no longer reserved, and that it has not set again. */
    long freed;
    /** How many of its watches operators see. */
    int listed;
    /** Whether the watcher is gone, so that it is told of nothing while its watches are removed. */
    boolean gone;

    @Nullable
    Watch<W> first;

    /** The newest of its placeholders; see {@link WatchLedger}. */
    @Nullable
    Watch<W> firstPlaceholder;

    WatcherEntry(W watcher, int number) {
        this.watcher = watcher;
        this.number = number;
    }

    void add(Watch<W> watch) {
        first = watch.linkBefore(first);
        size++;
    }

    void remove(Watch<W> watch) {
        first = watch.unlinkFrom(first);
        size--;
    }
}

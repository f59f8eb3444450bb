package io.pinfold.server.admin;

import io.pinfold.server.engine.Connection;
import io.pinfold.server.engine.EngineView;
import io.pinfold.server.tree.Znode;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/**
 * Adds the lists of sessions and watches to an {@link Answer}, for both words and commands. Confined to the node loop.
 *
 * @param group writes a title, and runs what writes its values
 * @param value writes one value of a group
 */
record LongLists(EngineView view, Answer answer, BiConsumer<Object, Runnable> group, Consumer<Object> value) {
    /** Lists are grouped and sorted within pages of this many entries. */
    private static final int PAGE = 1000;

    void ephemerals() {
        answer.each(view.sessions().ids(), id -> {
            if (view.sessions().ephemeralCount(id) > 0) {
                group.accept(
                        id,
                        () -> answer.<Znode>each(
                                node -> view.sessions().ephemeralAfter(id, node), node -> value.accept(node.path())));
            }
        });
    }

    void watchesBySession() {
        answer.<Connection>each(view::connectionAfter, connection -> {
            if (view.watchesOf(connection) > 0) {
                group.accept(connection.sessionId(), () -> answer.repeat(view.watchedBy(connection, value::accept)));
            }
        });
    }

    void watchesByPath() {
        TreeSet<String> page = new TreeSet<>();
        BooleanSupplier paths = view.scanWatchedPaths(page::add);
        answer.repeat(() -> {
            boolean hasMore = paths.getAsBoolean();
            if (!hasMore || page.size() == PAGE) {
                answer.<String>each(previous -> page.pollFirst(), this::watchersOf);
            }
            return hasMore;
        });
    }

    private void watchersOf(String path) {
        group.accept(path, () -> answer.repeat(view.scanWatchers(path, watcher -> value.accept(watcher.sessionId()))));
    }

    /**
     * Groups entries by the time at which they expire, page by page. Each page rounds its times differently, by less than a millisecond
     * for each page, so that no time occurs twice.
     *
     * @param count about how many entries there are
     * @param endMillis negative for an entry that is left out
     */
    <T> void byExpiry(
            Iterator<T> entries, int count, ToLongFunction<T> endMillis, Consumer<SortedMap<Long, List<T>>> pages) {
        int pageCount = count / PAGE + 1;
        SortedMap<Long, List<T>> page = new TreeMap<>();
        int[] seen = {0};
        answer.each(entries, entry -> {
            int number = Math.min(seen[0]++ / PAGE, pageCount - 1);
            long end = endMillis.applyAsLong(entry);
            if (end >= 0) {
                page.computeIfAbsent(end - end % pageCount + number, time -> new ArrayList<>())
                        .add(entry);
            }
            if (seen[0] % PAGE == 0 && number < pageCount - 1) {
                pages.accept(page);
                answer.then(page::clear);
            }
        });
        answer.then(() -> pages.accept(page));
    }

    /** {@return when a session ends, in milliseconds on the engine's clock; negative on a member that does not lead} */
    long endMillis(long sessionId) {
        return Math.floorDiv(view.sessionEndNanos(sessionId), 1_000_000);
    }
}

package io.pinfold.client.session;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The targets of one kind of watch, by path. Also knows the calls under way that will add a target, because removing
 * the watch from the server would remove theirs, too. Confined to the client's loop.
 */
final class WatchersByPath {
    private final Map<String, Set<WatchTarget>> targets = new LinkedHashMap<>();
    /** The target of each call under way, by path. Equal targets share a queue. */
    private final Map<String, Map<WatchTarget, Queue<WatchTarget>>> expected = new LinkedHashMap<>();

    void expect(String path, WatchTarget target) {
        expected.computeIfAbsent(path, p -> new LinkedHashMap<>(2))
                .computeIfAbsent(target, t -> new ArrayDeque<>(1))
                .add(target);
    }

    void unexpect(String path, WatchTarget target) {
        expected.computeIfPresent(path, (p, calls) -> {
            calls.computeIfPresent(target, (t, equal) -> withoutInstance(equal, target));
            return calls.isEmpty() ? null : calls;
        });
    }

    /** Calls usually end in order, so the search ends at the first element. */
    private static @Nullable Queue<WatchTarget> withoutInstance(Queue<WatchTarget> equal, WatchTarget target) {
        for (Iterator<WatchTarget> each = equal.iterator(); each.hasNext(); ) {
            if (each.next() == target) {
                each.remove();
                break;
            }
        }
        return equal.isEmpty() ? null : equal;
    }

    /** Keeps the calls under way from adding a target that equals this one. */
    void closeExpected(String path, WatchTarget target) {
        Queue<WatchTarget> equal = expected.getOrDefault(path, Map.of()).get(target);
        if (equal != null) {
            equal.forEach(WatchTarget::close);
        }
    }

    void add(String path, WatchTarget target) {
        targets.computeIfAbsent(path, p -> new LinkedHashSet<>(2)).add(target);
    }

    /** {@return whether it was registered} */
    boolean remove(String path, WatchTarget target) {
        Set<WatchTarget> on = targets.get(path);
        if (on == null || !on.remove(target)) {
            return false;
        }
        if (on.isEmpty()) {
            targets.remove(path);
        }
        return true;
    }

    /** {@return whether any target needs a watch of this kind on the server} */
    boolean isWanted(String path) {
        return targets.containsKey(path) || expected.containsKey(path);
    }

    int size() {
        return targets.size();
    }

    boolean isEmpty() {
        return targets.isEmpty();
    }

    /** {@return the watched paths with their targets, in the order in which they were first watched} */
    Map<String, Set<WatchTarget>> all() {
        return targets;
    }

    void collect(String path, Set<WatchTarget> into) {
        Set<WatchTarget> on = targets.get(path);
        if (on != null) {
            into.addAll(on);
        }
    }

    void consume(String path, Set<WatchTarget> into) {
        @Nullable Set<WatchTarget> on = targets.remove(path);
        if (on != null) {
            into.addAll(on);
        }
    }

    void clear() {
        targets.clear();
    }
}

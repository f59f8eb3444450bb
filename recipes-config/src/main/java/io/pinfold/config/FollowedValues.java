package io.pinfold.config;

import io.pinfold.client.Subscription;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The values that follow one {@link ConfigTree}. An application may create a value for each read and never close it, so
 * most values are held weakly. Those that have an effect without being read are held strongly:
 *
 * <ul>
 *   <li>values with listeners;
 *   <li>one open value of each key, which reports invalid data and keeps them out of the file;
 *   <li>the last value of each key that was closed with a problem, which still knows the last valid data.
 * </ul>
 *
 * <p>Thread-safe: guarded by its monitor.
 */
final class FollowedValues {
    private final Function<Consumer<ConfigSnapshot>, Subscription> snapshots;
    private final ReferenceQueue<ConfigValue<?>> collected = new ReferenceQueue<>();
    private final Set<Entry> open = new LinkedHashSet<>();
    private final Set<ConfigValue<?>> withListeners = new HashSet<>();
    private final Map<String, ConfigValue<?>> firstOfKey = new HashMap<>();
    private final Map<String, ConfigValue<?>> closedWithProblem = new HashMap<>();

    /** Passes snapshots to one value without keeping it alive. */
    final class Entry extends WeakReference<ConfigValue<?>> {
        private final Runnable cleanup;
        private final Subscription changes;

        private Entry(ConfigValue<?> value, Runnable cleanup) {
            super(value, collected);
            this.cleanup = cleanup;
            this.changes = snapshots.apply(this::deliver);
        }

        private void deliver(ConfigSnapshot snapshot) {
            ConfigValue<?> value = get();
            if (value != null) {
                value.update(snapshot);
            } else {
                discard(this);
            }
        }
    }

    FollowedValues(Function<Consumer<ConfigSnapshot>, Subscription> snapshots) {
        this.snapshots = snapshots;
    }

    /**
     * Lets a value follow the tree.
     *
     * @param cleanup runs if the value is garbage-collected without being closed; must not refer to the value
     */
    Entry add(ConfigValue<?> value, Runnable cleanup) {
        for (var gone = collected.poll(); gone != null; gone = collected.poll()) {
            discard((Entry) gone);
        }
        Entry entry = new Entry(value, cleanup);
        synchronized (this) {
            open.add(entry);
            firstOfKey.putIfAbsent(value.key(), value);
        }
        return entry;
    }

    /** Keeps a value with a listener until it is closed. */
    synchronized void retain(Entry entry, ConfigValue<?> value) {
        if (open.contains(entry)) {
            withListeners.add(value);
        }
    }

    void close(Entry entry, ConfigValue<?> value) {
        entry.changes.close();
        synchronized (this) {
            open.remove(entry);
            withListeners.remove(value);
            firstOfKey.remove(value.key(), value);
            if (value.problem().isPresent()) {
                closedWithProblem.put(value.key(), value);
            }
        }
    }

    /** {@return the values that decide which data are valid} */
    synchronized List<ConfigValue<?>> all() {
        return Stream.concat(closedWithProblem.values().stream(), open.stream().map(Entry::get))
                .filter(Objects::nonNull)
                .toList();
    }

    private void discard(Entry entry) {
        synchronized (this) {
            if (!open.remove(entry)) {
                return;
            }
        }
        entry.changes.close();
        entry.cleanup.run();
    }
}

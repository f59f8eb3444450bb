package io.pinfold.config;

import io.pinfold.client.Subscription;
import java.lang.ref.WeakReference;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The values that follow one {@link ConfigTree}. An application may create a value for each read and never close it, so
 * most values are held weakly. Those that have an effect without being read are held strongly:
 *
 * <ul>
 *   <li>values with listeners;
 *   <li>one open value of each key, which reports invalid data and keeps them out of the file, but only for a limited
 *       number of keys that do not exist;
 *   <li>the last value of each key that was closed with a problem, which still knows the last valid data.
 * </ul>
 *
 * <p>Thread-safe: its collections are, or are guarded by the lock.
 */
final class FollowedValues {
    /** An application may look for a key for each of its users. The earliest ones stay, as they are likely its settings. */
    private static final int MAX_MISSING = 1_000;

    /** The number of keys for which the state of a closed value is remembered. */
    private static final int MAX_CLOSED = 1_000;

    /** What a value knew when it was closed, and the latest data that it had seen. */
    private record Closed(LastValid lastValid, ConfigEntry seen) {
        /** {@return whether the value has missed no change before these data} Such a change might have been valid. */
        boolean appliesTo(ConfigEntry refused) {
            return seen.createdAt() == refused.createdAt() && refused.version() - seen.version() <= 1;
        }
    }

    private final Function<Consumer<ConfigSnapshot>, Subscription> snapshots;
    private final Set<Entry> open = Collections.synchronizedSet(new LinkedHashSet<>());
    private final Set<ConfigValue<?>> withListeners = ConcurrentHashMap.newKeySet();
    private final Map<String, ConfigValue<?>> firstOfKey = new HashMap<>();
    /** The values in {@code firstOfKey} whose keys are known not to exist. */
    private final Set<ConfigValue<?>> missing = new HashSet<>();

    /** By key, the most recently closed last. An application may close its value after each read. */
    private final SequencedMap<String, Closed> lastClosed = new LinkedHashMap<>();

    private final ReentrantLock lock = new ReentrantLock();
    private final Map<String, ConfigValue<?>> closedWithProblem = new ConcurrentHashMap<>();
    /** Cleared by the next garbage collection. A reference queue would be filled only some time after it. */
    private volatile WeakReference<Object> sentinel = new WeakReference<>(new Object());

    /** Passes snapshots to one value without keeping it alive. */
    final class Entry extends WeakReference<ConfigValue<?>> {
        private final Runnable cleanup;
        private final Subscription changes;

        private Entry(ConfigValue<?> value, Runnable cleanup) {
            super(value);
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
        collected().forEach(this::discard);
        Entry entry = new Entry(value, cleanup);
        open.add(entry);
        lock.lock();
        try {
            firstOfKey.putIfAbsent(value.key(), value);
            review(value);
        } finally {
            lock.unlock();
        }
        return entry;
    }

    /** {@return what the values of the tree know of the last valid state of a key whose current data are invalid} */
    LastValid lastValid(ConfigEntry refused) {
        lock.lock();
        try {
            ConfigValue<?> first = firstOfKey.get(refused.key());
            LastValid known = first == null ? new LastValid.Unknown() : first.lastValid();
            Closed closed = lastClosed.get(refused.key());
            return known instanceof LastValid.Unknown && closed != null && closed.appliesTo(refused)
                    ? closed.lastValid()
                    : known;
        } finally {
            lock.unlock();
        }
    }

    private void remember(ConfigValue<?> closing) {
        ConfigEntry seen = closing.seen();
        LastValid lastValid = closing.lastValid();
        if (seen == null || lastValid instanceof LastValid.Unknown) {
            return;
        }
        lock.lock();
        try {
            lastClosed.putLast(closing.key(), new Closed(lastValid, seen));
            if (lastClosed.size() > MAX_CLOSED) {
                lastClosed.pollFirstEntry();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Applies the limit for missing keys to a value that has taken a snapshot. */
    void review(ConfigValue<?> value) {
        lock.lock();
        try {
            if (!value.isMissing()) {
                missing.remove(value);
            } else if (value.equals(firstOfKey.get(value.key()))
                    && missing.add(value)
                    && missing.size() > MAX_MISSING) {
                release(value);
            }
        } finally {
            lock.unlock();
        }
    }

    private void release(ConfigValue<?> value) {
        lock.lock();
        try {
            firstOfKey.remove(value.key(), value);
            missing.remove(value);
        } finally {
            lock.unlock();
        }
    }

    /** Keeps a value with a listener until it is closed. */
    void retain(Entry entry, ConfigValue<?> value) {
        withListeners.add(value);
        if (!open.contains(entry)) {
            withListeners.remove(value);
        }
    }

    void close(Entry entry, ConfigValue<?> value) {
        entry.changes.close();
        remember(value);
        release(value);
        if (value.problem().isPresent()) {
            closedWithProblem.put(value.key(), value);
        }
        open.remove(entry);
        withListeners.remove(value);
    }

    /** {@return the values that decide which data are valid} */
    List<ConfigValue<?>> all() {
        return Stream.concat(
                        closedWithProblem.values().stream(),
                        List.copyOf(open).stream().map(Entry::get))
                .filter(Objects::nonNull)
                .toList();
    }

    /** {@return the entries without a value; searches only once after each garbage collection} */
    private List<Entry> collected() {
        if (!sentinel.refersTo(null)) {
            return List.of();
        }
        sentinel = new WeakReference<>(new Object());
        return List.copyOf(open).stream().filter(entry -> entry.refersTo(null)).toList();
    }

    private void discard(Entry entry) {
        if (!open.remove(entry)) {
            return;
        }
        entry.changes.close();
        entry.cleanup.run();
    }
}

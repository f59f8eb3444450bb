package io.pinfold.config;

import io.pinfold.client.Subscription;
import java.lang.ref.WeakReference;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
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
 *   <li>the {@link KeptValues}, which report invalid data and keep them out of the file;
 *   <li>the last value of each key that was closed with a problem, which still knows the last valid data.
 * </ul>
 *
 * <p>Thread-safe: its collections are, or are guarded by the lock.
 */
final class FollowedValues {
    private final Function<Consumer<ConfigSnapshot>, Subscription> snapshots;
    private final Set<Entry> open = Collections.synchronizedSet(new LinkedHashSet<>());
    private final Set<ConfigValue<?>> withListeners = ConcurrentHashMap.newKeySet();
    private final KeptValues plain = new KeptValues();
    /**
     * A mapped value can refuse data that its source accepts, so it may have other last valid data. Only its state is kept, because its
     * function may belong to a single request.
     */
    private final KeptValues mapped = new KeptValues();

    private final AtomicBoolean followsDeletions = new AtomicBoolean();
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
        if (!value.isMapped()) {
            locked(() -> plain.add(value));
        }
        review(value);
        return entry;
    }

    /** {@return what the tree's other values know of the last valid state of a key whose current data a value has refused} */
    LastValid lastValid(ConfigValue<?> value, ConfigEntry refused) {
        lock.lock();
        try {
            LastValid known = keptLike(value).lastValid(refused);
            KeptValues others = value.isMapped() ? plain : mapped;
            return known instanceof LastValid.Unknown ? others.lastValid(refused) : known;
        } finally {
            lock.unlock();
        }
    }

    /** Notes the state of a value that has taken a snapshot. */
    void review(ConfigValue<?> value) {
        if (value.isMapped()) {
            followDeletions();
            locked(() -> mapped.remember(value));
        } else {
            locked(() -> plain.review(value));
        }
    }

    private void followDeletions() {
        if (followsDeletions.compareAndSet(false, true)) {
            var _ = snapshots.apply(this::forgetDeletedKeys); // The subscription ends with the tree.
        }
    }

    private KeptValues keptLike(ConfigValue<?> value) {
        return value.isMapped() ? mapped : plain;
    }

    private void forgetDeletedKeys(ConfigSnapshot snapshot) {
        locked(() -> {
            plain.forgetDeletedKeys(snapshot);
            mapped.forgetDeletedKeys(snapshot);
        });
    }

    private void locked(Runnable change) {
        lock.lock();
        try {
            change.run();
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
        followDeletions();
        locked(() -> keptLike(value).close(value));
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

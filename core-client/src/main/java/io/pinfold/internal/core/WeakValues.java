package io.pinfold.internal.core;

import java.lang.ref.WeakReference;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * One object for each key, for as long as somebody else refers to that object. Thread-safe.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the objects
 */
public final class WeakValues<K, V> {
    private final ReentrantLock lock = new ReentrantLock();
    private final Map<K, WeakReference<V>> values = new HashMap<>();
    private int sizeAfterCleanup;

    /** Creates an empty map. */
    public WeakValues() {}

    /**
     * {@return the object for a key}
     *
     * @param key the key
     * @param maker creates the object if there is none
     */
    public V get(K key, Supplier<V> maker) {
        lock.lock();
        try {
            if (values.size() > 2 * sizeAfterCleanup) {
                values.values().removeIf(reference -> reference.refersTo(null));
                sizeAfterCleanup = values.size();
            }
            WeakReference<V> known = values.get(key);
            V value = known == null ? null : known.get();
            if (value == null) {
                value = maker.get();
                values.put(key, new WeakReference<>(value));
            }
            return value;
        } finally {
            lock.unlock();
        }
    }
}

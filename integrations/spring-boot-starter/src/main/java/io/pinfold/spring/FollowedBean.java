package io.pinfold.spring;

import static java.util.Objects.requireNonNull;

import io.pinfold.client.Subscription;
import io.pinfold.internal.ListenerHandle;
import io.pinfold.spring.SnapshotBinder.Snapshot;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/** The current snapshot of one bean, and its listeners. Thread-safe; the lock of {@link ConfigProperties} guards the updates. */
final class FollowedBean<T> implements Live<T> {
    private final SnapshotFactory<T> factory;
    private final SnapshotBinder binder;
    private final Executor callbacks;
    private final BooleanSupplier isContextOpen;
    private final Map<Object, BiConsumer<T, T>> listeners = new ConcurrentHashMap<>();
    private volatile Snapshot<T> current;
    /** Whether a setting has been written since the last update, successful or not. */
    private volatile boolean isOutdated;
    /** Whether the last update has failed. */
    private volatile boolean isRejecting;

    FollowedBean(SnapshotFactory<T> factory, SnapshotBinder binder, Executor callbacks, BooleanSupplier isContextOpen) {
        this.factory = factory;
        this.binder = binder;
        this.callbacks = callbacks;
        this.isContextOpen = isContextOpen;
        this.current = binder.first(factory);
    }

    String name() {
        return factory.name();
    }

    ConfigurationPropertyName prefix() {
        return factory.prefix();
    }

    void markOutdated() {
        isOutdated = true;
    }

    boolean isOutdated() {
        return isOutdated;
    }

    boolean isRejecting() {
        return isRejecting;
    }

    /**
     * Publishes a new snapshot if its settings differ. Throws an exception if it cannot be created.
     *
     * @return the task that notifies the listeners, without blocking
     */
    Runnable update() {
        Snapshot<T> old = current;
        try {
            Snapshot<T> fresh = binder.next(factory, old.settings());
            isRejecting = false;
            if (fresh.settings().hasSameTextsAs(old.settings())) {
                return () -> {};
            }
            current = fresh;
            return () -> listeners.values().forEach(each -> each.accept(old.value(), fresh.value()));
        } catch (RuntimeException e) {
            isRejecting = true;
            throw e;
        } finally {
            isOutdated = false;
        }
    }

    @Override
    public T get() {
        return current.value();
    }

    @Override
    public Subscription onChange(BiConsumer<? super T, ? super T> listener) {
        requireNonNull(listener, "listener");
        Object key = new Object();
        ListenerHandle handle = new ListenerHandle(callbacks, () -> listeners.remove(key));
        listeners.put(
                key,
                (old, fresh) -> handle.execute(() -> {
                    if (isContextOpen.getAsBoolean()) { // otherwise, the listener's beans may have been destroyed
                        listener.accept(old, fresh);
                    }
                }));
        return handle;
    }

    /** The settings are left out, because they may contain secrets. */
    @Override
    public String toString() {
        return "Live[" + name() + ']';
    }
}

package io.pinfold.internal;

import io.pinfold.client.Subscription;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The listeners of a recipe, each with a {@link ListenerHandle}. Thread-safe; events are published on the
 * recipe's executor.
 *
 * @param <T> the type of the events
 */
public final class Listeners<T> {
    private final Executor owner;
    private final Executor callbacks;
    private final Set<Entry> all = Collections.synchronizedSet(new LinkedHashSet<>());

    /**
     * Creates an empty list.
     *
     * @param owner the recipe's executor
     * @param callbacks runs the listeners
     */
    public Listeners(Executor owner, Executor callbacks) {
        this.owner = owner;
        this.callbacks = callbacks;
    }

    /**
     * Adds a listener for all later events.
     *
     * @param listener the listener
     * @return removes the listener when closed
     */
    public Subscription add(Consumer<T> listener) {
        Entry entry = new Entry(listener);
        all.add(entry);
        return entry.handle;
    }

    /**
     * Adds a listener that begins with the present state.
     *
     * @param listener the listener
     * @param current provides the listener's first event, if there is one, on the recipe's executor
     * @return removes the listener when closed
     */
    public Subscription add(Consumer<T> listener, Supplier<Optional<T>> current) {
        Entry entry = new Entry(listener);
        owner.execute(() -> {
            all.add(entry);
            current.get().ifPresent(entry::call);
        });
        return entry.handle;
    }

    /**
     * Queues a call of each listener.
     *
     * @param event the argument of the calls
     */
    public void publish(T event) {
        List.copyOf(all).forEach(entry -> entry.call(event));
    }

    private final class Entry {
        private final Consumer<T> listener;
        private final ListenerHandle handle =
                new ListenerHandle(callbacks, () -> owner.execute(() -> all.remove(this)));

        Entry(Consumer<T> listener) {
            this.listener = listener;
        }

        void call(T event) {
            handle.execute(() -> listener.accept(event));
        }
    }
}

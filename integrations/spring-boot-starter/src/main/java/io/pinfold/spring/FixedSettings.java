package io.pinfold.spring;

import static java.util.Objects.requireNonNull;

import io.pinfold.client.Subscription;
import java.util.function.BiConsumer;

/** Settings that never change. Immutable. */
final class FixedSettings<T> implements Live<T> {
    private final T value;

    FixedSettings(T value) {
        this.value = requireNonNull(value, "value");
    }

    @Override
    public T get() {
        return value;
    }

    @Override
    public Subscription onChange(BiConsumer<? super T, ? super T> listener) {
        requireNonNull(listener, "listener");
        return () -> {};
    }
}

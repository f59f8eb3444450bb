package io.pinfold.spring;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pinfold.spring.internal.binding.Placeholders;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/** Creates snapshots, and takes part in Spring Boot's binding to learn their {@link BoundSettings}. Thread-safe. */
final class SnapshotBinder {
    /** An instance of a bean, and what was bound to it. */
    record Snapshot<T>(T value, BoundSettings settings) {}

    private record Creation(String bean, BoundSettings previous, BoundSettings settings) {}

    /** Is set while the thread creates a snapshot. */
    private static final ThreadLocal<Creation> CREATION = new ThreadLocal<>();

    private final Placeholders placeholders;
    /** The ordinary beans that have drawn random values, by identity. They are bound before anything follows them. */
    private final Cache<Object, BoundSettings> ordinaryBeans =
            Caffeine.newBuilder().weakKeys().build();

    SnapshotBinder(Placeholders placeholders) {
        this.placeholders = placeholders;
    }

    /** {@return whether this thread is creating a snapshot of a bean} */
    static boolean isCreating(String bean) {
        Creation creation = CREATION.get();
        return creation != null && creation.bean().equals(bean);
    }

    /** {@return a snapshot with the random values of the ordinary bean} */
    <T> Snapshot<T> first(SnapshotFactory<T> factory) {
        BoundSettings ordinary = ordinaryBeans.getIfPresent(factory.ordinaryBean());
        return next(factory, Objects.requireNonNullElseGet(ordinary, BoundSettings::new));
    }

    /** {@return a snapshot with the random values of the previous one} */
    <T> Snapshot<T> next(SnapshotFactory<T> factory, BoundSettings previous) {
        Creation outer = CREATION.get(); // an init method may follow another bean
        BoundSettings settings = new BoundSettings();
        CREATION.set(new Creation(factory.name(), previous, settings));
        try {
            return new Snapshot<>(factory.create(), settings);
        } finally {
            CREATION.set(outer);
        }
    }

    /** {@return the handler for the first binding of any object} It changes nothing in an ordinary bean. */
    BindHandler handler(BindHandler parent) {
        Creation creation = CREATION.get();
        if (creation != null) {
            return creation.settings().recorder(parent, placeholders, creation.previous());
        }
        BoundSettings settings = new BoundSettings();
        return new AbstractBindHandler(settings.recorder(parent, placeholders, new BoundSettings())) {
            @Override
            public @Nullable Object onSuccess(
                    ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
                if (context.getDepth() == 0 && settings.hasRandomValues()) {
                    ordinaryBeans.put(result, settings);
                }
                return super.onSuccess(name, target, context, result);
            }
        };
    }
}

package io.pinfold.spring;

import io.pinfold.spring.internal.binding.Placeholders;
import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/**
 * The settings that were bound to one instance of a bean. Their texts show whether the next instance differs, and their
 * random values are passed on to it. Is filled by the thread that creates the instance, and only read afterwards.
 */
final class BoundSettings {
    /** A property, with the elements of its name as written. Names ignore case and dashes, but the keys of a map do not. */
    private record Property(List<String> spelling, Class<?> type) {}

    /** The resolved texts, with the names of random values in their place. */
    private final Map<Property, String> texts = new HashMap<>();
    /** Has copies of collections and arrays, because the instance may alter its own. */
    private final Map<Property, Object> randomValues = new HashMap<>();

    boolean hasSameTextsAs(BoundSettings other) {
        return texts.equals(other.texts);
    }

    boolean hasRandomValues() {
        return !randomValues.isEmpty();
    }

    /** {@return a handler that fills this object, and binds the previous value of each unchanged random setting} */
    BindHandler recorder(BindHandler parent, Placeholders placeholders, BoundSettings previous) {
        return new AbstractBindHandler(parent) {
            @Override
            public @Nullable Object onSuccess(
                    ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
                ConfigurationProperty setting = context.getConfigurationProperty();
                Object value = setting != null && name.equals(setting.getName())
                        ? add(name, target, placeholders.resolve(setting), result, previous)
                        : result;
                return super.onSuccess(name, target, context, value);
            }
        };
    }

    private static Property propertyOf(ConfigurationPropertyName name, Bindable<?> target) {
        return new Property(
                IntStream.range(0, name.getNumberOfElements())
                        .mapToObj(index -> name.getElement(index, ConfigurationPropertyName.Form.ORIGINAL))
                        .toList(),
                target.getType().toClass());
    }

    /** {@return the value to bind} */
    private Object add(
            ConfigurationPropertyName name,
            Bindable<?> target,
            Placeholders.Resolved setting,
            Object converted,
            BoundSettings previous) {
        Property property = propertyOf(name, target);
        texts.put(property, setting.text());
        if (!setting.isRandom()) {
            return converted;
        }
        Object drawn = setting.text().equals(previous.texts.get(property)) ? previous.randomValues.get(property) : null;
        Object value = drawn == null ? converted : restore(drawn, converted, target.getValue());
        randomValues.put(property, copyOf(value));
        return value;
    }

    /** The binder has already filled the collection that the getter returns, and its result may be a copy of that one. */
    private static Object restore(Object drawn, Object converted, @Nullable Supplier<?> getter) {
        if (!(drawn instanceof Collection<?> elements)) {
            return copyOf(drawn);
        }
        Object existing = getter == null ? null : getter.get();
        if (existing != null && converted.equals(existing)) {
            refill(existing, elements);
        }
        refill(converted, elements);
        return converted;
    }

    @SuppressWarnings("unchecked") // both belong to the same property
    private static void refill(Object collection, Collection<?> elements) {
        Collection<Object> own = (Collection<Object>) collection;
        own.clear();
        own.addAll(elements);
    }

    private static Object copyOf(Object value) {
        if (value.getClass().isArray()) {
            int length = Array.getLength(value);
            Object copy = Array.newInstance(value.getClass().getComponentType(), length);
            System.arraycopy(value, 0, copy, 0, length);
            return copy;
        }
        return value instanceof Collection<?> elements ? new ArrayList<>(elements) : value;
    }
}

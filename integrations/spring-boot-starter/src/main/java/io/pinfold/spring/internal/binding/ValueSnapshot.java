package io.pinfold.spring.internal.binding;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;

/** The contents of a value at one moment. It shows later changes, even those made in place. Immutable. */
final class ValueSnapshot {
    private final Map<Class<?>, List<Field>> openedTypes;
    /** Is null if the value could not be read. */
    private final @Nullable List<@Nullable Object> contents;

    /**
     * Reads a value. It looks into collections, maps, arrays and atomic variables.
     *
     * @param openedTypes the fields that count too, by class. Other objects may be services, and are compared with {@code equals}
     */
    ValueSnapshot(@Nullable Object value, Map<Class<?>, List<Field>> openedTypes) {
        this.openedTypes = openedTypes;
        this.contents = read(value);
    }

    static Map<Class<?>, List<Field>> allFields(Set<Class<?>> types) {
        Map<Class<?>, List<Field>> fields = new HashMap<>();
        types.forEach(type -> fields.put(type, BeanDefaults.fieldsOf(type)));
        return fields;
    }

    /** {@return the fields that the binder can fill} Others may be caches. */
    static Map<Class<?>, List<Field>> propertyFields(Set<Class<?>> types) {
        Map<Class<?>, List<Field>> fields = allFields(types);
        fields.forEach((type, all) -> all.removeIf(field -> !isProperty(type, field, types)));
        return fields;
    }

    private static boolean isProperty(Class<?> type, Field field, Set<Class<?>> nestedTypes) {
        String name = BeanProperty.uniform(field.getName());
        boolean isContainer =
                CollectionCopies.isCollectionOrMap(field.getType()) || nestedTypes.contains(field.getType());
        return type.isRecord()
                || BeanProperty.isSettable(type, name)
                || (name.startsWith("is") && BeanProperty.isSettable(type, name.substring(2)))
                || (isContainer && BeanProperty.find(type, name).getter() != null);
    }

    boolean matches(@Nullable Object value) {
        return contents != null && contents.equals(read(value));
    }

    private @Nullable List<@Nullable Object> read(@Nullable Object value) {
        List<@Nullable Object> found = new ArrayList<>();
        try {
            flatten(value, found, Collections.newSetFromMap(new IdentityHashMap<>()));
            return found;
        } catch (RuntimeException concurrentChange) {
            return null; // the application is changing it, so it matches nothing
        }
    }

    private void flatten(@Nullable Object value, List<@Nullable Object> found, Set<Object> seen) {
        List<?> parts = value == null ? null : partsOf(value);
        if (value == null || parts == null) {
            found.add(value);
            return;
        }
        found.add(value.getClass());
        if (seen.add(value)) {
            found.add(parts.size());
            parts.forEach(part -> flatten(part, found, seen));
        }
    }

    private @Nullable List<?> partsOf(Object value) {
        if (value instanceof Map<?, ?> map) {
            List<@Nullable Object> parts = new ArrayList<>();
            map.forEach((key, entry) -> Collections.addAll(parts, key, entry));
            return Collections.unmodifiableList(parts);
        } else if (value instanceof Collection<?> collection) {
            return Arrays.stream(collection.toArray()).toList();
        } else if (value.getClass().isArray()) {
            return Arrays.asList(ObjectUtils.toObjectArray(value));
        } else if (value instanceof AtomicReference<?> reference) {
            return Stream.ofNullable(reference.get()).toList();
        } else if (value instanceof AtomicInteger || value instanceof AtomicLong || value instanceof AtomicBoolean) {
            return List.of(value.toString());
        } else if (openedTypes.containsKey(value.getClass())) {
            return openedTypes.get(value.getClass()).stream()
                    .map(field -> ReflectionUtils.getField(field, value))
                    .toList();
        }
        return null;
    }
}

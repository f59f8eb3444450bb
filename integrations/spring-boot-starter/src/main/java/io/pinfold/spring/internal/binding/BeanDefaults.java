package io.pinfold.spring.internal.binding;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanInstantiationException;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.context.properties.NestedConfigurationProperty;
import org.springframework.core.CollectionFactory;
import org.springframework.objenesis.SpringObjenesis;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.unit.DataSize;

/**
 * The values that a bean had before Spring Boot bound properties to it, from its initializers, its constructor or its
 * {@code @Bean} method. They are read from its fields, because getters may be missing or have side effects. Immutable.
 */
final class BeanDefaults {
    private static final SpringObjenesis OBJENESIS = new SpringObjenesis();

    private final Object bean;
    /** If the object is a collection that cannot be constructed, a clone with its default elements. */
    private final @Nullable Object template;
    /** Has copies of maps and collections, and a {@code BeanDefaults} for each nested object with properties. */
    private final Map<Field, @Nullable Object> values = new LinkedHashMap<>();

    BeanDefaults(Object bean) {
        this(bean, Collections.newSetFromMap(new IdentityHashMap<>()));
    }

    private BeanDefaults(Object bean, Set<Object> seen) {
        this.bean = bean;
        this.template = CollectionCopies.needsConstructorArguments(bean) ? CollectionCopies.cloneOf(bean) : null;
        seen.add(bean);
        for (Field field : fieldsOf(ClassUtils.getUserClass(bean))) {
            Object value = ReflectionUtils.getField(field, bean);
            values.put(
                    field,
                    value != null && isNested(field, value) && !seen.contains(value)
                            ? new BeanDefaults(value, seen)
                            : copyOf(value));
        }
    }

    /** {@return the instance fields that can be read; those of the JDK's classes cannot} */
    static List<Field> fieldsOf(Class<?> type) {
        List<Field> fields = new ArrayList<>();
        ReflectionUtils.doWithFields(
                type, fields::add, field -> !Modifier.isStatic(field.getModifiers()) && field.trySetAccessible());
        return fields;
    }

    /** {@return whether binding replaces this object, instead of changing it} */
    static boolean isValue(@Nullable Object value) {
        if (value == null) {
            return true;
        }
        Class<?> type = value.getClass();
        return (BeanUtils.isSimpleValueType(type) && !type.getPackageName().startsWith("java.util.concurrent"))
                || type.getPackageName().equals("java.time")
                || type.isArray()
                || type.isRecord()
                || value instanceof DataSize;
    }

    /** This is the rule of Spring Boot's metadata. Other objects may be services that were injected. */
    private static boolean isNested(Field field, Object value) {
        return !isValue(value)
                && !value.getClass().isHidden()
                && !field.isSynthetic()
                && (value.getClass().isNestmateOf(field.getDeclaringClass())
                        || field.isAnnotationPresent(NestedConfigurationProperty.class))
                && !isSavedAsCopy(field, value);
    }

    /** A plain copy stands in for a collection that cannot be constructed, if the field can hold it. */
    private static boolean isSavedAsCopy(Field field, Object value) {
        return CollectionCopies.needsConstructorArguments(value)
                && field.getType().isInstance(copyOf(value));
    }

    private static @Nullable Object copyOf(@Nullable Object value) {
        Object ofSameClass =
                CollectionCopies.isOfJdk(value) ? CollectionCopies.of(value) : null; // others may be services
        if (ofSameClass != null) {
            return ofSameClass;
        }
        if (value instanceof Map<?, ?> map) {
            Map<Object, Object> copy = CollectionFactory.createApproximateMap(map, map.size());
            copy.putAll(map);
            return copy;
        }
        if (value instanceof Collection<?> collection) {
            Collection<Object> copy = CollectionFactory.createApproximateCollection(collection, collection.size());
            copy.addAll(collection);
            return copy;
        }
        return value;
    }

    /** {@return the bean itself, without its proxies} */
    Object bean() {
        return bean;
    }

    /** {@return a new object of the bean's class with these values, as a new instance of the application would have it} */
    Object newInstance() {
        Class<?> type = ClassUtils.getUserClass(bean);
        Object instance;
        try {
            instance = BeanUtils.instantiateClass(type);
        } catch (BeanInstantiationException e) {
            // Its constructor has parameters.
            Object clone = template == null ? null : CollectionCopies.cloneOf(template);
            instance = clone != null ? clone : OBJENESIS.newInstance(type);
        }
        restoreIn(instance);
        return instance;
    }

    /** Writes a final field only if there is no other way, because Java 26 warns of that. */
    private void restoreIn(Object instance) {
        values.forEach((field, saved) -> {
            Object constructed = ReflectionUtils.getField(field, instance);
            boolean isFinal = Modifier.isFinal(field.getModifiers());
            if (!(saved instanceof BeanDefaults nested)) {
                Object value = copyOf(saved);
                if (replaces(value, constructed)
                        && !isBetterThanCopy(field, constructed, value)
                        && ClassUtils.isAssignableValue(field.getType(), value)
                        && !(isFinal && restoreInPlace(field, constructed, value))) {
                    ReflectionUtils.setField(field, instance, value);
                }
            } else if (constructed == null
                    || !(nested.isSharedWith(constructed) || CollectionCopies.needsConstructorArguments(constructed))) {
                if (isFinal && constructed != null && constructed.getClass() == nested.bean.getClass()) {
                    nested.restoreIn(constructed);
                } else {
                    ReflectionUtils.setField(field, instance, nested.newInstance());
                }
            }
        });
    }

    /** {@return whether the constructor's object now equals the default} It is refilled if it is a collection of the copy's class. */
    @SuppressWarnings({"ReferenceEquality", "unchecked"}) // both values belong to the same field
    private boolean restoreInPlace(Field field, @Nullable Object constructed, @Nullable Object copy) {
        if (constructed == null || copy == null || isValue(constructed)) {
            return Objects.deepEquals(constructed, copy);
        }
        if (constructed == ReflectionUtils.getField(field, bean)) {
            return false; // binding the new object would change the bean
        }
        if (constructed.getClass() != copy.getClass()) {
            return constructed.equals(copy);
        }
        if (constructed instanceof Map<?, ?> map) {
            map.clear();
            ((Map<Object, Object>) map).putAll((Map<?, ?>) copy);
        } else {
            ((Collection<?>) constructed).clear();
            ((Collection<Object>) constructed).addAll((Collection<?>) copy);
        }
        return true;
    }

    @SuppressWarnings("ReferenceEquality")
    private boolean isSharedWith(@Nullable Object other) {
        return bean == other;
    }

    /** A deletion hands this value to the bean, and a copy of another class might not be thread-safe. */
    @SuppressWarnings("ReferenceEquality")
    private boolean isBetterThanCopy(Field field, @Nullable Object constructed, @Nullable Object copy) {
        return (constructed instanceof Set || constructed instanceof Map)
                && (CollectionCopies.isOpaqueWrapper(constructed)
                        || CollectionCopies.isSynchronizedMap(constructed)
                        || constructed.getClass().isNestmateOf(field.getDeclaringClass()))
                && constructed != ReflectionUtils.getField(field, bean)
                && constructed.equals(copy);
    }

    /** A mutable object of the bean may have been changed since, so that of the constructor is closer to the default. */
    private static boolean replaces(@Nullable Object saved, @Nullable Object constructed) {
        if (constructed == null) {
            return true;
        }
        if (saved instanceof Map<?, ?> map) {
            return map.values().stream().allMatch(BeanDefaults::isValue);
        }
        if (saved instanceof Collection<?> collection) {
            return collection.stream().allMatch(BeanDefaults::isValue);
        }
        return isValue(saved) && isValue(constructed);
    }
}

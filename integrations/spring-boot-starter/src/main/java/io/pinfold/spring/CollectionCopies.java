package io.pinfold.spring;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.core.CollectionFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Copies collections and maps without changing their class, so that a thread-safe one stays thread-safe. Stateless. */
final class CollectionCopies {
    private static final Class<?> SYNCHRONIZED_LIST =
            Collections.synchronizedList(new ArrayList<>()).getClass();

    private CollectionCopies() {}

    static boolean isCollectionOrMap(Class<?> type) {
        return Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type);
    }

    static boolean isOfJdk(@Nullable Object value) {
        return value != null && value.getClass().getPackageName().startsWith("java.");
    }

    /** {@return whether this is a mutable view of a collection whose class, and so whose order, is hidden} */
    static boolean isOpaqueWrapper(Object value) {
        return Collections.synchronizedCollection(List.of()).getClass().isInstance(value)
                || Collections.newSetFromMap(new HashMap<>()).getClass().isInstance(value);
    }

    static boolean isSynchronizedMap(Object value) {
        return Collections.synchronizedMap(Map.of()).getClass().isInstance(value);
    }

    /** An anonymous subclass is an example. The JDK's collections are corrupt if their constructor is bypassed. */
    static boolean needsConstructorArguments(Object value) {
        return isCollectionOrMap(value.getClass())
                && Arrays.stream(value.getClass().getDeclaredConstructors())
                        .allMatch(each -> each.getParameterCount() > 0);
    }

    /** {@return a shallow copy of the same class; null if there is none, as for an unmodifiable list} */
    static @Nullable Object of(@Nullable Object value) {
        if (value == null || !isCollectionOrMap(value.getClass())) {
            return null;
        }
        try {
            Method clone = ClassUtils.getMethodIfAvailable(value.getClass(), "clone");
            return clone != null && isOfJdk(value) && clone.canAccess(value)
                    ? ReflectionUtils.invokeMethod(clone, value) // keeps a comparator, or the type of an enum
                    : construct(value);
        } catch (RuntimeException noConstructor) {
            return null; // the caller continues with the original
        }
    }

    private static Object construct(Object value) {
        if (value instanceof Map<?, ?> map) {
            Map<Object, Object> copy = CollectionFactory.createMap(map.getClass(), map.size());
            copy.putAll(map);
            return copy;
        }
        Collection<?> elements = (Collection<?>) value;
        if (SYNCHRONIZED_LIST.isInstance(value)) {
            return Collections.synchronizedList(new ArrayList<>(elements));
        }
        Collection<Object> copy = value instanceof ConcurrentHashMap.KeySetView
                ? ConcurrentHashMap.newKeySet()
                : CollectionFactory.createCollection(value.getClass(), elements.size());
        copy.addAll(elements);
        return copy;
    }
}

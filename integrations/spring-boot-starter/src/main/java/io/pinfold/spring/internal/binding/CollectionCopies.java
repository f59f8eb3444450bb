package io.pinfold.spring.internal.binding;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArraySet;
import org.jspecify.annotations.Nullable;
import org.springframework.core.CollectionFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Copies collections and maps without changing their class, so that a thread-safe one stays thread-safe. Stateless. */
final class CollectionCopies {
    private static final Class<?> SYNCHRONIZED_LIST =
            Collections.synchronizedList(new ArrayList<>()).getClass();
    /** The classes without {@code clone} that have neither a comparator nor a capacity. */
    private static final Set<Class<?>> PLAIN = Set.of(
            SYNCHRONIZED_LIST,
            ConcurrentHashMap.class,
            ConcurrentHashMap.KeySetView.class,
            ConcurrentLinkedDeque.class,
            ConcurrentLinkedQueue.class,
            CopyOnWriteArraySet.class);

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

    /** {@return a shallow copy of the same class; null if it might behave differently, as for a bounded queue} */
    static @Nullable Object of(@Nullable Object value) {
        if (value == null || !isCollectionOrMap(value.getClass())) {
            return null;
        }
        try {
            if (isOfJdk(value)) {
                return PLAIN.contains(value.getClass()) ? construct(value) : cloneOf(value);
            }
            return differsOnlyInElements(value.getClass()) ? construct(value) : null;
        } catch (RuntimeException noConstructor) {
            return null; // the caller continues with the original
        }
    }

    /** {@return a clone, which keeps a comparator and shares what the fields of a subclass refer to; null if there is none} */
    static @Nullable Object cloneOf(Object value) {
        Method clone = ClassUtils.getMethodIfAvailable(value.getClass(), "clone");
        return clone != null && clone.canAccess(value) ? ReflectionUtils.invokeMethod(clone, value) : null;
    }

    private static boolean differsOnlyInElements(Class<?> type) {
        return BeanDefaults.fieldsOf(type).isEmpty()
                && Arrays.stream(type.getDeclaredConstructors()).allMatch(each -> each.getParameterCount() == 0);
    }

    private static Object construct(Object value) {
        if (value instanceof Map<?, ?> map) {
            Map<Object, Object> copy = CollectionFactory.createMap(map.getClass(), map.size());
            copy.clear(); // a constructor may add defaults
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
        copy.clear();
        copy.addAll(elements);
        return copy;
    }
}

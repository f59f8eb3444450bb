package io.pinfold.spring.internal.binding;

import static java.util.Objects.requireNonNull;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collection;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** A property of a class with {@code @ConfigurationProperties}, or of a nested one. Any of its members may be missing. Immutable. */
record BeanProperty(
        @Nullable Method getter,
        @Nullable Method setter,
        @Nullable Field field) {
    /**
     * Gives one property the value that it has in another object of the same class. The property never has a third value in
     * between, and all other properties stay as they are.
     *
     * @param name the full name of the property, or of an entry of it
     * @param depth the number of elements of the name that lead to the two objects
     */
    static void copy(Object from, Object to, ConfigurationPropertyName name, int depth) {
        BeanProperty property = find(from.getClass(), name.getElement(depth, ConfigurationPropertyName.Form.UNIFORM));
        if (property.getter() == null && property.field() == null) {
            return;
        }
        Object wanted = property.read(from);
        Object present = property.read(to);
        boolean isNested = depth + 1 < name.getNumberOfElements()
                && !BeanDefaults.isValue(wanted)
                && !(wanted instanceof Map || wanted instanceof Collection);
        if (isNested && wanted != null && wanted.getClass().isInstance(present)) {
            copy(wanted, requireNonNull(present), name, depth + 1);
            return;
        }
        try {
            property.write(to, present, wanted);
        } catch (RuntimeException refused) {
            // A bean that refuses each call of the setter has never taken the deleted value.
            if (!Objects.deepEquals(wanted, present)) {
                throw refused;
            }
        }
    }

    /** {@return whether the binder finds a setter, whose type may differ from that of the getter} */
    static boolean isSettable(Class<?> type, String name) {
        return methods(type, Set.of("set" + name), 1)
                .anyMatch(
                        each -> !Modifier.isPrivate(each.getModifiers()) && !Modifier.isProtected(each.getModifiers()));
    }

    static BeanProperty find(Class<?> type, String name) {
        Field field = BeanDefaults.fieldsOf(type).stream()
                .filter(each -> uniform(each.getName()).equals(name))
                .findFirst()
                .orElse(null);
        Method getter = accessor(type, Set.of("get" + name, "is" + name), 0, null);
        Class<?> valueType = getter != null ? getter.getReturnType() : field != null ? field.getType() : null;
        Method setter = accessor(type, Set.of("set" + name), 1, valueType);
        return new BeanProperty(getter, setter, field);
    }

    private static @Nullable Method accessor(
            Class<?> type, Set<String> names, int parameters, @Nullable Class<?> valueType) {
        return methods(type, names, parameters)
                .filter(each -> valueType == null || ClassUtils.isAssignable(each.getParameterTypes()[0], valueType))
                .filter(each -> !Modifier.isStatic(each.getModifiers()) && each.trySetAccessible())
                .findFirst()
                .orElse(null);
    }

    private static Stream<Method> methods(Class<?> type, Set<String> names, int parameters) {
        return Arrays.stream(ReflectionUtils.getUniqueDeclaredMethods(
                type,
                ReflectionUtils.USER_DECLARED_METHODS.and(
                        each -> each.getParameterCount() == parameters && names.contains(uniform(each.getName())))));
    }

    static String uniform(String name) {
        return name.replace("_", "").toLowerCase(Locale.ROOT);
    }

    private @Nullable Object read(Object bean) {
        return getter != null
                ? ReflectionUtils.invokeMethod(getter, bean)
                : ReflectionUtils.getField(requireNonNull(field), bean);
    }

    @SuppressWarnings("unchecked") // both values belong to the same property
    private void write(Object bean, @Nullable Object present, @Nullable Object wanted) {
        if (setter != null && wanted != null) {
            ReflectionUtils.invokeMethod(setter, bean, wanted);
        } else if (present instanceof Map<?, ?> entries && wanted instanceof Map<?, ?> wantedEntries) {
            ((Map<Object, Object>) entries).putAll(wantedEntries);
            entries.keySet().retainAll(wantedEntries.keySet());
        } else if (present instanceof Collection<?> elements && wanted instanceof Collection<?> wantedElements) {
            elements.clear();
            ((Collection<Object>) elements).addAll(wantedElements);
        } else if (field != null && ClassUtils.isAssignableValue(field.getType(), wanted)) {
            ReflectionUtils.setField(field, bean, wanted); // Spring Boot never passes null, so a setter may refuse it
        } else if (setter != null) {
            ReflectionUtils.invokeMethod(setter, bean, new Object[] {null});
        }
    }
}

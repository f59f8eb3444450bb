package io.pinfold.spring.internal.binding;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.util.ReflectionUtils;

/**
 * Finds the property of a bean, or of a nested object, that a setting belongs to. A collection or an immutable object counts
 * as one property. Getters may have side effects, so it calls only those that the binder calls too. Thread-safe.
 */
final class PropertyLocator {
    /** A property of one object. */
    record Location(ConfigurationPropertyName name, Object owner, Members members) {
        boolean isReadable() {
            return members.field() != null || (members.getter() != null && members.isCollection());
        }

        /** {@return the present value; null if it is not readable} */
        @Nullable
        Object value() {
            return isReadable() ? members.read(owner) : null;
        }
    }

    /** What a class has for one property. */
    record Members(@Nullable Field field, @Nullable Method getter, boolean hasSetter) {
        boolean isCollection() {
            return getter != null
                    ? CollectionCopies.isCollectionOrMap(getter.getReturnType())
                    : field != null && CollectionCopies.isCollectionOrMap(field.getType());
        }

        private @Nullable Object read(Object owner) {
            if (field != null) {
                return ReflectionUtils.getField(field, owner);
            }
            try {
                return getter == null ? null : ReflectionUtils.invokeMethod(getter, owner);
            } catch (RuntimeException e) {
                return null; // the binder also tolerates a getter that fails while there is no value
            }
        }
    }

    private record Key(Class<?> type, String property) {}

    private final int prefixLength;
    private final Map<Key, Members> known = new ConcurrentHashMap<>();

    PropertyLocator(ConfigurationPropertyName prefix) {
        this.prefixLength = prefix.getNumberOfElements();
    }

    /** {@return the innermost property on the way to a setting that the binder can change; null if there is none} */
    @Nullable
    Location locate(Object bean, ConfigurationPropertyName setting) {
        Location found = null;
        Object owner = bean;
        for (int index = prefixLength; index < setting.getNumberOfElements(); index++) {
            if (owner == null || BeanDefaults.isValue(owner) || CollectionCopies.isCollectionOrMap(owner.getClass())) {
                break;
            }
            Key key = new Key(owner.getClass(), setting.getElement(index, ConfigurationPropertyName.Form.UNIFORM));
            Members members = known.computeIfAbsent(key, PropertyLocator::find);
            if (members.hasSetter() || (members.getter() != null && members.isCollection())) {
                found = new Location(setting.chop(index + 1), owner, members);
            }
            boolean isNested =
                    index + 1 < setting.getNumberOfElements() && members.getter() != null && !members.isCollection();
            owner = isNested ? members.read(owner) : null;
        }
        return found;
    }

    /** If no field has the name of a property, its field is the only one that holds the value that was just set. */
    Location withFieldOf(Location location, @Nullable Object value) {
        if (location.isReadable() || value == null) {
            return location;
        }
        Object owner = location.owner();
        List<Field> holders = BeanDefaults.fieldsOf(owner.getClass()).stream()
                .filter(field -> Objects.equals(value, ReflectionUtils.getField(field, owner)))
                .toList();
        if (holders.size() != 1) {
            return location;
        }
        Members members = new Members(holders.get(0), location.members().getter(), true);
        known.put(
                new Key(owner.getClass(), location.name().getLastElement(ConfigurationPropertyName.Form.UNIFORM)),
                members);
        return new Location(location.name(), owner, members);
    }

    private static Members find(Key key) {
        BeanProperty property = BeanProperty.find(key.type(), key.property());
        return new Members(property.field(), property.getter(), BeanProperty.isSettable(key.type(), key.property()));
    }
}

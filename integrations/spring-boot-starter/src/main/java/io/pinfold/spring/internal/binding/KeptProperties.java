package io.pinfold.spring.internal.binding;

import io.pinfold.spring.internal.binding.BindingTrace.Setting;
import io.pinfold.spring.internal.binding.PropertyLocator.Location;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/**
 * Decides which properties of a bean a new binding leaves alone. All other setters are called, because one may depend on
 * another. A property is kept only if its settings are unchanged, and it is a random collection, is a collection without a
 * setter, or was altered by the application after the last binding. Other random values are set again as they were drawn.
 *
 * <p>The first binding may run in another thread; the later ones run one at a time.
 */
final class KeptProperties {
    /** What the binder gave to a property. */
    private record Bound(
            Map<ConfigurationPropertyName, Set<Setting>> settings,
            ValueSnapshot value,
            @Nullable Object random) {
        /** A setter may have changed a collection or an array in place, so it must not get the same one again. */
        boolean hasRandomElements() {
            return random != null
                    && (random.getClass().isArray() || CollectionCopies.isCollectionOrMap(random.getClass()));
        }
    }

    /**
     * A property before a change. Requests may be writing the fields of its elements, so those count only in an unaltered
     * collection without a setter, where they show that another setter has edited the same elements again.
     */
    private record Before(ValueSnapshot value, boolean isAltered) {}

    private final Object bean;
    private final PropertyLocator locator;
    private final PlainSetters setters = new PlainSetters();
    private final Map<ConfigurationPropertyName, Bound> bound = new ConcurrentHashMap<>();
    private final Map<ConfigurationPropertyName, Before> before = new HashMap<>();
    /** Until the init methods have run, the properties with all fields of their elements. */
    private final Map<ConfigurationPropertyName, ValueSnapshot> beforeInit = new ConcurrentHashMap<>();

    KeptProperties(Object bean, ConfigurationPropertyName prefix) {
        this.bean = bean;
        this.locator = new PropertyLocator(prefix);
    }

    /** Records the binding that precedes the init methods. */
    void afterFirstBinding(BindingTrace trace) {
        afterBinding(trace, Set.of());
        Map<Class<?>, List<Field>> fields = ValueSnapshot.allFields(trace.nestedTypes());
        bound.keySet().forEach(name -> beforeInit.put(name, new ValueSnapshot(valueOf(bean, name), fields)));
    }

    /** Whatever an init method has stored in an element is an alteration, because nothing would compute it again. */
    void afterInitMethods() {
        beforeInit.forEach((name, value) -> {
            if (!value.matches(valueOf(bean, name))) {
                bound.computeIfPresent(name, (same, last) -> new Bound(last.settings(), value, last.random()));
            }
        });
        beforeInit.clear();
    }

    /** {@return the value of a property, in the bean or in a trial object} */
    @Nullable
    Object valueOf(Object root, ConfigurationPropertyName name) {
        Location location = locate(root, name);
        return location == null ? null : location.value();
    }

    /** Records a successful binding. The kept properties still count as altered afterwards. */
    void afterBinding(BindingTrace trace, Set<ConfigurationPropertyName> kept) {
        bound.keySet().retainAll(kept);
        Map<Class<?>, List<Field>> fields = ValueSnapshot.propertyFields(trace.nestedTypes());
        for (ConfigurationPropertyName setting : trace.values().keySet()) {
            Location location = locator.locate(bean, setting);
            if (location != null && !bound.containsKey(location.name())) {
                ConfigurationPropertyName name = location.name();
                Object value =
                        locator.withFieldOf(location, trace.values().get(name)).value();
                bound.put(
                        name,
                        new Bound(trace.settingsOf(name), new ValueSnapshot(value, fields), trace.randomValueOf(name)));
            }
        }
    }

    /** Finds the altered properties, before a change calls any setter. */
    void beforeChange() {
        before.clear();
        bound.forEach((name, last) -> {
            Location location = locate(bean, name);
            if (location == null) {
                return;
            }
            Object value = location.value();
            boolean isAltered = !last.value().matches(value);
            boolean hasSetter = location.members().hasSetter();
            ValueSnapshot present = hasSetter || isAltered ? new ValueSnapshot(value, Map.of()) : last.value();
            before.put(name, new Before(present, isAltered));
            if ((isAltered || !hasSetter || last.hasRandomElements()) && reachesCustomSetter(name)) {
                bound.remove(name);
            }
        });
    }

    /**
     * {@return whether a property is inside a nested object whose setter does more than store it} Such a setter needs the
     * object as it is configured, and not with a password that an init method has erased. The binder would also skip it if
     * all properties of the object were kept.
     */
    private boolean reachesCustomSetter(ConfigurationPropertyName name) {
        Location nested = locator.locate(bean, name.getParent());
        if (nested == null) {
            return false;
        }
        String property = nested.name().getLastElement(ConfigurationPropertyName.Form.UNIFORM);
        Method setter = BeanProperty.find(nested.owner().getClass(), property).setter();
        return setter == null
                || !setters.isPlain(setter, nested.owner().getClass())
                || reachesCustomSetter(nested.name());
    }

    /** What a rejected change has set before it failed must not count as the work of the application. */
    void afterRejection() {
        bound.keySet().removeIf(this::isOverwritten);
    }

    /** {@return the property with exactly this name, in the bean or in a trial object} */
    @Nullable
    Location locate(Object root, ConfigurationPropertyName name) {
        Location location = locator.locate(root, name);
        return location != null && location.name().equals(name) ? location : null;
    }

    /** {@return whether a property belongs to the bean} A trial object may share nested objects with it. */
    @SuppressWarnings("ReferenceEquality")
    boolean isInUse(Location location) {
        Location own = locate(bean, location.name());
        return own != null && own.owner() == location.owner();
    }

    /**
     * Stops keeping the altered properties that a trial object shares with the bean, because they may be what makes it invalid.
     *
     * @return whether there were any
     */
    boolean forgetAlteredIn(Object trialObject) {
        return bound.keySet().removeIf(name -> {
            Location location = locate(trialObject, name);
            return location != null && isAltered(name) && isInUse(location);
        });
    }

    /** {@return whether the last binding has used a setting} */
    boolean wasBound(ConfigurationPropertyName setting) {
        Location location = locator.locate(bean, setting);
        Bound last = location == null ? null : bound.get(location.name());
        return last != null && last.settings().containsKey(setting);
    }

    boolean isUnchanged(ConfigurationPropertyName name, BindingTrace trace) {
        Bound last = bound.get(name);
        return last != null && last.settings().equals(trace.settingsOf(name));
    }

    /** {@return the random value that a property got from the same settings, if its setter can take it again} */
    @Nullable
    Object drawnValue(ConfigurationPropertyName name, BindingTrace trace) {
        Bound last = bound.get(name);
        return last == null || last.random() == null || last.hasRandomElements() || !isUnchanged(name, trace)
                ? null
                : last.random();
    }

    boolean isAltered(ConfigurationPropertyName name) {
        Before state = before.get(name);
        return state != null && state.isAltered();
    }

    /** {@return whether a property has changed during the present change, as through the setter of another one} */
    boolean isOverwritten(ConfigurationPropertyName name) {
        Before state = before.get(name);
        Location location = locate(bean, name);
        return state == null || location == null || !state.value().matches(location.value());
    }

    /** Decides on a property whose settings the binder has read. {@return whether it is left alone} */
    boolean keeps(Location location, BindingTrace trace) {
        ConfigurationPropertyName name = location.name();
        if (!isUnchanged(name, trace)) {
            if (!location.isReadable()) {
                bound.remove(name); // after a rejection, nothing would show that it was set
            }
            return false;
        }
        Bound last = bound.get(name);
        boolean isRandom = last != null && last.hasRandomElements() && location.isReadable();
        return (isRandom || !location.members().hasSetter() || isAltered(name)) && !isOverwritten(name);
    }
}

package io.pinfold.spring;

import io.pinfold.spring.BindingTrace.Setting;
import io.pinfold.spring.PropertyLocator.Location;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/**
 * Decides which properties of a bean a new binding leaves alone. All other setters are called, because one may depend on
 * another. A property is kept only if its settings are unchanged, and it is random, is a collection without a setter, or was
 * altered by the application after the last binding.
 *
 * <p>The first binding may run in another thread; the later ones run one at a time.
 */
final class KeptProperties {
    /** What the binder gave to a property. */
    private record Bound(Map<ConfigurationPropertyName, Setting> settings, ValueSnapshot value) {}

    /** A property before a change, without the fields of its elements, which requests may be writing. */
    private record Before(ValueSnapshot value, boolean isAltered) {}

    private final Object bean;
    private final PropertyLocator locator;
    private final Map<ConfigurationPropertyName, Bound> bound = new ConcurrentHashMap<>();
    private final Map<ConfigurationPropertyName, Before> before = new HashMap<>();

    KeptProperties(Object bean, ConfigurationPropertyName prefix) {
        this.bean = bean;
        this.locator = new PropertyLocator(prefix);
    }

    /** Records a successful binding, before any init method runs. The kept properties still count as altered afterwards. */
    void afterBinding(BindingTrace trace, Set<ConfigurationPropertyName> kept) {
        bound.keySet().retainAll(kept);
        for (ConfigurationPropertyName setting : trace.values().keySet()) {
            Location location = locator.locate(bean, setting);
            if (location != null && !bound.containsKey(location.name())) {
                ConfigurationPropertyName name = location.name();
                Object value =
                        locator.withFieldOf(location, trace.values().get(name)).value();
                bound.put(name, new Bound(trace.settingsOf(name), new ValueSnapshot(value, trace.nestedTypes())));
            }
        }
    }

    /** Finds the altered properties, before a change calls any setter. */
    void beforeChange() {
        before.clear();
        bound.forEach((name, last) -> {
            Location location = locate(bean, name);
            if (location != null) {
                Object value = location.value();
                before.put(
                        name,
                        new Before(
                                new ValueSnapshot(value, Set.of()),
                                !last.value().matches(value)));
            }
        });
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
        boolean isRandom = trace.settingsOf(name).values().stream().anyMatch(Setting::isRandom);
        return (isRandom || !location.members().hasSetter() || isAltered(name)) && !isOverwritten(name);
    }
}

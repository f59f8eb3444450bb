package io.pinfold.spring;

import io.pinfold.spring.PropertyLocator.Location;
import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.util.ReflectionUtils;

/**
 * Finds, on the trial object, the setters that derive other fields from a nested object. Such a setter needs the object as
 * it is configured, and not with a password that an init method has erased, so its alterations are not {@linkplain
 * KeptProperties kept}. Not thread-safe.
 */
final class DerivingSetters extends AbstractBindHandler {
    /** A call of a setter, with the other fields of its object before the call. */
    private record Call(Location location, Object argument, Map<Field, ValueSnapshot> before) {
        @SuppressWarnings("ReferenceEquality")
        boolean hasDerivedAField() {
            return before.entrySet().stream().anyMatch(field -> {
                Object value = ReflectionUtils.getField(field.getKey(), location.owner());
                return value != argument && !field.getValue().matches(value);
            });
        }
    }

    private final KeptProperties properties;
    private final Object bean;
    private final Object trialObject;
    /** The binder calls a setter after {@link #onSuccess}, so its effects are visible at the next property. */
    private @Nullable Call pending;

    DerivingSetters(BindHandler rebinding, KeptProperties properties, Object bean, Object trialObject) {
        super(rebinding);
        this.properties = properties;
        this.bean = bean;
        this.trialObject = trialObject;
    }

    @Override
    public <T> @Nullable Bindable<T> onStart(ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
        examinePendingCall();
        return super.onStart(name, target, context);
    }

    @Override
    public @Nullable Object onSuccess(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
        examinePendingCall();
        Location location = BeanDefaults.isValue(result) ? null : properties.locate(trialObject, name);
        if (location != null && !properties.withheldBelow(name).isEmpty()) {
            pending = new Call(location, result, otherFields(location));
        }
        return super.onSuccess(name, target, context, result);
    }

    /** The setter may configure another object, such as a client, so the fields of those objects count too. */
    private Map<Field, ValueSnapshot> otherFields(Location location) {
        Map<Field, ValueSnapshot> fields = new HashMap<>();
        for (Field field : BeanDefaults.fieldsOf(location.owner().getClass())) {
            if (!field.equals(location.members().field())) {
                Object value = ReflectionUtils.getField(field, location.owner());
                Set<Class<?>> opened = value == null || BeanDefaults.isValue(value) || isShared(location, field, value)
                        ? Set.of()
                        : Set.of(value.getClass());
                fields.put(field, new ValueSnapshot(value, ValueSnapshot.allFields(opened)));
            }
        }
        return fields;
    }

    /** {@return whether the bean has the same object} It may be a service that is large, or that other threads change. */
    @SuppressWarnings("ReferenceEquality")
    private boolean isShared(Location location, Field field, Object value) {
        Location inUse = properties.locate(bean, location.name());
        return inUse != null
                && field.getDeclaringClass().isInstance(inUse.owner())
                && ReflectionUtils.getField(field, inUse.owner()) == value;
    }

    private void examinePendingCall() {
        Call call = pending;
        pending = null;
        if (call != null && call.hasDerivedAField()) {
            properties.withheldBelow(call.location().name()).forEach(properties::forget);
        }
    }
}

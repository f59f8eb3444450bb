package io.pinfold.spring;

import io.pinfold.spring.PropertyLocator.Location;
import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.util.ReflectionUtils;

/**
 * Calls the setter of a nested object whose properties are all {@linkplain KeptProperties kept}. The binder skips that setter
 * because it has bound nothing, but the setter may derive a value from a property that has changed. Not thread-safe.
 */
final class EnclosingSetters extends AbstractBindHandler {
    private final KeptProperties properties;
    private final Object bean;
    /** The nested objects that contain a kept property. */
    private final Set<ConfigurationPropertyName> enclosing = new HashSet<>();

    EnclosingSetters(BindHandler rebinding, KeptProperties properties, Object bean) {
        super(rebinding);
        this.properties = properties;
        this.bean = bean;
    }

    @Override
    public @Nullable Object onSuccess(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
        Object value = super.onSuccess(name, target, context, result);
        if (value == null) {
            enclosing.add(name.getParent());
        }
        return value;
    }

    @Override
    public void onFinish(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, @Nullable Object result)
            throws Exception {
        super.onFinish(name, target, context, result);
        if (result == null && enclosing.contains(name)) {
            enclosing.add(name.getParent());
            Location location = properties.locate(bean, name);
            if (location != null) {
                setAgain(location);
            }
        }
    }

    private static void setAgain(Location location) {
        Object owner = location.owner();
        BeanProperty property = BeanProperty.find(
                owner.getClass(), location.name().getLastElement(ConfigurationPropertyName.Form.UNIFORM));
        Method getter = property.getter();
        Method setter = property.setter();
        if (getter != null && setter != null) {
            ReflectionUtils.invokeMethod(setter, owner, ReflectionUtils.invokeMethod(getter, owner));
        }
    }
}

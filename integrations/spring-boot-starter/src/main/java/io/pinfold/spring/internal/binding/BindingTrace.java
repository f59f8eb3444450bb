package io.pinfold.spring.internal.binding;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/** Records what the binder does in one binding of a bean, and changes nothing. Not thread-safe. */
public final class BindingTrace extends AbstractBindHandler {
    /**
     * The text of a setting, as in {@link Placeholders.Resolved}.
     *
     * @param spelling the elements of its name as written. Names ignore case and dashes, but the keys of a map do not
     */
    record Setting(List<String> spelling, String text, boolean isRandom) {}

    private final Placeholders placeholders;
    /** For each name, the settings at or below it. */
    private final Map<ConfigurationPropertyName, Map<ConfigurationPropertyName, Set<Setting>>> settings =
            new HashMap<>();

    private final Map<ConfigurationPropertyName, Object> values = new HashMap<>();
    private final Map<ConfigurationPropertyName, Object> randomValues = new HashMap<>();
    private final Set<ConfigurationPropertyName> empty = new HashSet<>();
    private final Set<Class<?>> nestedTypes = new HashSet<>();

    public BindingTrace(BindHandler parent, Placeholders placeholders) {
        super(parent);
        this.placeholders = placeholders;
    }

    @Override
    public @Nullable Object onSuccess(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
        if (recordSetting(name, context)) {
            values.put(name, result);
        } else if (context.getDepth() > 0) {
            nestedTypes.add(result.getClass());
        }
        if (settingsOf(name).values().stream().flatMap(Set::stream).anyMatch(Setting::isRandom)) {
            randomValues.put(name, result);
        }
        return super.onSuccess(name, target, context, result);
    }

    @Override
    public void onFinish(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, @Nullable Object result)
            throws Exception {
        ConfigurationProperty property = context.getConfigurationProperty();
        if (property != null && name.equals(property.getName()) && !values.containsKey(name)) {
            empty.add(name);
        }
        super.onFinish(name, target, context, result);
    }

    /** Records the setting with exactly this name. {@return whether the binder has just read such a setting} */
    boolean recordSetting(ConfigurationPropertyName name, BindContext context) {
        ConfigurationProperty property = context.getConfigurationProperty();
        if (property == null || !name.equals(property.getName())) {
            return false;
        }
        Placeholders.Resolved resolved = placeholders.resolve(property);
        List<String> spelling = IntStream.range(0, name.getNumberOfElements())
                .mapToObj(index -> name.getElement(index, ConfigurationPropertyName.Form.ORIGINAL))
                .toList();
        Set<Setting> variants = new HashSet<>(settingsOf(name).getOrDefault(name, Set.of()));
        variants.add(new Setting(spelling, resolved.text(), resolved.isRandom()));
        Set<Setting> compact = Set.copyOf(variants);
        for (int length = 1; length <= name.getNumberOfElements(); length++) {
            settings.computeIfAbsent(name.chop(length), first -> new HashMap<>())
                    .put(name, compact);
        }
        return true;
    }

    /** {@return the settings at or below a name that the binder has used so far} */
    Map<ConfigurationPropertyName, Set<Setting>> settingsOf(ConfigurationPropertyName name) {
        return settings.getOrDefault(name, Map.of());
    }

    /** {@return the converted value of each setting that has one} */
    Map<ConfigurationPropertyName, Object> values() {
        return values;
    }

    /** {@return what was bound to a name, if a setting at or below it is random} */
    @Nullable
    Object randomValueOf(ConfigurationPropertyName name) {
        return randomValues.get(name);
    }

    /** {@return the settings that yield no value, as an empty text does for a number} The binder ignores them. */
    Set<ConfigurationPropertyName> emptySettings() {
        return empty;
    }

    /** {@return the classes of the objects that the binder has filled from several settings} */
    Set<Class<?>> nestedTypes() {
        return nestedTypes;
    }
}

package io.pinfold.spring.internal.binding;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.RandomValuePropertySource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/** Knows to which properties the settings below each prefix refer with placeholders. Thread-safe. */
public final class Placeholders {
    /**
     * A setting with its placeholders resolved.
     *
     * @param text has the names of random values in their place, so that two readings are equal. If a random value
     *     chooses a property, nothing shows whether that property has changed, and no two readings are equal
     * @param references the properties to which it refers, directly or through others, whether or not they exist
     */
    public record Resolved(String text, boolean isRandom, Set<ConfigurationPropertyName> references) {}

    private final ConfigurableEnvironment environment;
    private final Map<ConfigurationPropertyName, Set<ConfigurationPropertyName>> referencesByPrefix =
            new ConcurrentHashMap<>();

    public Placeholders(ConfigurableEnvironment environment) {
        this.environment = environment;
    }

    /** {@return whether a binding of the prefix has referred to one of the properties} */
    public boolean refersToAny(ConfigurationPropertyName prefix, List<String> properties) {
        Set<ConfigurationPropertyName> references = referencesByPrefix.get(prefix);
        return references != null
                && properties.stream()
                        .anyMatch(each -> references.contains(ConfigurationPropertyName.adapt(each, '.')));
    }

    /** {@return a handler that records the references of one binding, even if it fails} */
    public BindHandler recorder(BindHandler parent) {
        return new AbstractBindHandler(parent) {
            private ConfigurationPropertyName prefix = ConfigurationPropertyName.EMPTY;

            @Override
            public <T> @Nullable Bindable<T> onStart(
                    ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
                if (context.getDepth() == 0) {
                    prefix = name;
                }
                return super.onStart(name, target, context);
            }

            @Override
            public void onFinish(
                    ConfigurationPropertyName name, Bindable<?> target, BindContext context, @Nullable Object result)
                    throws Exception {
                addReferences(prefix, context.getConfigurationProperty());
                super.onFinish(name, target, context, result);
            }

            @Override
            public @Nullable Object onFailure(
                    ConfigurationPropertyName name, Bindable<?> target, BindContext context, Exception error)
                    throws Exception {
                addReferences(prefix, context.getConfigurationProperty());
                return super.onFailure(name, target, context, error);
            }
        };
    }

    private void addReferences(ConfigurationPropertyName prefix, @Nullable ConfigurationProperty setting) {
        if (setting != null) {
            for (ConfigurationPropertyName reference : resolve(setting).references()) {
                referencesByPrefix
                        .computeIfAbsent(prefix, first -> ConcurrentHashMap.newKeySet())
                        .add(reference);
            }
        }
    }

    public Resolved resolve(ConfigurationProperty setting) {
        String text = String.valueOf(setting.getValue());
        if (!text.contains("${")) {
            return new Resolved(text, false, Set.of());
        }
        Lookups lookups = new Lookups();
        MutablePropertySources sources = new MutablePropertySources(environment.getPropertySources());
        sources.addFirst(lookups);
        try {
            text = String.valueOf(new PropertySourcesPlaceholdersResolver(sources).resolvePlaceholders(text));
        } catch (IllegalArgumentException circular) {
            // The binder reports it, and a change of any property on the way may correct it.
        }
        return new Resolved(
                lookups.hasRandomName ? UUID.randomUUID().toString() : text, lookups.hasRandom, lookups.names);
    }

    /** An application may also define a property such as {@code random.seed} itself. */
    private boolean isRandom(String name) {
        return name.startsWith("random.")
                && environment.getPropertySources().stream()
                        .filter(source -> !ConfigurationPropertySources.isAttachedConfigurationPropertySource(source))
                        .filter(source -> source.containsProperty(name))
                        .limit(1)
                        .anyMatch(source ->
                                source.getName().equals(RandomValuePropertySource.RANDOM_PROPERTY_SOURCE_NAME));
    }

    /** Sees each lookup first, and answers only those for random values. */
    private final class Lookups extends PropertySource<Object> {
        private final Set<ConfigurationPropertyName> names = new HashSet<>();
        private boolean hasRandom;
        private boolean hasRandomName;

        Lookups() {
            super(Lookups.class.getName());
        }

        @Override
        public @Nullable Object getProperty(String property) {
            if (isRandom(property)) {
                hasRandom = true;
                return "<" + property + ">";
            }
            hasRandomName |= property.split(":", 2)[0].contains("<random."); // a default follows the colon
            names.add(ConfigurationPropertyName.adapt(property, '.'));
            return null;
        }
    }
}

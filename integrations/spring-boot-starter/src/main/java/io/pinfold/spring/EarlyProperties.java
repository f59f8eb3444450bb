package io.pinfold.spring;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;
import org.springframework.util.StringUtils;

/**
 * Warns of published properties that Spring Boot has read before the live configuration was loaded. Guarded by the lock of
 * {@link ConfigProperties}.
 */
final class EarlyProperties {
    private static final Logger LOG = LoggerFactory.getLogger(EarlyProperties.class);
    private static final List<ConfigurationPropertyName> PREFIXES = Stream.of(
                    "spring.profiles", "spring.config", "spring.main", "logging")
            .map(ConfigurationPropertyName::of)
            .toList();
    /** {@link LiveLogLevels} applies these properties. */
    private static final ConfigurationPropertyName LOG_LEVELS = ConfigurationPropertyName.of("logging.level");

    private static final ConfigurationPropertyName PROFILES = ConfigurationPropertyName.of("spring.profiles.active");
    /** The texts that Spring converts to true. */
    private static final Pattern TRUE = Pattern.compile("(?i)\\s*(true|on|yes|1)\\s*");

    private final ConfigProperties published;
    private final Iterable<ConfigurationPropertySource> readByBoot;
    private final Set<String> activeProfiles;
    /** The published values that were checked last, by name, so that a value that is written again causes no warning. */
    private final Map<String, String> checked = new HashMap<>();

    private EarlyProperties(ConfigProperties published, ConfigurableEnvironment environment) {
        List<PropertySource<?>> others = environment.getPropertySources().stream()
                .filter(source -> !(source instanceof ConfigProperties))
                .toList();
        this.published = published;
        this.readByBoot = ConfigurationPropertySources.from(others);
        this.activeProfiles = Set.copyOf(List.of(environment.getActiveProfiles()));
    }

    /** Logs one warning for the present properties, and one for each later change of them. */
    static void watch(ConfigProperties published, ConfigurableEnvironment environment) {
        EarlyProperties early = new EarlyProperties(published, environment);
        published.onUpdate(early::check);
        published.locked(() -> early.check(List.of(published.getPropertyNames())));
    }

    /** {@return whether a property is true, and has that value from the live configuration} */
    static boolean isPublishedAsTrue(String property, Environment environment) {
        ConfigurationPropertyName name = ConfigurationPropertyName.of(property);
        return environment instanceof ConfigurableEnvironment configurable
                && firstWith(name, ConfigurationPropertySources.from(configurable.getPropertySources()))
                        .filter(source -> source.getUnderlyingSource() instanceof ConfigProperties)
                        .map(source -> source.getConfigurationProperty(name))
                        // Unlike getProperty, this method accepts a placeholder that it cannot resolve.
                        .map(found -> environment.resolvePlaceholders(Objects.toString(found.getValue())))
                        .filter(TRUE.asMatchPredicate())
                        .isPresent();
    }

    private void check(List<String> properties) {
        List<String> ignored = new ArrayList<>();
        for (String property : properties) {
            ConfigurationPropertyName name = ConfigurationPropertyName.adapt(property, '.');
            if (!(published.getProperty(property) instanceof String value)) {
                checked.remove(property);
            } else if (isEarly(name) && !value.equals(checked.put(property, value)) && !hasBootRead(name, value)) {
                ignored.add(property);
            }
        }
        if (!ignored.isEmpty()) {
            LOG.warn(
                    "config-too-late properties={} reason=Spring Boot reads these properties before the published settings"
                            + " are loaded, so it does not use their published values, even after a restart."
                            + " Set them in application.properties or in the environment",
                    String.join(",", ignored));
        }
    }

    private static boolean isEarly(ConfigurationPropertyName name) {
        return !LOG_LEVELS.isAncestorOf(name) && PREFIXES.stream().anyMatch(prefix -> prefix.isAncestorOf(name));
    }

    private boolean hasBootRead(ConfigurationPropertyName name, String value) {
        if (name.equals(PROFILES)
                && activeProfiles.equals(StringUtils.commaDelimitedListToSet(value.replace(" ", "")))) {
            return true; // Spring Cloud's bootstrap context passes the published profiles on to the application
        }
        return firstWith(name, readByBoot)
                .map(source -> source.getConfigurationProperty(name))
                .filter(property -> value.equals(Objects.toString(property.getValue())))
                .isPresent();
    }

    private static Optional<ConfigurationPropertySource> firstWith(
            ConfigurationPropertyName name, Iterable<ConfigurationPropertySource> sources) {
        return StreamSupport.stream(sources.spliterator(), false)
                .filter(source -> source.getConfigurationProperty(name) != null)
                .findFirst();
    }
}

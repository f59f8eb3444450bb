package io.pinfold.spring;

import io.pinfold.spring.internal.binding.Placeholders;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.logging.LoggingApplicationListener;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggerGroup;
import org.springframework.boot.logging.LoggerGroups;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;

/**
 * Applies the properties {@code logging.level.*} of the live configuration. Spring Boot reads them only once, before that
 * configuration is loaded. Thread-safe.
 */
final class LiveLogLevels {
    private static final Logger LOG = LoggerFactory.getLogger(LiveLogLevels.class);
    private static final String PREFIX = "logging.level";

    private final Environment environment;
    private final Placeholders placeholders;
    private final LoggingSystem logging;
    private final LoggerGroups groups;
    /** The levels that the properties had at the last update, by logger. */
    private Map<String, LogLevel> applied = Map.of();
    /** The levels that loggers had before a property changed them, for example from {@code logback.xml}. */
    private final Map<String, Optional<LogLevel>> original = new HashMap<>();

    private LiveLogLevels(ConfigurableEnvironment environment, LoggingSystem logging, LoggerGroups groups) {
        this.environment = environment;
        this.placeholders = new Placeholders(environment);
        this.logging = logging;
        this.groups = groups;
    }

    /** Has no effect if Spring Boot does not manage the logging. */
    static void follow(
            ConfigProperties source, ConfigurableEnvironment environment, ConfigurableListableBeanFactory beans) {
        if (find(beans, LoggingApplicationListener.LOGGING_SYSTEM_BEAN_NAME) instanceof LoggingSystem logging
                && find(beans, LoggingApplicationListener.LOGGER_GROUPS_BEAN_NAME) instanceof LoggerGroups groups) {
            LiveLogLevels levels = new LiveLogLevels(environment, logging, groups);
            source.onUpdate(levels::updateFor);
            levels.update();
        }
    }

    /** Spring Boot registers its logging beans only in the first context, which may be a parent. */
    private static @Nullable Object find(ConfigurableListableBeanFactory beans, String name) {
        return beans.containsBean(name) ? beans.getBean(name) : null;
    }

    private void updateFor(List<String> changed) {
        if (changed.stream().anyMatch(name -> name.startsWith(PREFIX + '.'))
                || placeholders.refersToAny(ConfigurationPropertyName.of(PREFIX), changed)) {
            update();
        }
    }

    /** Touches only the loggers whose properties have changed, so that a level from Actuator stays. */
    private synchronized void update() {
        Map<String, LogLevel> wanted = read();
        applied.keySet().stream()
                .filter(logger -> !wanted.containsKey(logger))
                .forEach(logger -> logging.setLogLevel(
                        logger, original.getOrDefault(logger, Optional.empty()).orElse(null)));
        wanted.forEach((logger, level) -> {
            if (level != applied.get(logger)) {
                original.computeIfAbsent(logger, this::configuredLevel);
                logging.setLogLevel(logger, level);
            }
        });
        applied = wanted;
    }

    private Optional<LogLevel> configuredLevel(String logger) {
        try {
            return Optional.ofNullable(logging.getLoggerConfiguration(logger))
                    .map(LoggerConfiguration::getConfiguredLevel);
        } catch (UnsupportedOperationException e) {
            return Optional.empty(); // a custom logging system need not tell
        }
    }

    private Map<String, LogLevel> read() {
        Map<String, LogLevel> levels = new HashMap<>();
        Map<String, String> properties = Binder.get(environment)
                .bind(PREFIX, Bindable.mapOf(String.class, String.class), placeholders.recorder(BindHandler.DEFAULT))
                .orElse(Map.of());
        properties.forEach((name, text) ->
                parse(name, text).ifPresent(level -> loggersOf(name).forEach(logger -> levels.put(logger, level))));
        return levels;
    }

    private List<String> loggersOf(String name) {
        LoggerGroup group = groups.get(name);
        if (group != null && group.hasMembers()) {
            return group.getMembers();
        }
        return List.of(name.equalsIgnoreCase(LoggingSystem.ROOT_LOGGER_NAME) ? LoggingSystem.ROOT_LOGGER_NAME : name);
    }

    private static Optional<LogLevel> parse(String name, String text) {
        String level = text.strip().equalsIgnoreCase("false") ? "OFF" : text.strip(); // YAML reads "off" as false
        Optional<LogLevel> known = Arrays.stream(LogLevel.values())
                .filter(each -> each.name().equalsIgnoreCase(level))
                .findFirst();
        if (known.isEmpty()) {
            LOG.warn(
                    "config-rejected property={}.{} reason=The value is not a valid log level, and is ignored",
                    PREFIX,
                    name);
        }
        return known;
    }
}

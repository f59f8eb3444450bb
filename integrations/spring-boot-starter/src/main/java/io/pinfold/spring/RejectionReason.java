package io.pinfold.spring;

import io.pinfold.spring.internal.binding.Placeholders;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.validation.BindValidationException;
import org.springframework.boot.context.properties.bind.validation.ValidationErrors;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.validation.FieldError;
import org.springframework.validation.ObjectError;

/** Explains why a bean has rejected a change. A final newline is invisible in Spring's own message. Stateless. */
final class RejectionReason {
    private RejectionReason() {}

    /** {@return what was rejected, and by which code} The messages of the exceptions are left out, because they quote the value. */
    static String describe(RuntimeException rejection) {
        String setting = "A setting";
        for (Throwable cause = rejection; cause != null; cause = cause.getCause()) {
            if (cause instanceof BindValidationException invalid) {
                return invalid.getValidationErrors().getAllErrors().stream()
                        .map(error -> (error instanceof FieldError field ? field.getField() : error.getObjectName())
                                + " violates " + error.getCode())
                        .collect(Collectors.joining(", ", "The validation failed: ", ""));
            } else if (cause instanceof BindException failed) {
                setting = "The value of " + failed.getName();
            }
        }
        Throwable root = NestedExceptionUtils.getMostSpecificCause(rejection);
        StackTraceElement[] stack = root.getStackTrace();
        return setting + " caused " + root.getClass().getName() + (stack.length == 0 ? "" : " at " + stack[0]);
    }

    /** {@return the live properties that end with a newline, and that the rejected settings are or refer to} */
    static List<String> finalNewlines(RuntimeException rejection, ConfigProperties source, Placeholders placeholders) {
        Set<ConfigurationPropertyName> suspects = new HashSet<>();
        for (Throwable cause = rejection; cause != null; cause = cause.getCause()) {
            for (ConfigurationProperty setting : rejectedSettings(cause, placeholders)) {
                suspects.add(setting.getName());
                suspects.addAll(placeholders.resolve(setting).references());
            }
        }
        return Arrays.stream(source.getPropertyNames())
                .filter(name ->
                        source.getProperty(name) instanceof String text && (text.endsWith("\n") || text.endsWith("\r")))
                .filter(name -> suspects.contains(ConfigurationPropertyName.adapt(name, '.')))
                .sorted()
                .toList();
    }

    private static Set<ConfigurationProperty> rejectedSettings(Throwable cause, Placeholders placeholders) {
        if (cause instanceof BindValidationException invalid) {
            ValidationErrors errors = invalid.getValidationErrors();
            return errors.getBoundProperties().stream()
                    .filter(setting -> errors.getAllErrors().stream()
                            .anyMatch(error -> mayConcern(
                                    error, placeholders.resolve(setting).text())))
                    .collect(Collectors.toSet());
        }
        ConfigurationProperty setting = cause instanceof BindException failed ? failed.getProperty() : null;
        return setting == null ? Set.of() : Set.of(setting);
    }

    private static boolean mayConcern(ObjectError error, String text) {
        return !(error instanceof FieldError field) || text.equals(field.getRejectedValue());
    }
}

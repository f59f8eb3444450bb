package io.pinfold.spring;

import io.pinfold.client.ClientBuilder;
import java.time.Duration;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.core.env.Environment;

/**
 * Applies {@code pinfold.lease-margin}. It is not a component of {@link PinfoldProperties}, because a further component would
 * break the record patterns of applications. Immutable.
 */
record LeaseMargin(Environment environment) implements PinfoldClientCustomizer {
    private static final String PROPERTY = "pinfold.lease-margin";

    @Override
    public void customize(ClientBuilder builder) {
        Binder.get(environment).bind(PROPERTY, Duration.class).ifBound(margin -> {
            if (margin.isNegative()) {
                throw new InvalidConfigurationPropertyValueException(
                        PROPERTY, environment.getProperty(PROPERTY), "The lease margin must not be negative");
            }
            builder.leaseMargin(margin);
        });
    }
}

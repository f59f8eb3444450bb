package io.pinfold.sample;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/** The number of units that one order may have. Operators can change it while the service runs. */
@ConfigurationProperties("orders")
record OrderLimits(
        @DefaultValue("1") int minUnits,
        @DefaultValue("1000") int maxUnits) {
    OrderLimits {
        if (minUnits < 1 || minUnits > maxUnits) {
            throw new IllegalArgumentException("orders.min-units must be between 1 and orders.max-units");
        }
    }
}

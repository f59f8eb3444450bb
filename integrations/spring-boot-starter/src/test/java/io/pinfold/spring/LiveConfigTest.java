package io.pinfold.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pinfold.client.PinfoldClient;
import io.pinfold.config.ConfigTree;
import io.pinfold.framework.Codec;
import io.pinfold.testing.junit.PinfoldTest;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.actuate.health.Status;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.validation.Errors;
import org.springframework.validation.Validator;

/** A test of an application as users write it: the application finds the servers of the test by itself. */
@PinfoldTest
@SpringBootTest(properties = "pinfold.config.root=/config")
@Timeout(180)
@Tag("slow")
@ResourceLock("logging") // each starting application configures Logback, which is not thread-safe
class LiveConfigTest {
    @Test
    void changeReachesThePropertiesOfBeans(
            PinfoldClient operator, @Autowired Pool pool, @Autowired Environment environment) {
        assertThat(pool.getSize()).isEqualTo(1);
        ConfigTree.at(operator, "/config").publish(Map.of("pool/size", Codec.INT_TEXT.encode(7)));
        await().atMost(Duration.ofMinutes(1)).until(() -> pool.getSize() == 7);
        assertThat(environment.getProperty("pool.size", Integer.class)).isEqualTo(7);
    }

    /** Spring Boot checks values after it has set them. */
    @Test
    void beanKeepsAllItsValuesWhenOneIsRefused(
            PinfoldClient operator, @Autowired Limits limits, @Autowired HealthIndicator health) {
        ConfigTree config = ConfigTree.at(operator, "/config");
        config.publish(Map.of("limits/first", Codec.INT_TEXT.encode(1), "limits/second", Codec.INT_TEXT.encode(2)));
        await().atMost(Duration.ofMinutes(1)).until(() -> limits.first == 1 && limits.second == 2);

        config.publish(Map.of("limits/first", Codec.INT_TEXT.encode(3), "limits/second", Codec.INT_TEXT.encode(-1)));
        await().atMost(Duration.ofMinutes(1)).until(() -> Limits.REFUSALS.get() > 0);

        assertThat(limits.first).isEqualTo(1);
        assertThat(limits.second).isEqualTo(2);
        await().until(() -> health.health().getDetails().containsKey("config-rejected"));
        assertThat(health.health().getStatus()).isNotEqualTo(Status.UP);

        config.publish(Map.of("limits/second", Codec.INT_TEXT.encode(4)));
        await().until(() -> health.health().getStatus().equals(Status.UP));
    }

    @Test
    void invalidValueForARecordDoesNotAffectHealth(
            PinfoldClient operator, @Autowired LiveProperties live, @Autowired HealthIndicator health) {
        ConfigTree config = ConfigTree.at(operator, "/config");
        try {
            config.publish(Map.of("cart/items", Codec.TEXT.encode("many")));
            await().until(() -> !live.hasAcceptedAll());

            assertThat(health.health().getDetails()).doesNotContainKey("config-rejected");
        } finally {
            config.publish(Map.of("cart/items", Codec.INT_TEXT.encode(3)));
            await().until(live::hasAcceptedAll);
        }
    }

    @Test
    void rejectionThroughAPlaceholderLeavesHealthAsItWas(
            PinfoldClient operator, @Autowired LiveProperties live, @Autowired Limits limits, @Autowired Pool pool) {
        ConfigTree config = ConfigTree.at(operator, "/config");
        config.publish(Map.of("limits/first", Codec.TEXT.encode("${shared}")));
        await().until(() -> !live.rejectingBeans().isEmpty());

        config.publish(Map.of("shared", Codec.TEXT.encode("few"), "pool/version", Codec.INT_TEXT.encode(1)));
        await().until(() -> pool.version == 1);
        config.publish(Map.of("pool/version", Codec.INT_TEXT.encode(2)));
        await().until(() -> pool.version == 2); // all beans have now seen the previous change
        assertThat(live.rejectingBeans()).hasSize(1);

        config.publish(Map.of("shared", Codec.TEXT.encode("8")));
        await().until(() -> limits.first == 8 && live.hasAcceptedAll());

        config.publish(Map.of("shared", Codec.TEXT.encode("many")));
        await().until(() -> !live.hasAcceptedAll());
        assertThat(live.rejectingBeans()).isEmpty();

        config.publish(Map.of("shared", Codec.TEXT.encode("9")));
        await().until(live::hasAcceptedAll);
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @EnableConfigurationProperties({Pool.class, Limits.class, Cart.class})
    static class Application {}

    @ConfigurationProperties("cart")
    record Cart(int items) {}

    @ConfigurationProperties("limits")
    static class Limits implements Validator {
        private static final AtomicInteger REFUSALS = new AtomicInteger();
        private volatile int first;
        private volatile int second;

        public void setFirst(int first) {
            this.first = first;
        }

        public void setSecond(int second) {
            this.second = second;
        }

        @Override
        public boolean supports(Class<?> type) {
            return type == Limits.class;
        }

        @Override
        public void validate(Object limits, Errors errors) {
            if (((Limits) limits).second < 0) {
                errors.reject("negative");
                REFUSALS.incrementAndGet();
            }
        }
    }

    @ConfigurationProperties("pool")
    static class Pool {
        private volatile int size = 1;
        private volatile int version;

        public int getSize() {
            return size;
        }

        public void setSize(int size) {
            this.size = size;
        }

        public void setVersion(int version) {
            this.version = version;
        }
    }
}

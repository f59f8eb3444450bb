package io.pinfold.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pinfold.client.PinfoldClient;
import io.pinfold.spring.Live;
import io.pinfold.testing.junit.PinfoldTest;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.validation.BindValidationException;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.validation.Errors;
import org.springframework.validation.Validator;

/** A bean starts with its defaults, and an operator then overrides one for the first time. */
@PinfoldTest
@Timeout(180)
@Tag("slow")
class FirstOverrideTest {
    static class Limiter {
        volatile int rate;

        Limiter(int rate) {
            this.rate = rate;
        }

        public void setRate(int rate) {
            this.rate = rate;
        }
    }

    static class Plain {
        volatile int size;

        public void setSize(int size) {
            this.size = size;
        }
    }

    static class Alone {
        @Bean
        @ConfigurationProperties("limiter")
        Limiter limiter() {
            return new Limiter(100);
        }
    }

    @Import(Alone.class)
    static class WithSharedPrefix {
        @Bean
        @ConfigurationProperties("limiter")
        Plain plain() {
            return new Plain();
        }
    }

    @Import(Alone.class)
    static class WithUnlistedNames {
        @Bean
        static BeanFactoryPostProcessor directory(ConfigurableEnvironment environment) {
            return beans -> environment.getPropertySources().addLast(new PropertySource<>("directory") {
                @Override
                public @Nullable Object getProperty(String name) {
                    return null;
                }
            });
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {Alone.class, WithSharedPrefix.class, WithUnlistedNames.class})
    void settingReachesABeanWithoutADefaultConstructorAndItsLive(Class<?> beans, PinfoldClient client) {
        try (var application = new LiveApplication(client, beans)) {
            Limiter limiter = application.bean(Limiter.class);
            Live<Limiter> live = Live.follow(application.context(), Limiter.class);

            for (int rate : new int[] {7, 8}) {
                application.set("limiter/rate", String.valueOf(rate));
                assertThat(new int[] {limiter.rate, live.get().rate}).containsOnly(rate);

                application.delete("limiter");
                assertThat(new int[] {limiter.rate, live.get().rate}).containsOnly(100);
            }
        }
    }

    @ConfigurationProperties("gateway")
    static class Gateway {
        private final Limiter limiter = new Limiter(100);

        public Limiter getLimiter() {
            return limiter;
        }

        public void setName(String name) {}
    }

    @Import({Gateway.class, WithUnlistedNames.class})
    static class GatewayWithUnlistedNames {}

    /** The manual advises the initial setting for a source that cannot list its names. */
    @ParameterizedTest
    @CsvSource({"false, gateway.name=a, 7", "true, gateway.limiter.rate=1, 7", "true, gateway.name=a, 100"})
    void settingReachesANestedObjectWithoutADefaultConstructor(
            boolean hasUnlistedNames, String initial, int expected, PinfoldClient client) {
        Class<?> beans = hasUnlistedNames ? GatewayWithUnlistedNames.class : Gateway.class;
        try (var application = new LiveApplication(client, beans, initial)) {
            application.set("gateway/limiter/rate", "7");

            assertThat(application.bean(Gateway.class).getLimiter().rate).isEqualTo(expected);
        }
    }

    static Stream<PropertySource<?>> sourcesThatDoNotListTheirNames() {
        Map<String, Object> values = Map.of("pool.size", "3");
        return Stream.of(
                new PropertySource<>("cannot list") {
                    @Override
                    public @Nullable Object getProperty(String name) {
                        return values.get(name);
                    }
                },
                new MapPropertySource("lists nothing", values) {
                    @Override
                    public String[] getPropertyNames() {
                        return new String[0];
                    }
                },
                new SystemEnvironmentPropertySource("lists another spelling", Map.of("POOL_SIZE", "3")));
    }

    static class Pool {
        @Bean
        @ConfigurationProperties("pool")
        Plain plain() {
            return new Plain();
        }
    }

    @ParameterizedTest
    @MethodSource("sourcesThatDoNotListTheirNames")
    void sourceThatDoesNotListANameIsStillBound(PropertySource<?> source, PinfoldClient client) {
        try (var application = new LiveApplication(client, Pool.class, List.of(source))) {
            assertThat(application.bean(Plain.class).size).isEqualTo(3);
        }
    }

    @ConfigurationProperties("required")
    static class Required implements Validator {
        @Override
        public boolean supports(Class<?> type) {
            return type == Required.class;
        }

        @Override
        public void validate(Object settings, Errors errors) {
            errors.reject("missing");
        }
    }

    @Test
    void beanWithoutAnySettingIsStillValidated(PinfoldClient client) {
        assertThatThrownBy(() -> new LiveApplication(client, Required.class).close())
                .hasRootCauseInstanceOf(BindValidationException.class);
    }
}

package io.pinfold.stack;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.pinfold.client.PinfoldClient;
import io.pinfold.spring.Live;
import io.pinfold.testing.junit.PinfoldTest;
import jakarta.annotation.PreDestroy;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.context.ApplicationContext;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.Scheduled;

/** A kind of bean that cannot have snapshots is refused, with the reason. */
@PinfoldTest
@Timeout(180)
@Tag("slow")
class LiveRefusalsTest {
    @ConfigurationProperties("shop")
    static class Settings {
        void release() {}
    }

    static class Closing extends Settings implements AutoCloseable {
        @Override
        public void close() {}
    }

    static class Disposable extends Settings implements DisposableBean {
        @Override
        public void destroy() {}
    }

    static class Starting extends Settings implements Lifecycle {
        @Override
        public void start() {}

        @Override
        public void stop() {}

        @Override
        public boolean isRunning() {
            return false;
        }
    }

    static class LateInitializing extends Settings implements SmartInitializingSingleton {
        @Override
        public void afterSingletonsInstantiated() {}
    }

    static class Destroying extends Settings {
        @PreDestroy
        void end() {}
    }

    static class Polling extends Settings {
        @Scheduled(fixedRate = 1000)
        @Scheduled(fixedRate = 7000)
        void poll() {}
    }

    static class Listening extends Settings {
        @EventListener(ContextClosedEvent.class)
        void closed() {}
    }

    static class ShuttingDown extends Settings {
        public void shutdown() {}
    }

    static class InferredDestroyMethod {
        @Bean
        Settings settings() {
            return new ShuttingDown();
        }
    }

    static class CustomDestroyMethod {
        @Bean(destroyMethod = "release")
        Settings settings() {
            return new Settings();
        }
    }

    static class SameObject {
        private final Settings settings = new Settings();

        @Bean
        Settings settings() {
            return settings;
        }
    }

    @Scope(value = "prototype", proxyMode = ScopedProxyMode.TARGET_CLASS)
    static class Proxied extends Settings {}

    @Scope("prototype")
    static class Prototype extends Settings {}

    static class Unannotated {}

    static Stream<Arguments> beans() {
        return Stream.of(
                Arguments.of(Closing.class, "implements AutoCloseable"),
                Arguments.of(Disposable.class, "implements DisposableBean"),
                Arguments.of(Starting.class, "implements Lifecycle"),
                Arguments.of(LateInitializing.class, "implements SmartInitializingSingleton"),
                Arguments.of(Destroying.class, "end has @PreDestroy"),
                Arguments.of(Polling.class, "poll has @Scheduled"),
                Arguments.of(Listening.class, "closed has @EventListener"),
                Arguments.of(InferredDestroyMethod.class, "destroy method shutdown"),
                Arguments.of(CustomDestroyMethod.class, "destroy method release"),
                Arguments.of(SameObject.class, "the same object"),
                Arguments.of(Proxied.class, "has a scope"),
                Arguments.of(Prototype.class, "has a scope"));
    }

    @ParameterizedTest
    @MethodSource("beans")
    void beanIsRefused(Class<?> bean, String reason, PinfoldClient client) {
        try (var application = new LiveApplication(client, bean)) {
            assertRefused(application.context(), Settings.class, reason);
        }
    }

    @Test
    void beanThatSpringDoesNotBindIsRefusedEvenWithoutLiveConfiguration() {
        try (var context = new AnnotationConfigApplicationContext(Unannotated.class)) {
            context.getBeanFactory().registerSingleton("settings", new Settings());

            assertRefused(context, Unannotated.class, "@ConfigurationProperties");
            assertRefused(context, Settings.class, "registered as an object");
        }
    }

    @Test
    void beanOrConfigurationOfAParentIsRefused(PinfoldClient client) {
        try (var parent = new LiveApplication(client, ShuttingDown.class);
                var child = new AnnotationConfigApplicationContext()) {
            child.setParent(parent.context());
            child.register(Settings.class);
            child.refresh();

            assertRefused(child, ShuttingDown.class, "belongs to a parent context");
            assertRefused(child, Settings.class, "a parent context has loaded the live configuration");
        }
    }

    private static void assertRefused(ApplicationContext context, Class<?> type, String reason) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Live.follow(context, type))
                .withMessageContaining(reason);
    }
}

package io.pinfold.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pinfold.Acl;
import io.pinfold.client.PinfoldClient;
import io.pinfold.config.ConfigTree;
import io.pinfold.spring.Live;
import io.pinfold.testing.junit.PinfoldTest;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.validation.Errors;
import org.springframework.validation.Validator;

/** What a simulation cannot show of {@link Live}: threads, the log, access control, and Spring Boot's own start. */
@PinfoldTest
@Timeout(180)
@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
class LiveInApplicationTest {
    @ConfigurationProperties("backend")
    record Backend(int port) implements Validator {
        @Override
        public boolean supports(Class<?> type) {
            return type == Backend.class;
        }

        @Override
        public void validate(Object backend, Errors errors) {
            if (((Backend) backend).port() < 0) {
                errors.reject("negative");
            }
        }
    }

    @Configuration
    @ConfigurationProperties("backend")
    @EnableConfigurationProperties(Backend.class)
    static class Shop {
        volatile int port;

        public void setPort(int port) {
            this.port = port;
        }

        @Bean
        Live<Backend> liveBackend(ApplicationContext context) {
            return Live.follow(context, Backend.class);
        }
    }

    private static Live<Backend> backendOf(LiveApplication application) {
        return Live.follow(application.context(), Backend.class);
    }

    @Test
    void listenerIsCalledInOrderAlthoughItThrowsAndAnotherHangs(PinfoldClient client, CapturedOutput log) {
        try (var application = new LiveApplication(client, Shop.class)) {
            Semaphore gate = new Semaphore(0);
            List<String> calls = new CopyOnWriteArrayList<>();
            backendOf(application).onChange((old, now) -> gate.acquireUninterruptibly());
            backendOf(application).onChange((old, now) -> {
                calls.add(old.port() + ">" + now.port());
                throw new IllegalStateException("The listener fails");
            });
            try {
                application.set("backend/port", "1");
                application.set("backend/port", "2");

                await().untilAsserted(() -> assertThat(calls).containsExactly("0>1", "1>2"));
                assertThat(log.getAll()).contains("The listener fails");
            } finally {
                gate.release(2);
            }
        }
    }

    @Test
    void listenerFindsAllBeansAndSnapshotsUpdated(PinfoldClient client) {
        try (var application = new LiveApplication(client, Shop.class, "spring.main.lazy-initialization=true")) {
            Live<Backend> first = backendOf(application);
            Live<Shop> second = Live.follow(application.context(), Shop.class);
            List<Integer> seen = new CopyOnWriteArrayList<>();
            first.onChange((old, now) -> seen.addAll(List.of(second.get().port, application.bean(Shop.class).port)));

            application.set("backend/port", "1");

            await().untilAsserted(() -> assertThat(seen).containsExactly(1, 1));
        }
    }

    @Test
    void rejectionByTheBeanAndItsSnapshotIsLoggedOnce(PinfoldClient client, CapturedOutput log) {
        try (var application = new LiveApplication(client, Shop.class, "backend.port=1")) {
            application.set("backend/port", "-1");

            assertThat(backendOf(application).get().port()).isEqualTo(1);
            assertThat(log.getAll()).containsOnlyOnce("config-rejected");
        }
    }

    @Test
    void unreadableKeyDoesNotHoldBackASnapshot(PinfoldClient client) {
        try (var application = new LiveApplication(client, Shop.class)) {
            ConfigTree tree = application.bean(ConfigTree.class);
            application.set("token", "old");
            client.setAcl(tree.root() + "/token", List.of(new Acl(Acl.ADMIN | Acl.WRITE, "world", "anyone")));
            application.set("token", "new");
            await().until(() -> !tree.snapshot().exact());

            application.set("backend/port", "1");

            assertThat(backendOf(application).get().port()).isEqualTo(1);
        }
    }

    @Test
    void withoutLiveConfigurationItIsTheOrdinaryBean() {
        try (var context = new AnnotationConfigApplicationContext(Shop.class)) {
            assertThat(context.getBean(Live.class).get()).isSameAs(context.getBean(Backend.class));
        }
    }
}

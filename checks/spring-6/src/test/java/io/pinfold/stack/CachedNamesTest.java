package io.pinfold.stack;

import static org.assertj.core.api.Assertions.assertThat;

import io.pinfold.client.PinfoldClient;
import io.pinfold.spring.Live;
import io.pinfold.testing.junit.PinfoldTest;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.config.AutowireCapableBeanFactory;
import org.springframework.boot.context.properties.ConfigurationProperties;

/** Two bindings that overlap leave Spring Boot's cache of property names turned on. */
@PinfoldTest
@Timeout(180)
@Tag("slow")
class CachedNamesTest {
    @ConfigurationProperties("routing")
    static class Routing {
        volatile Map<String, String> routes = Map.of();

        public void setRoutes(Map<String, String> routes) {
            this.routes = routes;
        }
    }

    /** Its binding lasts until the test ends it. */
    @ConfigurationProperties("mail")
    static class Mail {
        private final CompletableFuture<Void> began = new CompletableFuture<>();
        private final CompletableFuture<Void> mayEnd = new CompletableFuture<>();

        public void setHost(String host) {
            began.complete(null);
            mayEnd.join();
        }
    }

    /** {@return the action that ends the binding} */
    private static Runnable beginBinding(AutowireCapableBeanFactory beans) {
        Mail mail = new Mail();
        CompletableFuture<Void> ended =
                CompletableFuture.runAsync(() -> beans.initializeBean(mail, "mail"), task -> new Thread(task).start());
        mail.began.join();
        return () -> {
            mail.mayEnd.complete(null);
            ended.join();
        };
    }

    @Test
    void newKeyArrivesAfterTwoBindingsHaveOverlapped(PinfoldClient client) {
        try (var application = new LiveApplication(client, Routing.class, "mail.host=m", "routing.routes.acme=eu")) {
            Live<Routing> live = Live.follow(application.context(), Routing.class);
            Runnable endFirst = beginBinding(application.context().getAutowireCapableBeanFactory());
            Runnable endSecond = beginBinding(application.context().getAutowireCapableBeanFactory());
            endFirst.run();
            endSecond.run();

            application.set("routing/routes/globex", "us");

            assertThat(application.bean(Routing.class).routes).containsOnlyKeys("acme", "globex");
            assertThat(live.get().routes).containsOnlyKeys("acme", "globex");
        }
    }
}

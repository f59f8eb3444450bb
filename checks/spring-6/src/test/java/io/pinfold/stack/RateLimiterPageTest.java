package io.pinfold.stack;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pinfold.ConnectionLostException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.locks.DistributedRateLimiter;
import io.pinfold.locks.RateDecision;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import io.pinfold.spring.Live;
import io.pinfold.testing.junit.PinfoldTest;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RestController;

/** Runs the Spring example of the rate limiter's page. */
@PinfoldTest
@Timeout(180)
@Tag("slow")
class RateLimiterPageTest {
    @ConfigurationProperties("plans")
    record Plans(
            @DefaultValue("60") int standard, @DefaultValue Map<String, Integer> tenants) {
        Plans {
            if (standard < 0 || tenants.values().stream().anyMatch(limit -> limit < 0)) {
                throw new IllegalArgumentException("A plan must not be negative");
            }
        }

        int limitOf(String tenant) {
            return tenants.getOrDefault(tenant, standard);
        }
    }

    @Configuration
    @EnableConfigurationProperties(Plans.class)
    static class Limits {
        @Bean
        Live<Plans> livePlans(ApplicationContext context) {
            return Live.follow(context, Plans.class);
        }

        @Bean
        DistributedRateLimiter tenants(PinfoldClient client, Live<Plans> plans) {
            return DistributedRateLimiter.at(
                    client, "/limits/tenants", name -> plans.get().limitOf(name), Duration.ofMinutes(1));
        }
    }

    @RestController
    record Quotes(DistributedRateLimiter tenants) {
        @GetMapping("/quote")
        ResponseEntity<String> quote(@RequestHeader("X-Tenant") String tenant) throws InterruptedException {
            try {
                RateDecision decision = tenants.named(tenant).decide();
                if (!decision.isGranted()) {
                    String seconds = Long.toString(decision.retryAfter().toSeconds() + 1);
                    return ResponseEntity.status(429)
                            .header("Retry-After", seconds)
                            .build();
                }
            } catch (ConnectionLostException outage) {
                // Fail open: serve the request without a permit.
            }
            return ResponseEntity.ok("42");
        }
    }

    @Test
    void publishedPlanBlocksATenant(PinfoldClient client) throws Exception {
        try (var application = new LiveApplication(client, Limits.class)) {
            Quotes quotes = new Quotes(application.context().getBean(DistributedRateLimiter.class));
            assertThat(quotes.quote("ada@example.org").getBody()).isEqualTo("42");

            application.set("plans/tenants[ada@example.org]", "0");

            await().until(() -> quotes.quote("ada@example.org").getStatusCode().value() == 429);
            await().until(() ->
                    "61".equals(quotes.quote("ada@example.org").getHeaders().getFirst("Retry-After")));
            assertThat(quotes.quote("globex").getBody()).isEqualTo("42");
        }
    }

    @Test
    void outageLetsRequestsPass() throws Exception {
        try (PinfoldServer server = PinfoldServer.start(ServerConfig.standalone());
                PinfoldClient client = PinfoldClient.connect(server.connectString())) {
            DistributedRateLimiter limiter = DistributedRateLimiter.at(client, "/limits", 1, Duration.ofHours(1));
            server.close();

            CompletableFuture<Boolean> mayPass =
                    limiter.tryAcquireAsync(Duration.ZERO).completeOnTimeout(true, 100, MILLISECONDS);

            assertThat(new Quotes(limiter).quote("acme").getBody()).isEqualTo("42");
            assertThat(mayPass.join()).isTrue();
        }
    }
}

package io.pinfold.runner.ageing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pinfold.client.PinfoldClient;
import io.pinfold.locks.DistributedRateLimiter;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import java.time.Duration;
import java.util.Collections;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * The names of a rate limiter, which the users of an application may choose, stay neither in the client nor on the servers.
 * A simulation cannot hold so many znodes, so the test waits for a real server's clock.
 */
@Tag("long")
@Isolated("The census follows static fields")
class IdleRateNamesTest {
    private static final int NAMES = 50_000;
    private static final int CALLERS = 50;
    private static final Duration TIMEOUT = Duration.ofMinutes(8);
    private static final Duration POLL = Duration.ofSeconds(5);

    private final HeapCensus census = new HeapCensus(Pattern.compile("io\\.(netty|pinfold\\.server)\\..*"));

    @Test
    void idleNamesLeaveTheHeapAndTheServers() throws Exception {
        try (PinfoldServer server = PinfoldServer.start(ServerConfig.standalone());
                PinfoldClient client = PinfoldClient.connect(server.connectString())) {
            DistributedRateLimiter tenants = DistributedRateLimiter.at(client, "/tenants", 1, Duration.ofSeconds(1));
            assertThat(CompletableFuture.allOf(IntStream.range(0, CALLERS)
                            .mapToObj(caller -> use(tenants, caller))
                            .toArray(CompletableFuture<?>[]::new)))
                    .succeedsWithin(TIMEOUT);
            assertThat(client.countDescendants("/tenants")).isGreaterThan(NAMES / 10);
            assertThat(mostObjectsInAField(tenants)).isGreaterThan(NAMES / 50);

            await().atMost(TIMEOUT).pollInterval(POLL).until(() -> {
                assertThat(tenants.named(UUID.randomUUID().toString()).tryAcquire(TIMEOUT))
                        .isTrue();
                return client.countDescendants("/tenants") < NAMES / 50;
            });

            await().atMost(TIMEOUT).pollInterval(POLL).until(() -> mostObjectsInAField(tenants) < NAMES / 50);
        }
    }

    private int mostObjectsInAField(DistributedRateLimiter limiter) throws IllegalAccessException {
        return Collections.max(census.count(limiter).values());
    }

    private static CompletableFuture<Void> use(DistributedRateLimiter tenants, int name) {
        return name >= NAMES
                ? CompletableFuture.completedFuture(null)
                : tenants.named("tenant-" + name).acquireAsync().thenCompose(_ -> use(tenants, name + CALLERS));
    }
}

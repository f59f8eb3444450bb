package io.pinfold.runner.ageing;

import static org.assertj.core.api.Assertions.assertThat;

import io.pinfold.client.PinfoldClient;
import io.pinfold.locks.DistributedRateLimiter;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Isolated;

/** The names of a rate limiter, which the users of an application may choose, stay neither in the client nor on the servers. */
@Tag("long")
@Isolated("The census follows static fields")
class IdleRateNamesTest {
    private static final int NAMES = Integer.getInteger("pinfold.names", 50_000);
    private static final int CALLERS = 250;

    @SimulatedTest(members = 1)
    void idleNamesLeaveTheHeapAndTheServers(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        HeapCensus census = new HeapCensus(Pattern.compile("io\\.pinfold\\.(testing|server)\\..*"));
        DistributedRateLimiter tenants = DistributedRateLimiter.at(client, "/tenants", 1, Duration.ofSeconds(1));
        ensemble.await(CompletableFuture.allOf(IntStream.range(0, CALLERS)
                .mapToObj(caller -> use(tenants, caller))
                .toArray(CompletableFuture<?>[]::new)));
        assertThat(client.countDescendants("/tenants")).isGreaterThan(2 * NAMES);
        assertThat(census.count(client).values()).anyMatch(count -> count >= NAMES);

        ensemble.advance(Duration.ofMinutes(2));
        assertThat(census.count(client))
                .allSatisfy((field, count) -> assertThat(count).as(field).isLessThan(NAMES / 10));

        tenants.named("new").acquire();
        ensemble.advance(Duration.ofMinutes(3));
        assertThat(client.countDescendants("/tenants"))
                .as("a directory, a bucket, a name and its log")
                .isEqualTo(4);
    }

    private static CompletableFuture<Void> use(DistributedRateLimiter tenants, int name) {
        return name >= NAMES
                ? CompletableFuture.completedFuture(null)
                : tenants.named("tenant-" + name).acquireAsync().thenCompose(_ -> use(tenants, name + CALLERS));
    }
}

package io.pinfold.runner.growth;

import static io.pinfold.runner.growth.Growth.constant;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.pinfold.locks.DistributedRateLimiter;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.parallel.Isolated;

/** The {@link Growth} of the operations of a rate limiter. */
@Tag("slow")
@Isolated
class RateGrowthTest {
    private static final int SIZE = 40;

    @TestFactory
    Stream<DynamicTest> tenTimesTheSizeCostsAtMostTwiceAsMuch() {
        return Stream.of(
                constant("permit after other permits", SIZE, (crowd, size) -> {
                    DistributedRateLimiter limiter = limiter(crowd, 1_000_000);
                    for (int i = 0; i < size; i++) {
                        limiter.acquire();
                    }
                    return limiter::acquire;
                }),
                constant("new name beside other names", SIZE, (crowd, size) -> {
                    DistributedRateLimiter limiter = limiter(crowd, 1);
                    AtomicInteger names = new AtomicInteger();
                    for (int i = 0; i < size; i++) {
                        limiter.named("tenant-" + names.incrementAndGet()).acquire();
                    }
                    return () ->
                            limiter.named("tenant-" + names.incrementAndGet()).acquire();
                }),
                constant("waiter of a rate limiter that gives up", SIZE, (crowd, size) -> {
                    DistributedRateLimiter limiter = limiter(crowd, 1);
                    limiter.acquire();
                    for (int i = 0; i < size; i++) {
                        var _ = limiter.acquireAsync();
                    }
                    return () -> {
                        assertFalse(limiter.tryAcquire());
                        limiter.acquireAsync().cancel(false);
                    };
                }));
    }

    private static DistributedRateLimiter limiter(Crowd crowd, int limit) {
        return DistributedRateLimiter.at(crowd.client(0), "/limits", limit, Duration.ofDays(365));
    }
}

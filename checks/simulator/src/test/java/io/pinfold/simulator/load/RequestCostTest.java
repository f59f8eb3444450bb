package io.pinfold.simulator.load;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Counts the requests that all participants together send for one operation of each recipe, at a usual size and at ten
 * times that size. An operation is one wait that the {@link Progress} records as served.
 */
@Tag("slow")
class RequestCostTest {
    private static final int MIN_OPERATIONS = 50;
    private static final Duration STEP = Duration.ofMillis(50);
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    /** The averages for one operation. */
    private record Cost(int size, double requests, Duration latency) {
        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT, "%.1f requests and %.1f ms at size %d", requests, latency.toNanos() / 1e6, size);
        }
    }

    @TestFactory
    Stream<DynamicTest> tenTimesTheSizeCostsAtMostTwiceTheRequests() {
        return Stream.of(
                row("lock with a single waiter", LeaseLoads::lock, 2, 5.5),
                row("lock", LeaseLoads::lock, 5, 6.5),
                row("read-write lock", LeaseLoads::readWriteLock, 5, 5.5),
                row("idle queue", QueueLoads::idleConsumers, 5, 13),
                row("lock set", LeaseLoads::lockSet, 5, 12),
                row("full semaphore", LeaseLoads::fullSemaphore, 20, 22),
                row("rate limiter", RateLoads::callers, 4, 4),
                row("election", LeaseLoads::election, 5, 6.5),
                row("job", LeaseLoads::job, 5, 7),
                row("counter", ValueLoads::counter, 5, 11),
                row("setting", ValueLoads::setting, 5, 4),
                row("barrier", GroupLoads::barrier, 10, 8),
                row("cyclic barrier", GroupLoads::cyclicBarrier, 10, 12),
                row("latch", GroupLoads::latch, 10, 12),
                row("double barrier", GroupLoads::doubleBarrier, 10, 11),
                row("group", GroupLoads::group, 5, 4),
                row("registry", GroupLoads::registry, 5, 4),
                row("rebalancing", GroupLoads::rebalancing, 3, 20));
    }

    private static DynamicTest row(String name, Load load, int usualSize, double maxUsualRequests) {
        return dynamicTest(name, () -> {
            Cost usual = measure(load, usualSize);
            Cost large = measure(load, 10 * usualSize);

            String costs = name + ": " + usual + ", " + large;
            System.out.println(costs);
            assertTrue(usual.requests() <= maxUsualRequests, costs);
            assertTrue(large.requests() <= 2 * usual.requests(), costs);
        });
    }

    private static Cost measure(Load load, int size) throws Exception {
        AtomicReference<Cost> cost = new AtomicReference<>();
        SimulatedEnsemble.run(3, LoadRun.SEED, ensemble -> {
            LoadRun run = new LoadRun(ensemble);
            load.start(run, size);
            serve(run, size); // the first operations also create the recipe's znodes
            run.advance(Duration.ofSeconds(1));
            long requestsBefore = run.requests();
            Duration waitBefore = run.progress().totalWait();

            long operations = serve(run, Math.max(MIN_OPERATIONS, 2 * size));

            cost.set(new Cost(
                    size,
                    (double) (run.requests() - requestsBefore) / operations,
                    run.progress().totalWait().minus(waitBefore).dividedBy(operations)));
        });
        return cost.get();
    }

    /** {@return the exact number of operations, after the simulation has run for at least the given number} */
    private static long serve(LoadRun run, int operations) throws InterruptedException {
        long before = run.progress().servedCount();
        while (run.progress().servedCount() - before < operations) {
            assertTrue(run.ensemble().elapsed().compareTo(TIMEOUT) < 0, "The load makes no progress");
            run.advance(STEP);
        }
        return run.progress().servedCount() - before;
    }
}

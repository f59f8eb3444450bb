package io.pinfold.locks;

import static io.pinfold.locks.RateFleet.SECOND;
import static io.pinfold.locks.RateFleet.assertBetween;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.locks.RateFleet.Instance;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;

/** How much of its limit an overloaded rate limiter grants, and to whom. */
@Tag("slow")
class RateLimiterLoadTest {
    private static final Duration TEN_SECONDS = Duration.ofSeconds(10);

    @SimulatedTest(members = 1, seeds = 2)
    void overloadGetsNineTenthsOfTheLimit(SimulatedEnsemble ensemble) throws Exception {
        RateFleet fleet = new RateFleet(ensemble, 50, SECOND);
        List<Instance> processes = Stream.generate(fleet::start).limit(3).toList();
        processes.forEach(process -> process.keepTrying(Duration.ofMillis(10), Duration.ZERO));
        ensemble.advance(SECOND);

        assertBetween(900, 1000, fleet.permitsIn(Duration.ofSeconds(20)));
    }

    @SimulatedTest(members = 1, seeds = 2)
    void slowerProcessGetsSomeOfTheScarcePermits(SimulatedEnsemble ensemble) throws Exception {
        RateFleet fleet = new RateFleet(ensemble, 1, SECOND);
        Instance fast = fleet.start();
        Instance slow = fleet.start();
        slow.slowDown(Duration.ofMillis(10));
        fast.keepAcquiring();
        slow.keepAcquiring();

        assertBetween(90, 100, fleet.permitsIn(Duration.ofSeconds(100)));
        assertBetween(10, 90, slow.permits);
    }

    @SimulatedTest(members = 1, seeds = 2)
    void busyProcessesTakeTurnsFarBelowTheLimit(SimulatedEnsemble ensemble) throws Exception {
        RateFleet fleet = new RateFleet(ensemble, 1_000_000, SECOND);
        List<Instance> processes = Stream.generate(fleet::start).limit(3).toList();
        for (Instance process : processes) {
            process.keepAcquiring();
            process.keepAcquiring();
            ensemble.advance(Duration.ofMillis(100));
        }

        Instance slow = fleet.start();
        slow.slowDown(Duration.ofMillis(15));
        slow.keepAcquiring();

        int all = fleet.permitsIn(SECOND.multipliedBy(5));

        assertBetween(15, all, slow.permits);
        processes.forEach(process -> assertBetween(all / 5, all / 2, process.permits));
    }

    /** The others always have tickets, so the distant process is never the first in line when it draws its own. */
    @SimulatedTest(members = 1, seeds = 2)
    void distantProcessGetsItsTurnsAtABusyName(SimulatedEnsemble ensemble) throws Exception {
        RateFleet fleet = new RateFleet(ensemble, 1_000_000, SECOND);
        Instance distant = fleet.start();
        distant.limiter.acquire();
        distant.slowDown(Duration.ofMillis(250));
        for (int i = 0; i < 4; i++) {
            fleet.start().keepAcquiring();
        }
        distant.keepAcquiring();

        int all = fleet.permitsIn(SECOND.multipliedBy(5));

        assertBetween(3, 5, distant.permits);
        assertTrue(all > 100, all + " permits");
    }

    @SimulatedTest(members = 1)
    void permitsDoNotGoToCallersThatHaveJustGivenUp(SimulatedEnsemble ensemble) throws Exception {
        assertLimitIsUsedWithTimeout(ensemble, Duration.ofMillis(100));
    }

    /** After the client's operation timeout, a caller's own timer ends its wait even while a write is under way. */
    @SimulatedTest(members = 1)
    void permitsDoNotGoToCallersWhoseLongTimeoutEnds(SimulatedEnsemble ensemble) throws Exception {
        assertLimitIsUsedWithTimeout(ensemble, Duration.ofSeconds(16));
    }

    private static void assertLimitIsUsedWithTimeout(SimulatedEnsemble ensemble, Duration timeout) throws Exception {
        RateFleet fleet = new RateFleet(ensemble, 10, SECOND);
        Instance process = fleet.start();
        for (int i = 0; i < 10; i++) { // the permits become free one by one
            process.limiter.acquire();
            ensemble.advance(Duration.ofMillis(90));
        }
        process.keepTrying(Duration.ofMillis(2), timeout);
        ensemble.advance(timeout.plus(SECOND));

        assertBetween(90, 100, fleet.permitsIn(TEN_SECONDS));
    }

    /** Permits become free faster than the client can write, so its lane never sleeps. */
    @SimulatedTest(members = 1)
    void callsEndAtTheirTimeoutWithATinyPeriod(SimulatedEnsemble ensemble) throws Exception {
        Instance process = new RateFleet(ensemble, 1, Duration.ofMillis(1)).start();
        process.limiter.acquire();
        process.slowDown(Duration.ofMillis(10));

        List<CompletableFuture<Boolean>> calls = Stream.generate(
                        () -> process.limiter.tryAcquireAsync(Duration.ofMillis(50)))
                .limit(1_000)
                .toList();
        ensemble.advance(Duration.ofMillis(200));

        assertEquals(0, calls.stream().filter(call -> !call.isDone()).count());
        assertTrue(calls.getFirst().resultNow());
        assertFalse(calls.getLast().resultNow());
    }
}

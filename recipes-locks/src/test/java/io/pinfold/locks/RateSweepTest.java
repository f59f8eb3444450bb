package io.pinfold.locks;

import static io.pinfold.locks.RateFleet.MINUTE;
import static io.pinfold.locks.RateFleet.SECOND;
import static io.pinfold.locks.RateFleet.assertBetween;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.locks.RateFleet.Instance;
import io.pinfold.testing.OpType;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;

/** How the idle names of a rate limiter leave the servers. */
class RateSweepTest {
    private static final Duration IDLE = Duration.ofMinutes(3);

    /** Fifty callers use so many new names. {@return how long that took} */
    private static Duration createNames(SimulatedEnsemble ensemble, Instance process, int count) throws Exception {
        Duration start = ensemble.elapsed();
        ensemble.await(CompletableFuture.allOf(IntStream.range(0, 50)
                .mapToObj(caller -> use(process.limiter, caller, count))
                .toArray(CompletableFuture<?>[]::new)));
        return ensemble.elapsed().minus(start);
    }

    private static CompletableFuture<Void> use(DistributedRateLimiter limiter, int name, int count) {
        return name >= count
                ? CompletableFuture.completedFuture(null)
                : limiter.named("tenant-" + name).acquireAsync().thenCompose(_ -> use(limiter, name + 50, count));
    }

    @Tag("slow")
    @SimulatedTest(members = 1)
    void sweepIsFasterThanTheCreationOfNamesAndDelaysNoPermit(SimulatedEnsemble ensemble) throws Exception {
        RateFleet fleet = new RateFleet(ensemble, 1_000, SECOND);
        Instance process = fleet.start();
        Duration creation = createNames(ensemble, process, 2_000);
        ensemble.advance(IDLE);

        process.keepAcquiring(); // its new name starts the sweep
        int duringSweep = fleet.permitsIn(creation);

        assertBetween(4, 1 + 256 + 2, process.client.countDescendants(RateFleet.PATH)); // empty buckets leave later
        int afterSweep = fleet.permitsIn(creation);
        assertBetween(Math.max(10, afterSweep / 2), 2L * afterSweep, duringSweep);
    }

    @SimulatedTest(members = 1)
    void nameStaysWhileItsPermitsCount(SimulatedEnsemble ensemble, PinfoldClient operator) throws Exception {
        RateFleet fleet = new RateFleet(ensemble, 1, Duration.ofMinutes(4));
        DistributedRateLimiter limiter = fleet.start().limiter;
        limiter.named("idle").acquire();
        limiter.named("used").acquire();
        ensemble.advance(Duration.ofMinutes(5));
        limiter.named("used").acquire();
        ensemble.advance(Duration.ofMinutes(3));

        limiter.named("new").acquire();
        ensemble.advance(SECOND);

        assertTrue(operator.exists(fleet.pathOf("idle")).isEmpty());
        assertFalse(fleet.start().limiter.named("used").tryAcquire());
    }

    /** The sweeper is held up after each of its requests in turn, while the idle name is used again. */
    @Tag("slow")
    @SimulatedTest(members = 1)
    void pausedSweepDeletesNoNameInUse(SimulatedEnsemble ensemble) throws Exception {
        RateFleet fleet = new RateFleet(ensemble, 1, MINUTE);
        Instance user = fleet.start();
        boolean wasPaused = true;
        for (int nth = 1; wasPaused; nth++) {
            user.limiter.acquire();
            ensemble.advance(IDLE);
            Instance sweeper = fleet.start();
            CompletableFuture<Void> pause = ensemble.faults()
                    .onRequest(sweeper.client, OpType.ANY, nth)
                    .thenRun(() -> ensemble.faults().pause(sweeper.client, SECOND));
            var _ = sweeper.limiter.named("new-" + nth).acquireAsync();
            ensemble.advance(SECOND.dividedBy(2));

            wasPaused = pause.isDone();
            assertTrue(user.limiter.tryAcquire());
            ensemble.advance(SECOND);

            Instance fresh = fleet.start();
            assertFalse(fresh.limiter.tryAcquire(), "paused at request " + nth);
            assertTrue(nth < 100, "The sweep has no last request");
            fresh.client.close();
            sweeper.client.close();
        }
    }

    @SimulatedTest(members = 1)
    void longPeriodIsNotSweptEachMinute(SimulatedEnsemble ensemble) throws Exception {
        Instance process = new RateFleet(ensemble, 1, Duration.ofDays(1)).start();
        createNames(ensemble, process, 50);
        process.requests = 0;

        for (int i = 0; i < 3; i++) {
            ensemble.advance(MINUTE);
            process.limiter.named("later-" + i).acquire();
        }

        assertBetween(3, 30, process.requests);
    }
}

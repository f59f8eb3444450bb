package io.pinfold.locks;

import static io.pinfold.locks.RateFleet.MINUTE;
import static io.pinfold.locks.RateFleet.PATH;
import static io.pinfold.locks.RateFleet.SECOND;
import static io.pinfold.locks.RateFleet.take;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.locks.RateFleet.Instance;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.stream.Stream;

/** A rate limiter neither refuses nor delays a caller for which its limit has room. */
class RateLimiterServiceTest {
    private static final Duration DAY = Duration.ofDays(1);
    private static final Duration AFTER_RECHECK = MINUTE.plus(SECOND);

    /** {@return how many of so many new callers have their permits} */
    private static IntSupplier startWaiters(DistributedRateLimiter limiter, int callers) {
        List<CompletableFuture<Void>> calls =
                Stream.generate(limiter::acquireAsync).limit(callers).toList();
        return () -> (int) calls.stream()
                .filter(call -> call.state() == CompletableFuture.State.SUCCESS)
                .count();
    }

    @SimulatedTest(members = 1)
    void burstInEachPeriodIsNotRefused(SimulatedEnsemble ensemble) throws Exception {
        DistributedRateLimiter limiter = new RateFleet(ensemble, 100, MINUTE).start().limiter;

        for (int call = 0; call < 3 * 89; call++) {
            Duration due = MINUTE.multipliedBy(call / 89).plusMillis(1_000 + 20 * (call % 89));
            ensemble.advance(due.compareTo(ensemble.elapsed()) > 0 ? due.minus(ensemble.elapsed()) : Duration.ZERO);
            assertTrue(limiter.tryAcquire(), "call " + call);
        }
    }

    /** A process leaves newly freed permits to others for a moment, but only if it was short of permits. */
    @SimulatedTest(members = 1)
    void callerThatPacesItselfGetsAPermitAsSoonAsItIsFree(SimulatedEnsemble ensemble) throws Exception {
        DistributedRateLimiter limiter = new RateFleet(ensemble, 1, SECOND).start().limiter;

        for (int call = 0; call < 20; call++) {
            assertTrue(limiter.tryAcquire(), "call " + call);
            ensemble.advance(SECOND.plusMillis(5));
        }
    }

    @SimulatedTest(members = 1)
    void eachLimiterOnAPathHasItsOwnLimit(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        IntSupplier imported = startWaiters(DistributedRateLimiter.at(client, PATH, 6, MINUTE), 20);
        ensemble.advance(SECOND);

        assertEquals(4, take(DistributedRateLimiter.at(client, PATH, 10, MINUTE), 7));
        assertEquals(6, imported.getAsInt());
        ensemble.advance(AFTER_RECHECK);
        assertEquals(12, imported.getAsInt());
    }

    @SimulatedTest(members = 1)
    void limitOfZeroDoesNotEndTheWaitsOfAnotherLimiter(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        IntSupplier served = startWaiters(DistributedRateLimiter.at(client, PATH, 2, MINUTE), 4);
        ensemble.advance(SECOND);

        assertFalse(DistributedRateLimiter.at(client, PATH, 0, MINUTE).tryAcquire());

        ensemble.advance(AFTER_RECHECK);
        assertEquals(4, served.getAsInt());
    }

    @SimulatedTest(members = 1)
    void newLimitReachesOnlyTheWaitersOfItsLimiter(SimulatedEnsemble ensemble) throws Exception {
        RateFleet fleet = new RateFleet(ensemble, 3, DAY);
        Instance process = fleet.start();
        process.limiter.acquire(3);
        IntSupplier fixed = startWaiters(DistributedRateLimiter.at(process.client, PATH, 3, DAY), 2);
        CompletableFuture<Void> large = process.limiter.acquireAsync(3);
        IntSupplier changing = startWaiters(process.limiter, 2);

        fleet.limit = 2;
        assertFalse(process.limiter.tryAcquire());
        ensemble.advance(SECOND);
        assertInstanceOf(IllegalArgumentException.class, large.exceptionNow());
        fleet.limit = 10;

        assertEquals(5, take(process.limiter, 9));
        assertEquals(2, changing.getAsInt());
        assertEquals(0, fixed.getAsInt());
    }

    @SimulatedTest(members = 1)
    void limitersWithTheSameLimitShareTheirWrites(SimulatedEnsemble ensemble) throws Exception {
        Instance process = new RateFleet(ensemble, 10, SECOND).start();
        process.limiter.acquire(10);
        process.requests = 0;

        IntSupplier one = startWaiters(process.limiter, 5);
        IntSupplier other = startWaiters(DistributedRateLimiter.at(process.client, PATH, 10, SECOND), 5);
        ensemble.advance(SECOND.plusMillis(200));

        assertEquals(10, one.getAsInt() + other.getAsInt());
        assertEquals(1, process.requests);
    }

    @SimulatedTest(members = 1)
    void waitersNoticeARaisedLimitWithoutAnotherCall(SimulatedEnsemble ensemble) throws Exception {
        RateFleet fleet = new RateFleet(ensemble, 2, DAY);
        IntSupplier served = startWaiters(fleet.start().limiter, 9);
        ensemble.advance(MINUTE.multipliedBy(3));

        fleet.limit = 5;

        ensemble.advance(AFTER_RECHECK);
        assertEquals(5, served.getAsInt());
    }

    @SimulatedTest(members = 1)
    void waitersNoticeThatTheirNameWasDeleted(SimulatedEnsemble ensemble, PinfoldClient operator) throws Exception {
        RateFleet fleet = new RateFleet(ensemble, 2, DAY);
        IntSupplier served = startWaiters(fleet.start().limiter, 9);
        ensemble.advance(MINUTE.multipliedBy(3));

        operator.deleteRecursively(fleet.pathOf(""));

        ensemble.advance(AFTER_RECHECK);
        assertEquals(4, served.getAsInt());
    }

    /** A function may depend on its caller's thread, for example on the request that it serves. */
    @SimulatedTest(members = 1)
    void waitersOutlastAFunctionThatFailsOutsideACall(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        AtomicInteger asked = new AtomicInteger();
        DistributedRateLimiter limiter = DistributedRateLimiter.at(
                client,
                PATH,
                _ -> switch (asked.incrementAndGet()) {
                    case 3 -> throw new IllegalStateException("No request is bound to this thread");
                    case 4 -> 0;
                    case 5 -> 2;
                    default -> 1;
                },
                DAY);
        IntSupplier served = startWaiters(limiter, 2);

        ensemble.advance(MINUTE.plus(AFTER_RECHECK));
        assertEquals(1, served.getAsInt());
        ensemble.advance(MINUTE);
        assertEquals(2, served.getAsInt());
    }

    /** An application that fails open would let the tenant pass if the call threw. */
    @SimulatedTest(members = 1)
    void processWithWaitersKeepsRefusingInAnOutage(SimulatedEnsemble ensemble) throws Exception {
        DistributedRateLimiter limiter = new RateFleet(ensemble, 2, DAY).start().limiter;
        IntSupplier served = startWaiters(limiter, 3);
        ensemble.advance(SECOND);

        ensemble.faults().kill(1);
        ensemble.advance(MINUTE.multipliedBy(3));

        assertFalse(limiter.tryAcquire());
        assertEquals(2, served.getAsInt());
    }
}

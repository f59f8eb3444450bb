package io.pinfold.locks;

import static io.pinfold.locks.RateFleet.MINUTE;
import static io.pinfold.locks.RateFleet.PATH;
import static io.pinfold.locks.RateFleet.SECOND;
import static io.pinfold.locks.RateFleet.assertBetween;
import static io.pinfold.locks.RateFleet.take;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.ConnectionLostException;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.locks.RateFleet.Instance;
import io.pinfold.locks.format.RateLog;
import io.pinfold.testing.OpType;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A rate limiter with lost replies, outages, wrong clocks, deletions and restores. */
class RateLimiterFaultTest {
    private static final Duration HOUR = Duration.ofHours(1);

    @SimulatedTest
    void faultsCostPermitsButAddNone(SimulatedEnsemble ensemble) throws Exception {
        RateFleet fleet = new RateFleet(ensemble, 10, HOUR);
        Instance process = fleet.start();
        process.limiter.acquire(2);

        var lost = ensemble.faults().dropReplyOf(process.client, OpType.WRITE).nth(1);
        process.limiter.acquire(3);
        assertTrue(lost.isDone());
        ensemble.faults().killLeader();

        assertEquals(2, take(fleet.start().limiter, 10));
    }

    @SimulatedTest(members = 1)
    void tryAcquireFailsInAnOutageAndAcquireWaitsThroughIt(SimulatedEnsemble ensemble) throws Exception {
        RateFleet fleet = new RateFleet(ensemble, 5, HOUR);
        DistributedRateLimiter limiter = fleet.start().limiter;
        limiter.acquire();
        ensemble.faults().kill(1);
        ensemble.advance(SECOND);

        CompletableFuture<Void> waiter = limiter.acquireAsync();
        Duration start = ensemble.elapsed();
        assertThrows(ConnectionLostException.class, limiter::tryAcquire);
        assertBetween(1_000, 1_100, ensemble.elapsed().minus(start).toMillis());
        assertFalse(limiter.tryAcquire(6, SECOND), "More than the limit needs no server");
        ensemble.advance(MINUTE);
        assertFalse(waiter.isDone());
        ensemble.faults().restart(1);

        ensemble.await(waiter);
        assertEquals(3, take(limiter, 5));
    }

    /** An application that fails open would let the blocked tenant pass if the call threw. */
    @SimulatedTest(members = 1)
    void limitOfZeroRefusesInAnOutage(SimulatedEnsemble ensemble) throws Exception {
        RateFleet fleet = new RateFleet(ensemble, 5, HOUR);
        DistributedRateLimiter limiter = fleet.start().limiter;
        ensemble.faults().kill(1);
        assertThrows(ConnectionLostException.class, limiter::tryAcquire);

        fleet.limit = 0;

        assertFalse(limiter.tryAcquire());
    }

    @SimulatedTest(members = 1)
    void permitsFlowAfterTheLeadersClockIsSetBack(SimulatedEnsemble ensemble) throws Exception {
        RateFleet fleet = new RateFleet(ensemble, 5, SECOND);
        fleet.start().keepAcquiring();
        ensemble.advance(SECOND.multipliedBy(2));

        ensemble.faults().setWallClockForward(1, HOUR.negated());

        assertBetween(40, 50, fleet.permitsIn(Duration.ofSeconds(10)));
    }

    /**
     * The busy process writes after the step, and the other one takes that write for a recent one. It believes that the
     * permits are free half a period later than they are, and would never write again.
     */
    @SimulatedTest(members = 1)
    void processWithALateEstimateCatchesUp(SimulatedEnsemble ensemble) throws Exception {
        Duration period = Duration.ofSeconds(4);
        RateFleet fleet = new RateFleet(ensemble, 1, period);
        Instance late = fleet.start();
        late.limiter.acquire();
        ensemble.faults().setWallClockForward(1, period.dividedBy(2));
        fleet.start().keepAcquiring();
        ensemble.advance(period.multipliedBy(3).dividedBy(4));
        late.keepAcquiring();
        ensemble.advance(MINUTE);

        fleet.permitsIn(MINUTE.multipliedBy(3));

        assertBetween(10, 35, late.permits);
    }

    /** The new log reaches the version that the first process remembers of the old one. */
    @SimulatedTest(members = 1)
    void writerOfADeletedLogDoesNotOverwriteItsSuccessor(SimulatedEnsemble ensemble, PinfoldClient operator)
            throws Exception {
        RateFleet fleet = new RateFleet(ensemble, 3, HOUR);
        Instance stale = fleet.start();
        stale.limiter.acquire();
        operator.deleteRecursively(fleet.pathOf(""));
        fleet.start().limiter.acquire(3);

        assertFalse(stale.limiter.tryAcquire());
    }

    @SimulatedTest(members = 1)
    void nameWithoutALogIsCreatedAgain(SimulatedEnsemble ensemble, PinfoldClient operator) throws Exception {
        RateFleet fleet = new RateFleet(ensemble, 3, HOUR);
        Instance process = fleet.start();
        process.limiter.acquire();

        operator.delete(fleet.logOf(operator, ""));

        assertEquals(3, take(process.limiter, 5));
    }

    @SimulatedTest(members = 1)
    void restoredLogsBesideTheOneInUseAreDeleted(SimulatedEnsemble ensemble, PinfoldClient operator) throws Exception {
        RateFleet fleet = new RateFleet(ensemble, 3, HOUR);
        fleet.start().limiter.acquire(2);
        String used = fleet.logOf(operator, "");
        for (String restored : List.of("/0", "/z")) {
            operator.create(fleet.pathOf("") + restored, RateLog.empty());
        }

        assertEquals(1, take(fleet.start().limiter, 3));
        assertEquals(used, fleet.logOf(operator, ""));
        assertEquals(1, operator.children(fleet.pathOf("")).size());
    }

    @SimulatedTest(members = 1)
    void restoredLogWithTicketsAheadOfTheVersionsGrantsAtOnce(SimulatedEnsemble ensemble, PinfoldClient operator)
            throws Exception {
        RateFleet fleet = new RateFleet(ensemble, 3, HOUR);
        byte[] backup = RateLog.read(PATH, RateLog.empty(), 0, 1).request(1, 3, 5_000);
        operator.create(fleet.pathOf("") + "/restored", backup, CreateOptions.PERSISTENT.withParents());
        Instance process = fleet.start();

        assertEquals(2, take(process.limiter, 3));
        assertBetween(1, 10, process.requests);
    }

    @SimulatedTest(members = 1)
    void ticketOfACrashedProcessIsSkipped(SimulatedEnsemble ensemble, PinfoldClient crashed) throws Exception {
        RateFleet fleet = new RateFleet(ensemble, 3, HOUR);
        Instance process = fleet.start();
        process.limiter.acquire();
        crashed.set(fleet.pathOf(""), null);
        Duration start = ensemble.elapsed();

        assertEquals(2, take(process.limiter, 3));
        assertBetween(600, 699, ensemble.elapsed().minus(start).toMillis());
    }
}

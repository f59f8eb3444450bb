package io.pinfold.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Lease;
import io.pinfold.framework.LeaseState;
import io.pinfold.locks.DistributedLock;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;

/**
 * The times that docs/concepts.md and the pages of the recipes give for a session timeout of 30 s. They scale with the timeout, and
 * simulated servers grant no more than 20 s.
 */
@Tag("slow")
class DocumentedTimesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(18);
    private static final Duration TICK = Duration.ofSeconds(1);

    @SimulatedTest(seeds = 4)
    void lostConnectionCostsTheLeaseBeforeTheNextProcessGetsIt(SimulatedEnsemble ensemble) throws Exception {
        PinfoldClient holder = client(ensemble, "holder");
        Lease lease = DistributedLock.at(holder, "/lock").acquire();
        CompletableFuture<Lease> next =
                DistributedLock.at(client(ensemble, "waiter"), "/lock").acquireAsync();
        betweenTwoPings(ensemble);

        Duration lostAt = ensemble.elapsed();
        ensemble.faults().isolate(holder);

        ensemble.until(lease::isOver);
        assertBetween(scaled(15), scaled(20), ensemble.elapsed().minus(lostAt));
        ensemble.await(next);
        assertBetween(scaled(25), scaled(30).plus(TICK), ensemble.elapsed().minus(lostAt));
    }

    @SimulatedTest(seeds = 4)
    void leaseSurvivesALostConnectionThatIsBackInTime(SimulatedEnsemble ensemble) throws Exception {
        PinfoldClient holder = client(ensemble, "holder");
        Lease lease = DistributedLock.at(holder, "/lock").acquire();
        betweenTwoPings(ensemble);

        ensemble.faults().isolate(holder);
        ensemble.advance(scaled(14));
        ensemble.faults().restore(holder);

        ensemble.until(() -> lease.state() != LeaseState.UNCERTAIN);
        assertEquals(LeaseState.HELD, lease.state());
    }

    @SimulatedTest(seeds = 4)
    void leaseOfACrashedProcessIsFreeWhenItsSessionExpires(SimulatedEnsemble ensemble) throws Exception {
        PinfoldClient holder = client(ensemble, "holder");
        DistributedLock.at(holder, "/lock").acquire();
        CompletableFuture<Lease> next =
                DistributedLock.at(client(ensemble, "waiter"), "/lock").acquireAsync();
        betweenTwoPings(ensemble);

        Duration crashedAt = ensemble.elapsed();
        ensemble.faults().kill(holder);

        ensemble.await(next);
        assertBetween(scaled(25), scaled(30).plus(TICK), ensemble.elapsed().minus(crashedAt));
    }

    private static PinfoldClient client(SimulatedEnsemble ensemble, String name) {
        PinfoldClient client = ensemble.client(name, settings -> settings.sessionTimeout(TIMEOUT));
        client.awaitConnected(Duration.ofMinutes(1));
        assertEquals(TIMEOUT, client.session().timeout());
        return client;
    }

    /** Waits for a moment that depends on the seed. */
    private static void betweenTwoPings(SimulatedEnsemble ensemble) throws InterruptedException {
        ensemble.advance(Duration.ofSeconds(30).plusMillis(ensemble.seed() % 100 * 250));
    }

    private static Duration scaled(int secondsOfThirty) {
        return TIMEOUT.multipliedBy(secondsOfThirty).dividedBy(30);
    }

    private static void assertBetween(Duration least, Duration most, Duration time) {
        Duration delays = Duration.ofMillis(200); // of the network, the disks and the timers
        assertTrue(
                time.compareTo(least.minus(delays)) >= 0 && time.compareTo(most.plus(delays)) <= 0,
                () -> time + " is not between " + least + " and " + most);
    }
}

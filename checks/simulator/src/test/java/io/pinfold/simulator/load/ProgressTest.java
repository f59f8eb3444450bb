package io.pinfold.simulator.load;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Under lasting load, everything that waits is served within a bound. Participant 0 is slower than the others, so it
 * loses every race, and participant 1 loses its connection from time to time.
 */
@Tag("slow")
@Tag("tunable")
class ProgressTest {
    private static final int PARTICIPANTS = 6;
    private static final Duration SLOWNESS = ofMillis(10);
    /** The length of a run, as a multiple of its bound. */
    private static final int BOUNDS_PER_RUN = 5;

    @TestFactory
    Stream<DynamicTest> everyWaiterIsServedWithinABound() {
        return Stream.of(
                row("lock", LeaseLoads::lock, ofSeconds(1)),
                row("read-write lock", LeaseLoads::readWriteLock, ofSeconds(1)),
                row("queue with idle consumers", QueueLoads::idleConsumers, ofSeconds(1)),
                row("queue with a busy key", QueueLoads::backlogWithBusyKey, ofSeconds(5)),
                row("lock set", LeaseLoads::lockSet, ofSeconds(1)),
                row("semaphore", LeaseLoads::unequalSemaphore, ofSeconds(1)),
                row("rate limiter", RateLoads::processes, ofSeconds(1)),
                row("overloaded rate limiter", RateLoads::overload, ofSeconds(2)),
                row("election", LeaseLoads::election, ofSeconds(1)),
                row("counter", ValueLoads::counter, ofSeconds(1)),
                row("paced counter", ValueLoads::pacedCounter, ofSeconds(1)),
                row("cyclic barrier", GroupLoads::cyclicBarrier, ofSeconds(1)),
                row("double barrier", GroupLoads::doubleBarrier, ofSeconds(1)),
                row("latch", GroupLoads::latch, ofSeconds(1)),
                row("partitions with a restart loop", GroupLoads::partitionsWithRestartLoop, ofSeconds(12)),
                row("partitions", GroupLoads::partitions, ofSeconds(8)));
    }

    @Test
    void unfairLockIsNoticed() {
        AssertionError failure =
                assertThrows(AssertionError.class, () -> requireProgress(LeaseLoads::unfairLock, ofSeconds(1)));

        assertTrue(failure.toString().contains("starves"), failure::toString);
    }

    private static DynamicTest row(String name, Load load, Duration bound) {
        return dynamicTest(name, () -> requireProgress(load, bound));
    }

    private static void requireProgress(Load load, Duration bound) throws Exception {
        SimulatedEnsemble.run(3, LoadRun.SEED, ensemble -> {
            LoadRun run = new LoadRun(ensemble);
            ensemble.faults().delayCallbacks(run.client(0), SLOWNESS);
            load.start(run, PARTICIPANTS);

            for (int i = 0; i < BOUNDS_PER_RUN; i++) {
                run.advance(bound);
                ensemble.faults().disconnect(run.client(1));
            }

            Progress.Wait longest = run.progress().longestWait();
            System.out.println("Longest wait: " + longest.time().toMillis() + " ms");
            assertTrue(
                    longest.time().compareTo(bound) <= 0,
                    longest.waiter() + " starves: it waited for "
                            + longest.time().toMillis() + " ms");
            assertTrue(run.progress().servedCount() >= PARTICIPANTS, "The load did not run");
        });
    }
}

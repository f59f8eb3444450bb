package io.pinfold.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Lease;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;

/** Counts the holders of a lock while each client has so many waiters that it shares, batches or defers their requests. */
class CrowdTest {
    /** A window has 8 lock nodes, a listing gets an index after 8 lookups, and a batch has at most 16 windows. */
    private static final List<Integer> WAITERS_PER_CLIENT = List.of(4, 5, 6, 7, 8, 9, 10, 17, 24);

    private static final Duration HOLD = Duration.ofMillis(50);

    /** The acquisitions that have completed, and whose leases the test has not released. */
    private final Queue<CompletableFuture<? extends Lease>> granted = new ArrayDeque<>();

    private int waiting;

    @SimulatedTest(seeds = 3)
    void crowdsGetTheLockOneAtATime(SimulatedEnsemble ensemble) throws Exception {
        for (int each : WAITERS_PER_CLIENT) {
            for (int i = 0; i < 3 * each; i++) {
                request(DistributedLock.at(ensemble.client("client" + i % 3), "/lock"), 1);
            }
            assertOneHolderAtATime(ensemble);
        }
    }

    /** All waiters that are behind a writer wake up together, and each of them looks for its position again. */
    @SimulatedTest(members = 1)
    void crowdsOfReadersWaitForTheWritersBeforeThem(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        DistributedReadWriteLock lock = DistributedReadWriteLock.at(client, "/lock");
        for (int readers : List.of(10, 24, 300)) {
            for (int group = 0; group < 2; group++) {
                request(lock.write(), 1);
                request(lock.read(), readers);
            }

            for (int holders : List.of(1, readers, 1, readers)) {
                ensemble.until(() -> granted.size() >= holders);
                assertHoldersAndRelease(ensemble, holders, HOLD);
            }
        }
    }

    /** Waiters whose predecessors leave at the same time need one window each. */
    @SimulatedTest(members = 1)
    void waitersDoNotPassTheHolderWhenEveryOtherWaiterLeaves(
            SimulatedEnsemble ensemble, PinfoldClient client, PinfoldClient leaving) throws Exception {
        for (int waiters : List.of(10, 24)) {
            Queue<CompletableFuture<Lease>> cancelled = new ArrayDeque<>();
            for (int i = 0; i < waiters; i++) {
                request(DistributedLock.at(client, "/lock"), 1);
                ensemble.advance(HOLD);
                cancelled.add(DistributedLock.at(leaving, "/lock").acquireAsync());
                ensemble.advance(HOLD);
            }

            cancelled.forEach(acquisition -> acquisition.cancel(false));

            assertOneHolderAtATime(ensemble);
        }
    }

    /** A client creates 4,000 lock nodes at a time, remembers 2,000 directories, and runs 256 steps in one turn. */
    @SimulatedTest(members = 1)
    @Tag("slow")
    void waitersBehindThousandsOfAcquisitionsGetTheLockOneAtATime(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        List<CompletableFuture<Lease>> others = IntStream.range(0, 4_000)
                .mapToObj(i -> DistributedLock.at(client, "/locks/" + i).acquireAsync())
                .toList();
        request(DistributedLock.at(client, "/lock"), 24);
        ensemble.advance(Duration.ofSeconds(2));

        assertEquals(
                others.size(), others.stream().filter(CompletableFuture::isDone).count(), "other locks");
        assertOneHolderAtATime(ensemble);
    }

    private void request(Acquirable<? extends Lease> lock, int times) {
        for (int i = 0; i < times; i++) {
            CompletableFuture<? extends Lease> acquisition = lock.acquireAsync();
            var _ = acquisition.whenComplete((lease, failure) -> granted.add(acquisition));
            waiting++;
        }
    }

    private void assertOneHolderAtATime(SimulatedEnsemble ensemble) throws Exception {
        while (waiting > 0) {
            ensemble.until(() -> !granted.isEmpty());
            assertHoldersAndRelease(ensemble, 1, HOLD);
        }
    }

    private void assertHoldersAndRelease(SimulatedEnsemble ensemble, int holders, Duration hold) throws Exception {
        ensemble.advance(hold);
        assertEquals(holders, granted.size(), "holders");
        waiting -= holders;
        List<CompletableFuture<? extends Lease>> released = List.copyOf(granted);
        granted.clear();
        ensemble.await(CompletableFuture.allOf(
                released.stream().map(lease -> lease.join().closeAsync()).toArray(CompletableFuture<?>[]::new)));
    }
}

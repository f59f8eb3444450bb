package io.pinfold.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.LeaseLostException;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.client.ClientObserver;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Lease;
import io.pinfold.framework.LeaseState;
import io.pinfold.testing.OpType;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Timeout;

/** Blocking calls of locks in simulated time, also when threads of one process wait for each other. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LocksInSimulationTest {
    @SimulatedTest
    void threadsShareAJavaLock(SimulatedEnsemble ensemble) throws Exception {
        PinfoldClient client = ensemble.client("a");
        ThreadOwnedLock lock = DistributedLock.at(client, "/lock").asJavaLock();
        List<String> order = new ArrayList<>();
        CompletableFuture<Void> done = new CompletableFuture<>();
        lock.lock();
        ensemble.start(client, "second", () -> {
            assertFalse(lock.tryLock());
            assertFalse(lock.tryLock(10, TimeUnit.MILLISECONDS));
            lock.lock();
            order.add("second");
            lock.unlock();
            done.complete(null);
        });
        ensemble.advance(Duration.ofSeconds(1));
        order.add("first");
        lock.unlock();

        ensemble.await(done);
        assertEquals(List.of("first", "second"), order);
    }

    @SimulatedTest
    void everyKindOfLockIsAcquiredByABlockingCall(SimulatedEnsemble ensemble) throws Exception {
        PinfoldClient client = ensemble.client("a");
        List<Acquirable<? extends Lease>> locks = new ArrayList<>();
        locks.add(DistributedLock.at(client, "/lock"));
        locks.add(DistributedReadWriteLock.at(client, "/read-write").read());
        locks.add(DistributedReadWriteLock.at(client, "/read-write").write());
        locks.add(DistributedSemaphore.builder(client, "/semaphore").permits(1).build());
        for (Acquirable<? extends Lease> lock : locks) {
            lock.acquire().close();
            lock.tryAcquire(Duration.ofSeconds(1)).orElseThrow().close();
            lock.tryAcquire().orElseThrow().close();
        }
        LockSet.of(client, "/a", "/b").acquire().close();
        JobGuard job =
                JobGuard.builder(client, "/job").period(Duration.ofHours(1)).build();
        assertTrue(job.runIfDue(run -> {}));
    }

    @SimulatedTest
    void resizeWithoutAnswerIsReportedAsUnknown(SimulatedEnsemble ensemble) throws Exception {
        PinfoldClient client = ensemble.client("a");
        DistributedSemaphore.builder(client, "/semaphore")
                .permits(1)
                .build()
                .acquire()
                .close();
        cutOffAfter(ensemble, client, OpType.SET);

        assertThrows(
                OutcomeUnknownException.class,
                () -> DistributedSemaphore.at(client, "/semaphore").resize(2));
    }

    @SimulatedTest
    void jobWhoseRecordIsNotAnsweredIsReportedAsUnknown(SimulatedEnsemble ensemble) throws Exception {
        PinfoldClient client = ensemble.client("a");
        JobGuard job =
                JobGuard.builder(client, "/job").period(Duration.ofHours(1)).build();
        JobRun run = job.tryBegin().orElseThrow();
        cutOffAfter(ensemble, client, OpType.MULTI);

        assertThrows(OutcomeUnknownException.class, run::complete);
    }

    @SimulatedTest(seeds = 12)
    void firstWaiterOfASemaphoreQueuesOnceAfterItsSessionExpired(SimulatedEnsemble ensemble, PinfoldClient other)
            throws Exception {
        Duration aboutTheTimeOfALease = Duration.ofMillis(2130 + 10 * (ensemble.seed() % 13));
        PinfoldClient client = ensemble.client("a", settings -> settings.operationTimeout(aboutTheTimeOfALease));
        DistributedSemaphore permits =
                DistributedSemaphore.builder(other, "/semaphore").permits(1).build();
        permits.acquire();
        CompletableFuture<Permits> waiting =
                DistributedSemaphore.at(client, "/semaphore").acquireAsync();
        ensemble.until(() -> permits.inspect().waiters().size() == 1);
        permits.acquireAsync();
        ensemble.advance(Duration.ofSeconds(1));
        CompletableFuture<Void> looks = ensemble.faults().onRequest(client, OpType.GET, 1);
        permits.resize(0);
        ensemble.await(looks);
        ensemble.faults().isolate(client);
        ensemble.advance(Duration.ofMillis(2600));
        ensemble.faults().restore(client);
        ensemble.advance(Duration.ofSeconds(5));

        assertFalse(waiting.isDone());
        assertEquals(2, permits.inspect().waiters().size());
    }

    @SimulatedTest(seeds = 20)
    void lossOfAPlaceEndsNoLaterLeaseOfABusyProcess(
            SimulatedEnsemble ensemble, PinfoldClient client, PinfoldClient operator) throws Exception {
        DistributedLock lock =
                DistributedLock.builder(client, "/lock").localHandOff(5).build();
        Lease first = lock.acquire();
        ensemble.faults().delayCallbacks(client, Duration.ofMillis(500));
        operator.delete(first.path());
        ensemble.until(first::isOver);
        first.close();

        Lease second = lock.acquire();
        ensemble.advance(Duration.ofSeconds(2));

        assertTrue(second.isHeld());
    }

    @SimulatedTest
    void waiterOfASemaphoreReportsNoLease(SimulatedEnsemble ensemble, PinfoldClient other) throws Exception {
        List<String> begun = new ArrayList<>();
        PinfoldClient client = ensemble.client(
                "a",
                settings -> settings.observer(new ClientObserver() {
                    @Override
                    public void leaseBegan(String path, long fencingToken) {
                        begun.add(path);
                    }
                }));
        DistributedSemaphore permits =
                DistributedSemaphore.builder(other, "/semaphore").permits(1).build();
        Permits held = permits.acquire();
        CompletableFuture<Permits> waiting =
                DistributedSemaphore.at(client, "/semaphore").acquireAsync();
        ensemble.until(() -> permits.inspect().waiters().size() == 1);
        ensemble.advance(Duration.ofSeconds(1));
        assertEquals(List.of(), begun);

        held.close();
        assertEquals(List.of(ensemble.await(waiting).path()), begun);
    }

    /** Drops the reply to the next request of a kind, and disconnects the client for a minute. */
    private static void cutOffAfter(SimulatedEnsemble ensemble, PinfoldClient client, OpType request) {
        CompletableFuture<Void> lost =
                ensemble.faults().dropReplyOf(client, request).once();
        ensemble.start("outage", () -> {
            ensemble.await(lost);
            ensemble.faults().isolate(client);
            ensemble.advance(Duration.ofMinutes(1));
            ensemble.faults().restore(client);
        });
    }

    @SimulatedTest
    void lockIsHeldOnceTheServerHasConfirmedItAfterAJumpOfTheWallClock(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        Lease lease =
                DistributedLock.builder(client, "/lock").localHandOff(1).build().acquire();
        ensemble.faults().setWallClockForward(client, Duration.ofMinutes(1));
        assertTrue(lease.isOver(), "nobody may act on it yet");

        ensemble.advance(Duration.ofSeconds(2));

        assertEquals(LeaseState.HELD, lease.state());
        assertFalse(lease.lost().isDone());
    }

    @SimulatedTest
    void workIsInterruptedSoonAfterItsMachineResumesWithoutANetwork(SimulatedEnsemble ensemble) {
        PinfoldClient client = ensemble.client("laptop", settings -> settings.sessionTimeout(Duration.ofSeconds(30)));

        assertThrows(
                LeaseLostException.class,
                () -> DistributedLock.at(client, "/lock").withLock(lease -> {
                    ensemble.faults().isolate(client);
                    ensemble.advance(Duration.ofMillis(100));
                    assertFalse(lease.isOver());
                    ensemble.faults().setWallClockForward(client, Duration.ofMinutes(1));
                    ensemble.advance(Duration.ofMillis(2100));
                    throw new AssertionError("The work was not interrupted");
                }));
    }

    @SimulatedTest
    void workIsNotDisturbedByStepsOfTheWallClockThatTheServerConfirms(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        boolean isHeld = DistributedLock.at(client, "/lock").callWithLock(lease -> {
            for (int step = 0; step < 20; step++) {
                ensemble.faults().setWallClockForward(client, Duration.ofMinutes(1));
                ensemble.advance(Duration.ofMillis(700));
            }
            ensemble.advance(Duration.ofSeconds(2));
            return lease.isHeld();
        });

        assertTrue(isHeld);
    }

    @SimulatedTest
    void lockThatIsClosedDuringAJumpOfTheWallClockIsNeverHeldAgain(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        DistributedLock lock =
                DistributedLock.builder(client, "/lock").localHandOff(1).build();
        Lease first = lock.acquire();
        CompletableFuture<Lease> second = lock.acquireAsync();
        ensemble.faults().setWallClockForward(client, Duration.ofMinutes(1));
        assertTrue(first.isOver());
        first.close();

        assertEquals(LeaseState.HELD, ensemble.await(second).state());
        assertTrue(first.isOver());
    }
}

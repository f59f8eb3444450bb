package io.pinfold.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.QuotaExceededException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;

/** Jobs and semaphores while the disks of all servers are full. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class FullDiskTest {
    @SimulatedTest
    void finishedJobIsRecordedWhenThereIsSpaceAlthoughItsRunIsClosed(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        JobGuard job =
                JobGuard.builder(client, "/job").period(Duration.ofDays(365)).build();
        JobRun run = job.tryBegin().orElseThrow();
        setDisksFull(ensemble, true);
        CompletableFuture<Void> recorded = run.completeAsync();
        run.close();
        ensemble.advance(Duration.ofSeconds(20));
        assertFalse(recorded.isDone());
        setDisksFull(ensemble, false);

        ensemble.await(recorded);
        ensemble.await(run.closeAsync());
        assertEquals(Optional.empty(), job.tryBegin());
    }

    @Tag("long")
    @SimulatedTest
    void waiterOfAPausedSemaphoreWaitsForDiskSpace(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        DistributedSemaphore semaphore =
                DistributedSemaphore.builder(client, "/semaphore").permits(1).build();
        semaphore.acquire().close();
        semaphore.resize(0);
        CompletableFuture<Permits> waiting = semaphore.acquireAsync();
        ensemble.until(() -> semaphore.inspect().waiters().size() == 1);
        setDisksFull(ensemble, true);
        ensemble.until(() -> client.exists("/semaphore/leases").isEmpty()); // the server deletes empty containers
        ensemble.advance(Duration.ofSeconds(20));
        setDisksFull(ensemble, false);
        semaphore.resize(1);

        assertTrue(ensemble.await(waiting).isHeld());
    }

    @SimulatedTest
    void whoAsksOnceIsToldThatTheDiskIsFull(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        setDisksFull(ensemble, true);

        assertThrows(
                QuotaExceededException.class,
                () -> DistributedLock.at(client, "/lock").tryAcquire());
        assertThrows(
                QuotaExceededException.class,
                () -> DistributedLock.at(client, "/lock").tryAcquire(Duration.ofSeconds(1)));
        assertThrows(
                QuotaExceededException.class,
                () -> DistributedSemaphore.builder(client, "/semaphore")
                        .permits(1)
                        .build()
                        .tryAcquire());
        assertThrows(
                QuotaExceededException.class,
                () -> DistributedLock.builder(client, "/local")
                        .localHandOff(1)
                        .build()
                        .tryAcquire(Duration.ofSeconds(1)));
    }

    @SimulatedTest
    void freeLockWhoseDirectoryExistsDoesNotLookTaken(SimulatedEnsemble ensemble, PinfoldClient client) {
        client.create("/lock", new byte[0]);
        setDisksFull(ensemble, true);

        assertThrows(
                QuotaExceededException.class,
                () -> DistributedLock.at(client, "/lock").tryAcquire(Duration.ofSeconds(1)));
    }

    @SimulatedTest
    void freePermitsOfAnExistingSemaphoreDoNotLookTaken(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        DistributedSemaphore semaphore =
                DistributedSemaphore.builder(client, "/semaphore").permits(1).build();
        ensemble.await(semaphore.acquire().closeAsync());
        setDisksFull(ensemble, true);

        assertThrows(QuotaExceededException.class, () -> semaphore.tryAcquire(Duration.ofSeconds(1)));
        assertThrows(QuotaExceededException.class, semaphore::tryAcquire);
    }

    private static void setDisksFull(SimulatedEnsemble ensemble, boolean full) {
        for (int member = 1; member <= ensemble.size(); member++) {
            ensemble.faults().setDiskFull(member, full);
        }
    }
}

package io.pinfold.locks;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.testing.scene.Servers;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A released resource is free in the next statement, however busy the process is: here, callbacks run long after the
 * server's replies.
 */
@Tag("slow")
class GivenBackTest extends RecipeScene {
    private static final int ROUNDS = 8;

    private PinfoldClient busy;

    GivenBackTest() {
        kind = Servers.Kind.PINFOLD;
    }

    @BeforeEach
    void connectTheBusyProcess() {
        busy = connectBusy();
    }

    @Test
    void lockIsFreeAfterItsRelease() throws Exception {
        assertFreeAgain(DistributedLock.at(busy, path));
    }

    @Test
    void writeLockIsFreeAfterAReadersRelease() throws Exception {
        DistributedReadWriteLock both = DistributedReadWriteLock.at(busy, path);
        for (int i = 0; i < ROUNDS; i++) {
            both.read().tryAcquire().orElseThrow().close();
            both.write().tryAcquire().orElseThrow().close();
        }
    }

    @Test
    void permitsAreFreeAfterTheirRelease() throws Exception {
        DistributedSemaphore semaphore =
                DistributedSemaphore.builder(busy, path).permits(2).build();
        assertFreeAgain(semaphore);
        assertFreeAgain(semaphore.permits(2));
    }

    @Test
    void lockSetIsFreeAfterItsRelease() throws Exception {
        assertFreeAgain(LockSet.of(busy, path + "/a", path + "/b"));
    }

    @Test
    void nextRunStartsAfterTheRelease() throws Exception {
        JobGuard job = JobGuard.builder(busy, path).period(Duration.ofDays(1)).build();
        for (int i = 0; i < ROUNDS; i++) {
            job.tryBegin().orElseThrow().close();
        }
    }

    private static void assertFreeAgain(Acquirable<? extends AutoCloseable> each) throws Exception {
        for (int i = 0; i < ROUNDS; i++) {
            Optional<? extends AutoCloseable> held = each.tryAcquire();
            assertTrue(held.isPresent(), "in round " + i);
            held.get().close();
        }
    }
}

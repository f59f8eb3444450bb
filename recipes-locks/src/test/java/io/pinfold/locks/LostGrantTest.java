package io.pinfold.locks;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Lease;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Timeout;

/** A waiting process gets a lock, and stands still before its callback executor can pass the lease on. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LostGrantTest {
    @SimulatedTest
    void lockSetStartsAgain(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        Lease first = DistributedLock.at(ensemble.client("other"), "/a").acquire();
        CompletableFuture<LeaseSet> waiting = LockSet.of(client, "/a", "/b").acquireAsync();

        passOnAndLose(ensemble, first, client);

        assertTrue(ensemble.await(waiting).isHeld());
    }

    @SimulatedTest
    void javaLockQueuesAgain(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        Lease first = DistributedLock.at(ensemble.client("other"), "/a").acquire();
        ThreadOwnedLock lock = DistributedLock.at(client, "/a").asJavaLock();
        CompletableFuture<Boolean> held = new CompletableFuture<>();
        ensemble.start(client, "waiter", () -> {
            lock.lock();
            boolean isHeld = lock.lease().isHeld();
            lock.unlock();
            held.complete(isHeld);
        });

        passOnAndLose(ensemble, first, client);

        assertTrue(ensemble.await(held));
    }

    private static void passOnAndLose(SimulatedEnsemble ensemble, Lease first, PinfoldClient waiter)
            throws InterruptedException {
        ensemble.advance(Duration.ofSeconds(1));
        ensemble.faults().delayCallbacks(waiter, Duration.ofSeconds(2));
        ensemble.await(first.closeAsync());
        ensemble.advance(Duration.ofMillis(50));
        ensemble.faults().pause(waiter, Duration.ofSeconds(10));
    }
}

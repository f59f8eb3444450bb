package io.pinfold.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.pinfold.LeaseLostException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Lease;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Timeout;

/** What {@code withLock} and its variants add to the contract of all code under a lease. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class WithLockTest {
    private static final String PATH = "/lock";

    @SimulatedTest
    void resultIsReturnedAndTheLockIsFreeAfterwards(PinfoldClient client) throws Exception {
        DistributedLock lock = DistributedLock.at(client, PATH);

        long first = lock.callWithLock(Lease::fencingToken);

        assertTrue(lock.callWithLock(Lease::fencingToken) > first);
    }

    @SimulatedTest
    void workIsSkippedAfterTheTimeout(PinfoldClient client) throws Exception {
        DistributedLock lock = DistributedLock.at(client, PATH);
        Lease other = lock.acquire();

        assertFalse(lock.tryWithLock(Duration.ofSeconds(1), lease -> fail("The lock is taken")));

        other.close();
        assertTrue(lock.tryWithLock(Duration.ofSeconds(1), Lease::ensureHeld));
    }

    @SimulatedTest
    void workMayReleaseItsLeaseEarly(PinfoldClient client) throws Exception {
        assertTrue(DistributedLock.at(client, PATH).tryWithLock(Duration.ZERO, Lease::close));
    }

    @SimulatedTest
    void cancellingKeepsTheLockUntilTheWorkHasStopped(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        DistributedLock lock = DistributedLock.at(client, PATH);
        CompletableFuture<Void> began = new CompletableFuture<>();
        CompletableFuture<String> work = new CompletableFuture<>();
        CompletableFuture<String> result = lock.withLockAsync(lease -> {
            began.complete(null);
            return work;
        });
        ensemble.await(began);

        result.cancel(true);

        assertTrue(lock.tryAcquire(Duration.ofSeconds(5)).isEmpty());
        work.complete("done");
        assertTrue(lock.tryWithLock(Duration.ofSeconds(5), Lease::ensureHeld));
    }

    @SimulatedTest
    void cancellingBeforeTheGrantWithdrawsTheAttempt(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        DistributedLock lock = DistributedLock.at(client, PATH);
        Lease other = lock.acquire();
        CompletableFuture<String> result = lock.withLockAsync(lease -> new CompletableFuture<String>());
        ensemble.advance(Duration.ofSeconds(1));
        assertEquals(2, client.children(PATH).size());

        result.cancel(true);

        ensemble.advance(Duration.ofSeconds(1));
        assertEquals(1, client.children(PATH).size());
        other.close();
    }

    @SimulatedTest
    void stageThatOutlivesItsLeaseFails(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        CompletableFuture<Void> began = new CompletableFuture<>();
        CompletableFuture<String> result = DistributedLock.at(client, PATH).withLockAsync(lease -> {
            began.complete(null);
            return lease.lost().thenApply(why -> "done");
        });
        ensemble.await(began);

        ensemble.faults().expire(client);

        assertThrows(LeaseLostException.class, () -> ensemble.await(result));
    }

    @SimulatedTest
    void resultIsEmptyAfterTheTimeout(PinfoldClient client) throws Exception {
        DistributedLock lock = DistributedLock.at(client, PATH);

        assertEquals(
                Optional.of(Optional.empty()),
                lock.tryCallWithLock(Duration.ZERO, outer -> lock.tryCallWithLock(Duration.ZERO, inner -> "ran")));
    }

    @SimulatedTest
    void nestedCallIsRefusedExactlyIfItWouldWaitForItself(PinfoldClient client) throws Exception {
        client.create("/app", null);
        DistributedReadWriteLock prices = DistributedReadWriteLock.at(client, "/prices");
        List<Acquirable<?>> locks = List.of(
                DistributedLock.at(client, PATH),
                DistributedLock.builder(client, PATH)
                        .localHandOff(2)
                        .onRevokeRequested(lease -> {})
                        .build(),
                DistributedLock.at(client.namespace("/app"), PATH),
                DistributedLock.at(client, "/app" + PATH),
                prices.read(),
                DistributedReadWriteLock.at(client, "/prices").write(),
                LockSet.builder(client).lock(PATH).read("/prices").build(),
                DistributedSemaphore.builder(client, "/permits").permits(2).build());
        for (Acquirable<?> outer : locks) {
            for (Acquirable<?> inner : locks) {
                outer.withLock(held -> {
                    if (inner.tryWithLock(Duration.ofSeconds(1), lease -> {})) {
                        inner.withLock(lease -> {});
                    } else {
                        Exception refusal =
                                assertThrows(IllegalStateException.class, () -> inner.withLock(lease -> {}));
                        assertTrue(refusal.getMessage().contains("NamedLocks"));
                    }
                });
            }
        }
    }

    @SimulatedTest
    void workThatReleasedItsLeaseMayLockAgain(PinfoldClient client) throws Exception {
        DistributedLock lock = DistributedLock.at(client, PATH);

        assertEquals("ran", lock.callWithLock(outer -> {
            outer.close();
            return lock.callWithLock(inner -> "ran");
        }));
    }
}

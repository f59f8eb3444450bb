package io.pinfold.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Lease;
import io.pinfold.framework.LeaseState;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/** A timeout or a cancellation at the end of a chain of stages leaves no lock behind. */
class ChainedAcquireTest {
    private static final Duration WAIT = Duration.ofSeconds(5);

    private static final List<Function<DistributedLock, CompletableFuture<?>>> CHAINS = List.of(
            lock -> lock.acquireAsync().thenAccept(Lease::close),
            lock -> lock.acquireAsync().orTimeout(1, TimeUnit.HOURS).thenAccept(Lease::close),
            lock -> lock.acquireAsync().copy(),
            lock -> lock.acquireAsync().thenApply(Lease::fencingToken),
            lock -> lock.acquireAsync().thenCompose(Lease::lost),
            lock -> lock.acquireAsync().handle((lease, failure) -> lease),
            lock -> lock.acquireAsync().whenComplete((lease, failure) -> lease.close()),
            lock -> lock.tryAcquireAsync(Duration.ofMinutes(1))
                    .thenApply(Optional::orElseThrow)
                    .thenAccept(Lease::close));

    @SimulatedTest
    void chainThatEndsWhileItWaitsLeavesTheLockFree(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        DistributedLock others = DistributedLock.at(ensemble.client("other"), "/lock");
        for (int i = 0; i < CHAINS.size(); i++) {
            Lease held = others.acquire();
            CompletableFuture<?> chain = CHAINS.get(i).apply(DistributedLock.at(client, "/lock"));
            ensemble.advance(WAIT);

            chain.completeExceptionally(new TimeoutException()); // as orTimeout does
            held.close();
            ensemble.advance(WAIT);

            assertTrue(isFree(others), "chain " + i);
        }
    }

    @SimulatedTest
    void leaseThatWaitsForABusyExecutorIsReleased(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        DistributedLock lock = DistributedLock.at(client, "/lock");
        List<Runnable> tasks = new ArrayList<>();
        List<Lease> received = new ArrayList<>();
        CompletableFuture<Void> chain = lock.acquireAsync().thenAcceptAsync(received::add, tasks::add);
        ensemble.until(() -> !tasks.isEmpty());

        chain.cancel(false);
        tasks.forEach(Runnable::run);

        assertEquals(List.of(), received);
        assertTrue(isFree(lock));
    }

    @SimulatedTest
    void leaseStaysWithCodeThatHasReceivedIt(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        DistributedLock lock = DistributedLock.at(client, "/lock");
        List<Lease> received = new ArrayList<>();
        CompletableFuture<Boolean> chain = lock.acquireAsync().thenCompose(lease -> {
            received.add(lease);
            return new CompletableFuture<>();
        });
        ensemble.until(() -> !received.isEmpty());

        chain.cancel(false);

        assertFalse(isFree(lock));
        assertEquals(LeaseState.HELD, received.get(0).state());
    }

    @SimulatedTest
    void attemptGoesOnForAnotherChain(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        CompletableFuture<Lease> attempt = DistributedLock.at(client, "/lock").acquireAsync();
        CompletableFuture<LeaseState> patient = attempt.thenApply(Lease::state);

        attempt.thenAccept(Lease::close).cancel(false);

        assertEquals(LeaseState.HELD, ensemble.await(patient));
    }

    @SimulatedTest
    void leaseThatAnExecutorRejectsIsReleased(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        DistributedLock lock = DistributedLock.at(client, "/lock");
        CompletableFuture<Void> chain = lock.acquireAsync().thenAcceptAsync(Lease::close, task -> {
            throw new RejectedExecutionException();
        });
        ensemble.until(chain::isDone);

        assertTrue(isFree(lock));
    }

    @SimulatedTest
    void callerThatKeptTheFutureCanWaitAgainAfterATimeout(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        CompletableFuture<Lease> attempt = DistributedLock.at(client, "/lock").acquireAsync();

        attempt.thenApply(lease -> true).complete(false); // as completeOnTimeout does

        assertEquals(LeaseState.HELD, ensemble.await(attempt).state());
    }

    @SimulatedTest
    void leaseStaysWithAStageOfAnotherFuture(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        DistributedLock lock = DistributedLock.at(client, "/lock");
        CompletableFuture<Lease> attempt = lock.acquireAsync();
        CompletableFuture<Void> starved = attempt.thenAcceptAsync(Lease::close, task -> {});
        Lease lease =
                ensemble.await(CompletableFuture.completedFuture("").thenCombine(attempt, (text, granted) -> granted));

        starved.cancel(false);

        assertFalse(isFree(lock));
        assertEquals(LeaseState.HELD, lease.state());
    }

    private static boolean isFree(DistributedLock lock) throws InterruptedException {
        Optional<Lease> lease = lock.tryAcquire(WAIT);
        lease.ifPresent(Lease::close);
        return lease.isPresent();
    }
}

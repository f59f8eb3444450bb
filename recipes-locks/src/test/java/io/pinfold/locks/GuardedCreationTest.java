package io.pinfold.locks;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.testing.OpType;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Timeout;

/** Transactions that create permits and are lost with their connection. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class GuardedCreationTest {
    @SimulatedTest
    void waiterGetsItsPermitAlthoughTheContainerWasDeletedDuringTheOutage(
            SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        DistributedSemaphore semaphore =
                DistributedSemaphore.builder(client, "/semaphore").permits(1).build();
        ensemble.await(semaphore.acquire().closeAsync());
        CompletableFuture<Void> lost = ensemble.faults()
                .dropRequestOf(client, OpType.MULTI)
                .once()
                .thenRun(() -> ensemble.faults().isolate(client));
        CompletableFuture<Permits> waiting = semaphore.acquireAsync();
        ensemble.await(lost);

        ensemble.client("other").delete("/semaphore/leases"); // as a server does with an empty container
        ensemble.faults().restore(client);

        assertTrue(ensemble.await(waiting).isHeld());
    }
}

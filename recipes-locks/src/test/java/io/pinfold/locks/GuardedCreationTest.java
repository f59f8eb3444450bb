package io.pinfold.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.CreateMode;
import io.pinfold.Op;
import io.pinfold.OpResult;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Lease;
import io.pinfold.framework.SerialExecutor;
import io.pinfold.testing.OpType;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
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

    @SimulatedTest
    void waiterQueuesAgainIfItLostItsTurnDuringTheOutage(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        DistributedSemaphore semaphore =
                DistributedSemaphore.builder(client, "/semaphore").permits(1).build();
        ensemble.await(semaphore.acquire().closeAsync());
        CompletableFuture<Void> lost = ensemble.faults()
                .dropRequestOf(client, OpType.MULTI)
                .once()
                .thenRun(() -> ensemble.faults().isolate(client));
        CompletableFuture<Permits> waiting = semaphore.acquireAsync();
        ensemble.await(lost);

        PinfoldClient other = ensemble.client("other");
        other.delete("/semaphore/locks/" + other.children("/semaphore/locks").get(0));
        ensemble.faults().restore(client);

        assertTrue(ensemble.await(waiting).isHeld());
    }

    @SimulatedTest
    void znodeFromAnOldServerIsNotForgottenInAnOutage(SimulatedEnsemble ensemble) throws Exception {
        PinfoldClient client = ensemble.client(
                "impatient",
                builder -> builder.sessionTimeout(Duration.ofSeconds(20)).operationTimeout(Duration.ofSeconds(2)));
        Lease guard = DistributedLock.at(client, "/lock").acquire();
        CompletableFuture<Void> lost = ensemble.faults()
                .dropRequestOf(client, OpType.EXISTS)
                .once()
                .thenRun(() -> ensemble.faults().isolate(client));
        List<Op> creation = List.of(Op.create("/lock/guid-1", new byte[0], CreateMode.EPHEMERAL));
        CompletableFuture<GuardedCreation.Made> made =
                new GuardedCreation(client, withoutMetadata(client), guard, "/lock", "guid-", creation).start();
        ensemble.await(lost);

        ensemble.advance(Duration.ofSeconds(5));
        ensemble.faults().restore(client);

        assertEquals(List.of("/lock/guid-1"), ensemble.await(made).paths());
    }

    /** {@return calls whose transactions report no metadata of new znodes, like Apache ZooKeeper before 3.7.2} */
    private static AsyncClient withoutMetadata(PinfoldClient client) {
        AsyncClient async = client.async(new SerialExecutor(client.runtime().callbackExecutor()));
        return (AsyncClient) Proxy.newProxyInstance(
                AsyncClient.class.getClassLoader(), new Class<?>[] {AsyncClient.class}, (proxy, method, arguments) -> {
                    Object reply = method.invoke(async, arguments);
                    return method.getName().equals("multi")
                            ? ((CompletableFuture<?>) reply)
                                    .thenApply(results -> ((List<?>) results)
                                            .stream()
                                                    .map(result -> result instanceof OpResult.Created created
                                                            ? new OpResult.Created(created.path(), null)
                                                            : result)
                                                    .toList())
                            : reply;
                });
    }
}

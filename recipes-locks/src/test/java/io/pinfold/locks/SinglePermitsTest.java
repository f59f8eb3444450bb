package io.pinfold.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.BadArgumentsException;
import io.pinfold.CreateMode;
import io.pinfold.Op;
import io.pinfold.client.PinfoldClient;
import io.pinfold.client.RetryPolicy;
import io.pinfold.testing.OpType;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Callers of one permit are served side by side, and leave a permit for each earlier waiter. */
class SinglePermitsTest {
    private static final String PATH = "/limit";
    private static final Duration A_WHILE = Duration.ofSeconds(2);

    private static DistributedSemaphore semaphore(PinfoldClient client, int size) throws InterruptedException {
        DistributedSemaphore semaphore =
                DistributedSemaphore.builder(client, PATH).permits(size).build();
        semaphore.acquire().close();
        return semaphore;
    }

    /** {@return the node of a waiter whose process has stalled} */
    private static String stalledWaiter(PinfoldClient client, String marker) {
        return client.create(PATH + "/locks/_c_stalled-" + marker, null, CreateMode.EPHEMERAL_SEQUENTIAL)
                .path();
    }

    @SimulatedTest
    void stalledWaiterIsPassedAndKeepsOnePermitFree(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        DistributedSemaphore semaphore = semaphore(client, 3);
        String stalled = stalledWaiter(client, "one-lock-");

        Permits first = semaphore.tryAcquire().orElseThrow();
        Permits second = semaphore.tryAcquire().orElseThrow();
        CompletableFuture<Permits> third = semaphore.acquireAsync();
        ensemble.advance(A_WHILE);

        assertFalse(third.isDone());
        client.delete(stalled);
        assertTrue(ensemble.await(third).fencingToken() > second.fencingToken());
        assertTrue(second.fencingToken() > first.fencingToken());
    }

    /** Curator names its nodes like a caller of several permits. */
    @SimulatedTest
    void waiterOfAnotherKindIsNotPassed(PinfoldClient client) throws Exception {
        DistributedSemaphore semaphore = semaphore(client, 100);
        stalledWaiter(client, "lock-");
        stalledWaiter(client, "one-lock-");

        assertEquals(Optional.empty(), semaphore.tryAcquire(A_WHILE));
    }

    @SimulatedTest
    void callerOfSeveralPermitsPassesNobody(PinfoldClient client) throws Exception {
        DistributedSemaphore semaphore = semaphore(client, 100);
        stalledWaiter(client, "one-lock-");

        assertEquals(Optional.empty(), semaphore.permits(2).tryAcquire(A_WHILE));
    }

    @SimulatedTest
    void waiterDoesNotUseASizeThatHasShrunk(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        DistributedSemaphore semaphore = semaphore(client, 3);
        String pair = stalledWaiter(client, "lock-");
        stalledWaiter(client, "one-lock-");
        CompletableFuture<Permits> waiter = semaphore.acquireAsync();
        ensemble.advance(A_WHILE);

        semaphore.resize(1);
        client.delete(pair);
        ensemble.advance(A_WHILE);

        assertFalse(waiter.isDone());
    }

    /** The crowds exceed the window of a listing, the number of callers that count at the same time, and the simulated server's limit of watches. */
    @SimulatedTest(members = 1)
    void crowdsNeverExceedTheSize(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        DistributedSemaphore semaphore = semaphore(client, 2);
        for (int size : List.of(2, 20, 1010)) {
            semaphore.resize(size);
            List<CompletableFuture<Permits>> waiting = new ArrayList<>();
            for (int i = 0; i < size + 30; i++) {
                waiting.add(semaphore.acquireAsync());
            }
            while (!waiting.isEmpty()) {
                int expected = Math.min(size, waiting.size());
                ensemble.until(() -> granted(waiting).size() >= expected);
                ensemble.advance(Duration.ofMillis(200));
                List<CompletableFuture<Permits>> holders = granted(waiting);
                assertEquals(expected, holders.size());
                waiting.removeIf(CompletableFuture::isDone);
                holders.forEach(holder -> holder.join().close());
            }
        }
    }

    private static List<CompletableFuture<Permits>> granted(List<CompletableFuture<Permits>> attempts) {
        return attempts.stream().filter(CompletableFuture::isDone).toList();
    }

    /** The caller loses its connection while it reads, and the first waiter takes the last permit between the retries of two reads. */
    @SimulatedTest(seeds = 3)
    void lastPermitIsGrantedOnceInWhateverOrderReadsAreRetried(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        RetryPolicy scattered = attempt -> Optional.of(Duration.ofMillis((long) (1000 * attempt.random())));
        PinfoldClient retrying = ensemble.client("retrying", builder -> builder.retry(scattered));
        try (Permits others = semaphore(client, 3).acquire(2)) {
            for (int round = 0; round < 20; round++) {
                String first = stalledWaiter(client, "one-lock-");
                String second = stalledWaiter(client, "one-lock-");
                CompletableFuture<Permits> caller =
                        DistributedSemaphore.at(retrying, PATH).acquireAsync();
                ensemble.advance(A_WHILE);

                var _ = ensemble.faults().dropRequestOf(retrying, OpType.ANY).nth(1);
                client.delete(second);
                ensemble.advance(Duration.ofMillis(500));
                String permit = PATH + "/leases/_c_stalled-lease-0000000000";
                client.multi(List.of(Op.create(permit, null, CreateMode.EPHEMERAL), Op.delete(first)));
                ensemble.advance(A_WHILE);

                assertFalse(caller.isDone(), "round " + round);
                client.delete(permit);
                ensemble.await(caller).close();
            }
            assertTrue(others.isHeld());
        }
    }

    @SimulatedTest(members = 1)
    void morePermitsThanFitIntoARequestAreRefusedAtOnce(PinfoldClient client) throws Exception {
        DistributedSemaphore semaphore = semaphore(client, Integer.MAX_VALUE);
        stalledWaiter(client, "lock-");

        for (int count : List.of(20_000, Integer.MAX_VALUE)) {
            String message = assertThrows(
                            BadArgumentsException.class,
                            () -> semaphore.permits(count).tryAcquire(A_WHILE))
                    .getMessage();
            assertTrue(message.contains(count + " permits") && message.contains("1048575 bytes"), message);
        }
    }
}

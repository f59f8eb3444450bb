package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.client.RetryPolicy;
import io.pinfold.framework.Codec;
import io.pinfold.testing.OpType;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** An operator deletes the marker of a claim while a full disk keeps its consumer from removing the rest. */
class LeftoverClaimTest {
    private static WorkQueue<String> open(PinfoldClient client) {
        return WorkQueue.builder(client, "/queue", Codec.TEXT).maxDeliveries(1).build();
    }

    @SimulatedTest(members = 1)
    void itemThatNoHandlerReceivedIsNoDeadLetter(SimulatedEnsemble ensemble, PinfoldClient client, PinfoldClient other)
            throws Exception {
        WorkQueue<String> queue = leaveClaimBehind(ensemble, client, other);

        assertDeliveredOnceThereIsRoom(ensemble, queue);
    }

    @SimulatedTest(members = 1)
    void deliveryCountIsCorrectedAlthoughAReadFails(SimulatedEnsemble ensemble, PinfoldClient other) throws Exception {
        PinfoldClient client = ensemble.client("consumer", settings -> settings.retry(RetryPolicy.NEVER));
        WorkQueue<String> queue = leaveClaimBehind(ensemble, client, other);
        CompletableFuture<Void> dropped =
                ensemble.faults().dropRequestOf(client, OpType.GET).once();

        assertDeliveredOnceThereIsRoom(ensemble, queue);
        assertTrue(dropped.isDone());
    }

    @SimulatedTest(members = 1)
    void deadLetterKeepsTheExceptionOfItsHandler(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue =
                WorkQueue.builder(client, "/queue", Codec.TEXT).maxDeliveries(3).build();
        queue.put("item");
        Delivery<String> first = queue.take();
        String leftover = client.create(first.path() + "-leftover", null).path();
        first.nack();
        List<Runnable> handlers = new ArrayList<>();
        var _ = queue.consume(1, handlers::add, delivery -> {
            throw new IllegalStateException("out of stock");
        });
        ensemble.until(() -> !handlers.isEmpty());

        client.delete(leftover);
        handlers.get(0).run();

        String reason = queue.deadLetters().take().reason().orElseThrow();
        assertTrue(reason.contains("out of stock"), reason);
    }

    /** {@return the queue of the other client} */
    private static WorkQueue<String> leaveClaimBehind(
            SimulatedEnsemble ensemble, PinfoldClient client, PinfoldClient other) throws Exception {
        WorkQueue<String> queue = open(other);
        queue.put("item");
        List<Runnable> neverRun = new ArrayList<>();
        var _ = open(client).consume(1, neverRun::add, delivery -> {});
        ensemble.until(() -> !neverRun.isEmpty());

        ensemble.faults().setDiskFull(1, true);
        ensemble.advance(Duration.ofSeconds(2));
        other.children("/queue/claims").forEach(marker -> other.delete("/queue/claims/" + marker));
        ensemble.advance(Duration.ofSeconds(15));
        return queue;
    }

    private static void assertDeliveredOnceThereIsRoom(SimulatedEnsemble ensemble, WorkQueue<String> queue)
            throws Exception {
        ensemble.faults().setDiskFull(1, false);
        List<String> handled = new ArrayList<>();
        var _ = queue.consume(1, delivery -> handled.add(delivery.item()));
        ensemble.advance(Duration.ofMinutes(2));

        assertEquals(List.of("item"), handled);
        assertEquals(0, queue.size());
        assertEquals(0, queue.deadLetters().size());
    }
}

package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Op;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.framework.LeaseState;
import io.pinfold.testing.OpType;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Losses of a claim that are easy to mistake for a success. */
class LostClaimTest {
    @SimulatedTest(members = 1)
    void unansweredAcknowledgementIsUnknownAfterItsSessionHasEnded(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        Delivery<String> delivery = withOneItem(client).take();
        var dropped = ensemble.faults().dropRequestOf(client, OpType.MULTI).once();
        var _ = dropped.thenRun(() -> ensemble.faults().isolate(client));
        CompletableFuture<Void> ack = delivery.ackAsync();
        ensemble.await(dropped);
        delivery.close(); // so the loss of the lease does not end the wait

        WorkQueue.at(ensemble.client("other"), "/queue", Codec.TEXT).take().ack();
        ensemble.faults().restore(client);

        assertThrows(OutcomeUnknownException.class, () -> ensemble.await(ack));
    }

    @SimulatedTest(members = 1)
    void lostAcknowledgementWithChangesIsUnknownIfTheQueueWasDeleted(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        Delivery<String> delivery = withOneItem(client).take();
        var dropped = ensemble.faults().dropRequestOf(client, OpType.MULTI).once();
        var _ = dropped.thenRun(() -> ensemble.faults().isolate(client));
        CompletableFuture<Void> ack = delivery.ackAsync(Op.create("/result", new byte[0]));
        ensemble.await(dropped);

        ensemble.client("operator").deleteRecursively("/queue");
        ensemble.faults().restore(client);

        assertThrows(OutcomeUnknownException.class, () -> ensemble.await(ack));
        assertTrue(ensemble.read("/result").isEmpty());
    }

    @SimulatedTest(members = 1)
    void acknowledgementWithChangesLeavesNoReceiptBehind(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        WorkQueue<String> queue = withOneItem(client);
        queue.put("second");
        List<String> before = client.children("/queue/producers");

        queue.take().ackWith(Op.create("/first", new byte[0]));
        Delivery<String> second = queue.take();
        var dropped = ensemble.faults().dropReplyOf(client, OpType.MULTI).once();
        second.ackWith(Op.create("/second", new byte[0]));

        assertTrue(dropped.isDone());
        assertEquals(before, client.children("/queue/producers"));
    }

    @SimulatedTest(members = 1)
    void acknowledgementWithChangesSucceedsIfItsReceiptIsRefused(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        WorkQueue<String> queue = withOneItem(client);
        client.deleteRecursively("/queue/producers");

        queue.take().ackWith(Op.create("/result", new byte[0]));

        assertTrue(ensemble.read("/result").isPresent());
        assertEquals(0, queue.size());
    }

    @SimulatedTest(members = 1)
    void itemIsRedeliveredIfItsHandlerWasToldOfALossThatWasNotFinal(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        WorkQueue<String> queue = withOneItem(client);
        List<LeaseState> states = new ArrayList<>();
        queue.consume(1, task -> ensemble.start(client, "handler", task::run), delivery -> {
            if (delivery.count() == 1) {
                ensemble.faults().setWallClockForward(client, Duration.ofHours(1));
                states.add(delivery.state());
                ensemble.advance(Duration.ofMillis(900));
            }
            states.add(delivery.state());
        });

        ensemble.until(() -> queue.size() == 0);

        assertEquals(List.of(LeaseState.LOST, LeaseState.HELD, LeaseState.HELD), states);
    }

    @SimulatedTest(members = 1)
    void markerOfAnotherClaimDoesNotCountAfterAReconnection(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        Delivery<String> delivery = withOneItem(client).take();
        PinfoldClient other = ensemble.client("other");
        ensemble.faults().isolate(client);
        other.delete("/queue/claims/" + delivery.id());
        Delivery<String> next = WorkQueue.at(other, "/queue", Codec.TEXT).take();

        ensemble.faults().restore(client);
        ensemble.advance(Duration.ofSeconds(1));

        assertEquals(LeaseState.LOST, delivery.state());
        assertEquals(LeaseState.HELD, next.state());
    }

    private static WorkQueue<String> withOneItem(PinfoldClient client) throws InterruptedException {
        WorkQueue<String> queue = WorkQueue.at(client, "/queue", Codec.TEXT);
        queue.put("item");
        return queue;
    }
}

package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A retry delay that the server has no room for must not keep the room that the next claim needs. Simulated servers have no
 * quotas, so their disk is full instead; {@link DelayWithoutRoomOnServerTest} has the other limits.
 */
class DelayWithoutRoomTest {
    private static final Duration DELAY = Duration.ofMinutes(5);
    private static final Duration MOMENT = Duration.ofSeconds(2);

    @SimulatedTest(members = 1)
    void claimEndsAfterAMinuteAndItsConsumerSkipsTheItemForTheRest(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        WorkQueue<String> queue = open(client);
        queue.putAll(List.of("failing", "same key"), PutOptions.DEFAULT.withKey("shop"));
        Delivery<String> item = queue.take();

        Duration start = nackWithoutRoom(ensemble, item);
        item.nack(Duration.ofHours(1)); // has no effect
        ensemble.advance(Duration.ofSeconds(55));
        assertEquals(1, queue.inspect().claims().size());
        ensemble.advance(Duration.ofSeconds(5));

        QueueView view = queue.inspect();
        assertEquals(
                List.of(2, 0, 0),
                List.of(view.size(), view.delayed(), view.claims().size()));
        assertEquals(0, queue.retryNow());
        assertEquals(Optional.empty(), queue.tryTake());
        assertEquals("failing", queue.take().item());
        assertEquals(300, ensemble.elapsed().minus(start).toMillis() / 1000.0, 1);
    }

    /** Otherwise, an item that always fails would block its key, and so keep the server full, for ever. */
    @SimulatedTest(members = 1)
    void itemThatAlwaysFailsBecomesADeadLetterAndFreesItsKey(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        WorkQueue<String> queue = open(client);
        queue.putAll(List.of("failing", "same key"), PutOptions.DEFAULT.withKey("shop"));

        for (int count = 1; count <= 3; count++) {
            Delivery<String> item = queue.take();
            assertEquals(List.of("failing", count), List.of(item.item(), item.count()));
            nackWithoutRoom(ensemble, item);
        }

        assertEquals("same key", queue.take().item());
        assertEquals(1, queue.deadLetters().size());
    }

    @SimulatedTest(members = 1)
    void otherConsumerReceivesTheItemAfterAMinute(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = open(client);
        queue.put("failing");
        Duration start = nackWithoutRoom(ensemble, queue.take());

        Delivery<String> early = open(ensemble.client("other")).take();

        assertEquals(2, early.count());
        assertEquals(60, ensemble.elapsed().minus(start).toMillis() / 1000.0, 1);
    }

    private static WorkQueue<String> open(PinfoldClient client) {
        return WorkQueue.builder(client, "/queue", Codec.TEXT).maxDeliveries(3).build();
    }

    /** {@return the time of the call of nack} */
    private static Duration nackWithoutRoom(SimulatedEnsemble ensemble, Delivery<String> item)
            throws InterruptedException {
        ensemble.faults().setDiskFull(1, true);
        ensemble.advance(MOMENT);
        Duration time = ensemble.elapsed();
        item.nack(DELAY);
        ensemble.advance(MOMENT);
        ensemble.faults().setDiskFull(1, false);
        return time;
    }
}

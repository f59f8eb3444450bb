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

    @SimulatedTest(members = 1)
    void earlyDeliveriesToOtherConsumersMakeNoDeadLetter(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        WorkQueue<String> queue = open(client);
        queue.put("failing");
        queue.take().nack();

        for (int i = 0; i < 3; i++) {
            Delivery<String> item = open(ensemble.client("consumer-" + i))
                    .take(Duration.ofSeconds(65))
                    .orElseThrow();
            assertEquals(2, item.count());
            nackWithoutRoom(ensemble, item);
        }

        queue.take().nack(DELAY); // is stored, and counts
        ensemble.advance(MOMENT);
        assertEquals(1, queue.retryNow());
        assertEquals(3, queue.take().count());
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

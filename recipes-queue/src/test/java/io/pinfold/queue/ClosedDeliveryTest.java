package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** When an item returns whose delivery was closed without an acknowledgement. */
class ClosedDeliveryTest {
    private static final Duration MOMENT = Duration.ofMillis(300);
    private static final Duration HOUR = Duration.ofHours(1);

    @SimulatedTest(members = 1)
    void itemReturnsAtOnceAndThenAfterTheRetryDelay(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = withItem(builder(client));

        assertEquals(List.of(0L, 2L, 4L, 8L, 16L, 32L, 60L, 60L), delays(ensemble, queue, 8, Delivery::close));
    }

    @SimulatedTest(members = 1)
    void delayIsAMinuteAtMostAndEndsWithTheClient(SimulatedEnsemble ensemble, PinfoldClient client, PinfoldClient next)
            throws Exception {
        WorkQueue<String> queue = withItem(builder(client).redeliveryPause(HOUR));
        assertEquals(List.of(0L, 60L), delays(ensemble, queue, 2, Delivery::close));

        queue.take().close();
        client.close();

        assertTrue(builder(next).build().take(MOMENT).isPresent());
    }

    @SimulatedTest(members = 1)
    void nackAndCloseAsyncStayImmediate(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = withItem(builder(client));

        assertEquals(List.of(0L, 0L, 0L), delays(ensemble, queue, 3, delivery -> {
            var _ = delivery.closeAsync();
        }));
        assertEquals(List.of(0L, 0L, 0L), delays(ensemble, queue, 3, delivery -> {
            delivery.nack();
            delivery.close();
        }));
    }

    @SimulatedTest(members = 1)
    void closingKeepsTheDelayOfANack(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = withItem(builder(client));

        assertEquals(List.of(30L, 30L, 30L), delays(ensemble, queue, 3, delivery -> {
            delivery.nack(Duration.ofSeconds(30));
            delivery.close();
        }));
    }

    @SimulatedTest(members = 1)
    void queueWithoutALimitHasNoDelay(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = withItem(builder(client).maxDeliveries(0));

        assertEquals(List.of(0L, 0L, 0L), delays(ensemble, queue, 3, Delivery::close));
    }

    @SimulatedTest(members = 1)
    void lastDeliveryAndDeadLettersHaveNoDelay(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = withItem(builder(client).maxDeliveries(2));
        queue.take().close();
        queue.take().close();

        assertTrue(queue.take(MOMENT).isEmpty());

        assertEquals(1, queue.deadLetters().size());
        assertEquals(List.of(0L, 0L, 0L), delays(ensemble, queue.deadLetters(), 3, Delivery::close));
    }

    /** {@return the seconds from the end of each delivery to the next one} The item is free again afterwards. */
    private static List<Long> delays(
            SimulatedEnsemble ensemble, WorkQueue<String> queue, int times, Consumer<Delivery<String>> end)
            throws InterruptedException {
        List<Long> seconds = new ArrayList<>();
        Delivery<String> delivery = queue.take();
        for (int i = 0; i < times; i++) {
            Duration begun = ensemble.elapsed();
            end.accept(delivery);
            delivery = queue.take();
            seconds.add(ensemble.elapsed().minus(begun).toSeconds());
        }
        delivery.nack();
        return seconds;
    }

    private static WorkQueue<String> withItem(WorkQueueBuilder<String> builder) throws InterruptedException {
        WorkQueue<String> queue = builder.build();
        queue.put("order");
        return queue;
    }

    private static WorkQueueBuilder<String> builder(PinfoldClient client) {
        return WorkQueue.builder(client, "/orders", Codec.TEXT);
    }
}

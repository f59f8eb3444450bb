package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;

/** Takes whose chains of stages have timed out neither keep an item nor use up its deliveries. */
class ChainedTakeTest {
    @SimulatedTest
    void itemPassesAbandonedTakesUncounted(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> orders = WorkQueue.at(client, "/orders", Codec.TEXT);
        for (int i = 0; i < 20; i++) {
            orders.takeAsync().thenAccept(Delivery::close).cancel(false);
        }

        orders.put("42");
        ensemble.advance(Duration.ofSeconds(10));

        assertEquals(1, orders.take(Duration.ofSeconds(10)).orElseThrow().count());
    }
}

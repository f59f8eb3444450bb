package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** In simulated time, only programs can block. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class BlockingHandlerInSimulationTest {
    @Test
    void handlerThatBlocksInACallbackFailsTheTestWithTheRemedy() {
        IllegalStateException failure = assertThrows(
                IllegalStateException.class,
                () -> SimulatedEnsemble.run(1, 1, ensemble -> {
                    PinfoldClient client = ensemble.client("worker");
                    WorkQueue<String> orders = WorkQueue.at(client, "/orders", Codec.TEXT);
                    orders.consume(1, order -> client.exists("/stock"));
                    orders.put("42");
                    ensemble.until(() -> orders.size() == 0);
                }));

        assertTrue(failure.getMessage().contains("ensemble.start"), failure.getMessage());
    }

    @SimulatedTest
    void handlerThatRunsAsAProgramMayBlock(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> orders = WorkQueue.at(client, "/orders", Codec.TEXT);
        List<String> created = new ArrayList<>();
        Consumption workers = orders.consume(
                1,
                task -> ensemble.start(client, "handler", task::run),
                order -> created.add(client.create("/" + order.item(), null).path()));

        orders.putAll(List.of("a", "b"));
        ensemble.until(() -> orders.size() == 0);
        ensemble.await(workers.closeAsync());

        assertEquals(List.of("/a", "/b"), created);
    }
}

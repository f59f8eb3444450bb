package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

class PausedConsumptionTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    @SimulatedTest
    void itemsWaitForTheResumeAndUseUpNoDelivery(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> orders = WorkQueue.at(client, "/orders", Codec.TEXT);
        orders.put("a");
        List<String> handled = new ArrayList<>();
        Consumption workers = orders.consume(2, order -> handled.add(order.item() + order.count()));

        workers.pause(); // the first claim is on its way
        assertTrue(workers.awaitHandlers(MINUTE));
        ensemble.advance(MINUTE);
        assertEquals(List.of(), handled);
        assertTrue(workers.isPaused());
        assertEquals(Optional.empty(), workers.failure());

        workers.resume();
        ensemble.until(() -> orders.size() == 0);
        assertEquals(List.of("a1"), handled);
    }

    @SimulatedTest(members = 1)
    void slowHandlerDelaysOnlyItsOwnWorkerAfterAResume(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        WorkQueue<String> orders = WorkQueue.at(client, "/orders", Codec.TEXT);
        orders.put("slow");
        AtomicInteger running = new AtomicInteger();
        Consumption workers = orders.consume(3, task -> ensemble.start(client, "handler", task::run), order -> {
            running.incrementAndGet();
            ensemble.advance(order.item().equals("slow") ? MINUTE : MINUTE.multipliedBy(2));
            running.decrementAndGet();
        });
        ensemble.until(() -> running.get() == 1);

        for (int i = 0; i < 2; i++) {
            workers.pause();
            workers.resume();
        }
        orders.putAll(List.of("a", "b", "c", "d"));

        ensemble.advance(MINUTE.dividedBy(2));
        assertEquals(3, running.get(), "the slow handler and two others");
        ensemble.advance(MINUTE);
        assertEquals(3, running.get(), "the slow handler's worker has resumed too");
        ensemble.await(workers.closeAsync());
        assertEquals(0, running.get());
        assertEquals(1, orders.size());
    }

    @SimulatedTest(members = 1)
    void workerContinuesAfterAnyNumberOfPausesDuringItsHandler(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        WorkQueue<String> orders = WorkQueue.at(client, "/orders", Codec.TEXT);
        orders.putAll(List.of("slow", "next"));
        List<String> begun = new ArrayList<>();
        Consumption worker = orders.consume(1, task -> ensemble.start(client, "handler", task::run), order -> {
            begun.add(order.item());
            ensemble.advance(Duration.ofSeconds(1));
        });
        ensemble.until(() -> !begun.isEmpty());

        for (int i = 0; i < 50_000; i++) {
            worker.pause();
            worker.resume();
        }
        ensemble.advance(Duration.ofSeconds(5));

        assertEquals(List.of("slow", "next"), begun);
        worker.pause();
        assertTrue(worker.awaitHandlers(MINUTE));
    }

    @SimulatedTest
    void closedConsumptionIsNotResumed(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> orders = WorkQueue.at(client, "/orders", Codec.TEXT);
        Consumption workers = orders.consume(2, order -> {});
        workers.pause();
        workers.resume();
        ensemble.await(workers.closeAsync());

        workers.resume();
        orders.put("a");
        ensemble.advance(MINUTE);

        assertEquals(1, orders.size());
        assertTrue(workers.isClosed());
        assertFalse(workers.isPaused());
    }
}

package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.OperationTimeoutException;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Producers and consumers can give up, and learn whether their write may have happened. */
class TimedWritesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    @SimulatedTest(members = 1)
    void putInAnOutageGivesUpAndIsNeverSent(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue =
                WorkQueue.builder(client, "/queue", Codec.TEXT).build();
        queue.put("first", PutOptions.DEFAULT, TIMEOUT);
        ensemble.faults().isolate(client);
        ensemble.advance(Duration.ofMillis(100));
        Duration start = ensemble.elapsed();

        assertThrows(OperationTimeoutException.class, () -> queue.put("a", PutOptions.DEFAULT, TIMEOUT));
        assertThrows(OperationTimeoutException.class, () -> queue.offer("b", PutOptions.DEFAULT, TIMEOUT));
        assertThrows(OperationTimeoutException.class, () -> queue.putAll(List.of("c"), PutOptions.DEFAULT, TIMEOUT));
        assertThrows(OperationTimeoutException.class, () -> queue.putWith("d", PutOptions.DEFAULT, TIMEOUT));
        assertEquals(4, ensemble.elapsed().minus(start).toSeconds());

        ensemble.faults().restore(client);
        queue.put("last");
        assertEquals(2, queue.size());
    }

    @SimulatedTest(members = 1)
    void writeWithoutAnAnswerHasAnUnknownOutcome(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = WorkQueue.at(client, "/queue", Codec.TEXT);
        queue.putAll(List.of("a", "b"));
        List<Delivery<String>> taken = queue.take(2, TIMEOUT);
        Duration timeout = Duration.ofMillis(100);
        ensemble.faults().pause(1);

        assertThrows(OutcomeUnknownException.class, () -> queue.put("c", PutOptions.DEFAULT, timeout));
        assertThrows(OutcomeUnknownException.class, () -> taken.get(0).ack(timeout));
        assertThrows(OutcomeUnknownException.class, () -> taken.get(1).reject("broken", timeout));

        ensemble.faults().resume(1);
        assertEquals("c", queue.take().item());
        assertEquals("b", queue.deadLetters().take().item());
        assertEquals(1, queue.size());
    }

    @SimulatedTest(members = 1)
    void timeoutLimitsTheWaitForCapacity(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> full =
                WorkQueue.builder(client, "/full", Codec.TEXT).maxItems(1).build();
        assertTrue(full.offer("first", PutOptions.DEFAULT, Duration.ZERO).isPresent());
        WorkQueue<String> source = WorkQueue.at(client, "/source", Codec.TEXT);
        source.put("stays");

        assertEquals(Optional.empty(), full.offer("a", PutOptions.DEFAULT, TIMEOUT));
        assertEquals(Optional.empty(), full.offer("b", PutOptions.DEFAULT, Duration.ZERO));
        assertThrows(OperationTimeoutException.class, () -> full.put("c", PutOptions.DEFAULT, TIMEOUT));
        try (Delivery<String> delivery = source.take()) {
            assertThrows(OutcomeUnknownException.class, () -> delivery.moveTo(full, TIMEOUT));
        }

        full.take().ack(TIMEOUT);
        ensemble.advance(TIMEOUT);
        assertEquals(0, full.size());
        assertEquals("stays", source.tryTake().orElseThrow().item());
    }
}

package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;

class DeadLettersTest {
    @SimulatedTest(members = 1)
    void reasonHasTheLastExceptionOfTheHandler(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = builder(client).maxDeliveries(2).build();
        queue.put("mail");

        queue.consume(1, mail -> {
            throw new IllegalStateException("attempt " + mail.count(), new IOException("no route"));
        });

        assertEquals(
                "2 deliveries ended without an acknowledgement, a rejection or a move. The last handler threw"
                        + " java.lang.IllegalStateException: attempt 2, caused by java.io.IOException: no route",
                queue.deadLetters().take().reason().orElseThrow());
    }

    @SimulatedTest(members = 1)
    void retryKeepsTheOrderOfAKey(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = builder(client).build();
        assertEquals(0, queue.retryDeadLetters());
        List<String> items = reject(queue, 70, PutOptions.DEFAULT.withKey("key"));

        assertEquals(70, queue.retryDeadLetters());

        List<String> handled = new ArrayList<>();
        queue.consume(4, item -> handled.add(item.item()));
        ensemble.until(() -> queue.size() == 0);
        assertEquals(items, handled);
        assertEquals(0, queue.deadLetters().size());
    }

    @SimulatedTest(members = 1)
    void retryStopsWhenTheQueueIsFull(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        reject(builder(client).build(), 5, PutOptions.DEFAULT);
        WorkQueue<String> queue = builder(client).maxItems(2).build();

        assertEquals(2, queue.retryDeadLetters());

        assertEquals(2, queue.size());
        ensemble.until(() -> queue.deadLetters().inspect().claims().isEmpty());
        assertEquals(3, queue.deadLetters().size());
    }

    @SimulatedTest(members = 1)
    @Tag("slow")
    void urgentItemsThatFailAgainAreRetriedOnlyOnce(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = builder(client).maxDeliveries(1).build();
        reject(queue, 1, PutOptions.DEFAULT.withPriority(0));
        reject(queue, 400, PutOptions.DEFAULT);
        List<String> ids = new ArrayList<>();
        queue.consume(8, item -> {
            ids.add(item.id());
            var unused = item.rejectAsync("still broken");
        });

        assertEquals(401, queue.retryDeadLetters());

        ensemble.until(() -> queue.size() == 0);
        assertEquals(401, Set.copyOf(ids).size());
    }

    private static List<String> reject(WorkQueue<String> queue, int count, PutOptions options)
            throws InterruptedException {
        List<String> items =
                IntStream.range(0, count).mapToObj(Integer::toString).toList();
        queue.putAll(items, options);
        for (int i = 0; i < count; i++) {
            queue.take().reject("broken");
        }
        return items;
    }

    private static WorkQueueBuilder<String> builder(PinfoldClient client) {
        return WorkQueue.builder(client, "/queue", Codec.TEXT);
    }
}

package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.ClientClosedException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("reads the log")
class DroppedPutLogTest {
    @RegisterExtension
    final LogLines log = new LogLines(DroppedPutLog.class);

    @SimulatedTest(members = 1)
    void closingAFullQueueWarnsOnceWithTheNumberOfItems(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        WorkQueue<String> queue = openSmall(client);
        var _ = putMany(queue);
        var unusedGroup = queue.putAllAsync(List.of("a", "b"));

        queue.close();
        ensemble.advance(Duration.ofSeconds(1));

        assertWarnedOnce(202 - queue.size());
    }

    @SimulatedTest(members = 1)
    void closingOnlyTheClientWarnsToo(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        PinfoldClient producer = ensemble.client("producer");
        WorkQueue<String> queue = openSmall(producer);
        queue.put("first");
        var _ = putMany(queue);

        producer.close();
        ensemble.advance(Duration.ofSeconds(1));

        assertWarnedOnce(201 - open(client).size());
    }

    @SimulatedTest(members = 1)
    void completedAndBlockingPutsAreNotLogged(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = open(client);
        ensemble.await(putMany(queue));

        queue.close();

        assertThrows(ClientClosedException.class, () -> queue.put("its caller is told"));
        assertEquals(List.of(), log.all());
    }

    private void assertWarnedOnce(int items) {
        assertEquals(1, log.all().size(), log.all()::toString);
        assertTrue(
                log.all().get(0).startsWith("queue-puts-dropped path=/queue items=" + items + " "),
                log.all()::toString);
    }

    private static CompletableFuture<Void> putMany(WorkQueue<String> queue) {
        return CompletableFuture.allOf(
                IntStream.range(0, 200).mapToObj(i -> queue.putAsync("item")).toArray(CompletableFuture<?>[]::new));
    }

    private static WorkQueue<String> openSmall(PinfoldClient client) {
        return WorkQueue.builder(client, "/queue", Codec.TEXT).maxItems(5).build();
    }

    private static WorkQueue<String> open(PinfoldClient client) {
        return WorkQueue.at(client, "/queue", Codec.TEXT);
    }
}

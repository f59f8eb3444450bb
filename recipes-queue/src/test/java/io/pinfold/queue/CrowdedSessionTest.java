package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;

/** The paths of a client's claims stay far below the 2 MB that Apache ZooKeeper allows for a session. */
class CrowdedSessionTest {
    /** A claim of such a queue has 20 KB, so 20 claims crowd the session, and 40 fill it. */
    private static final String LONG_PATH = "/" + "q".repeat(10_000);

    private static final Duration DELAY = Duration.ofSeconds(50);
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final int ITEMS = 50;

    @SimulatedTest(members = 1)
    @Tag("slow")
    void shortDelaysAreStoredBeyondTwoThousandClaimsInAllQueues(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        List<WorkQueue<String>> queues =
                List.of(filled(builder(client, "/a"), 1_100), filled(builder(client, "/b"), 1_100));

        queues.forEach(queue -> queue.consume(8, item -> item.nack(DELAY)));
        ensemble.advance(Duration.ofSeconds(20));

        int claims = queues.stream()
                .mapToInt(queue -> queue.inspect().claims().size())
                .sum();
        int stored =
                queues.stream().mapToInt(queue -> queue.inspect().delayed()).sum();
        assertEquals(2_000, claims, 50);
        assertEquals(2_200, claims + stored);
    }

    @SimulatedTest(members = 1)
    void failedItemsWithLongPathsKeepTheirDelays(SimulatedEnsemble ensemble, PinfoldClient client, PinfoldClient other)
            throws Exception {
        WorkQueue<String> queue = filled(builder(client, LONG_PATH), ITEMS);

        assertFewClaimsWhileItemsWait(ensemble, queue);

        assertTrue(builder(other, LONG_PATH).build().tryTake().isEmpty());
    }

    @SimulatedTest(members = 1)
    void failedDeadLettersAreSkippedInsteadOfHeld(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = filled(builder(client, LONG_PATH), ITEMS);
        for (int i = 0; i < ITEMS; i++) {
            queue.take().reject("broken");
        }

        assertFewClaimsWhileItemsWait(ensemble, queue.deadLetters());
    }

    @SimulatedTest(members = 1)
    void failedItemsInCuratorsFormatAreSkippedInsteadOfHeld(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        WorkQueueBuilder<String> builder =
                builder(client, LONG_PATH).curator(CuratorQueueKind.PLAIN, LONG_PATH + "-locks");

        assertFewClaimsWhileItemsWait(ensemble, filled(builder, ITEMS));
    }

    @SimulatedTest(members = 1)
    void takeOfManyItemsStopsAtAFullSessionAndStillGetsOne(PinfoldClient client) throws Exception {
        WorkQueue<String> queue = filled(builder(client, LONG_PATH), ITEMS);

        assertEquals(39, queue.take(ITEMS, SECOND).size());
        assertEquals(1, queue.take(ITEMS, SECOND).size());
    }

    private static void assertFewClaimsWhileItemsWait(SimulatedEnsemble ensemble, WorkQueue<String> queue)
            throws Exception {
        List<String> failed = new ArrayList<>();
        queue.consume(2, item -> {
            failed.add(item.id());
            item.nack(DELAY);
        });

        ensemble.advance(DELAY.minusSeconds(5));
        assertEquals(ITEMS, failed.size());
        assertEquals(19, queue.inspect().claims().size(), 2);

        ensemble.advance(Duration.ofSeconds(20));
        assertEquals(2 * ITEMS, failed.size());
    }

    private static WorkQueue<String> filled(WorkQueueBuilder<String> builder, int items) throws InterruptedException {
        WorkQueue<String> queue = builder.build();
        queue.putAll(Collections.nCopies(items, "row"));
        return queue;
    }

    private static WorkQueueBuilder<String> builder(PinfoldClient client, String path) {
        return WorkQueue.builder(client, path, Codec.TEXT);
    }
}

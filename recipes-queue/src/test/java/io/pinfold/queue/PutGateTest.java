package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.ClientObserver;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.Collections;
import java.util.Optional;

/** A single producer keeps both limits of a queue, however fast it puts. */
class PutGateTest implements ClientObserver {
    private static final String ITEM = "x".repeat(1000);

    private int requests;

    @Override
    public void called(Call call) {
        requests++;
    }

    @SimulatedTest(members = 1)
    void burstOfPutsStopsAtTheLimitForItems(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        assertEquals(20, sizeAfterABurst(ensemble, open(client, 20, 0)));
    }

    @SimulatedTest(members = 1)
    void burstOfPutsStopsAtTheLimitForBytes(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        long size = sizeAfterABurst(ensemble, open(client, 0, 20L * ITEM.length()));

        assertTrue(size >= 18 && size <= 20, size + " items");
    }

    @SimulatedTest(members = 1)
    void waitingPutChecksAFullQueueOnlyAFewTimesPerSecond(SimulatedEnsemble ensemble) throws Exception {
        PinfoldClient client = ensemble.client("observed", builder -> builder.observer(this));
        WorkQueue<String> queue = open(client, 0, 2L * ITEM.length());
        queue.put(ITEM);
        var _ = queue.putAsync(ITEM, PutOptions.DEFAULT);
        ensemble.advance(Duration.ofSeconds(2));
        requests = 0;

        ensemble.advance(Duration.ofSeconds(1));

        assertTrue(requests > 0 && requests <= 30, requests + " requests");
        queue.close();
    }

    @SimulatedTest(members = 1)
    void checkOfTheBytesDoesNotKeepAnOldCountOfTheItemsValid(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        WorkQueue<String> queue = open(client, 20, 1_000_000);
        ensemble.advance(Duration.ofSeconds(5));
        queue.put("checks both limits");
        open(client, 0, 0).putAll(Collections.nCopies(19, "fills it"));
        ensemble.advance(Duration.ofSeconds(2));

        assertEquals(Optional.empty(), queue.offer("late"));
    }

    private static long sizeAfterABurst(SimulatedEnsemble ensemble, WorkQueue<String> queue)
            throws InterruptedException {
        for (int i = 0; i < 40; i++) {
            var _ = queue.putAsync(ITEM, PutOptions.DEFAULT);
        }
        ensemble.advance(Duration.ofSeconds(2));
        long size = queue.size();
        queue.close();
        return size;
    }

    private static WorkQueue<String> open(PinfoldClient client, int maxItems, long maxBytes) {
        return WorkQueue.builder(client, "/queue", Codec.TEXT)
                .maxItems(maxItems)
                .maxBytes(maxBytes)
                .build();
    }
}

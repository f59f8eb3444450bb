package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.queue.SlowLink.Cost;
import java.time.Duration;
import java.util.Collections;
import org.junit.jupiter.api.Test;

/** The round trips and requests of a put that first has to check the size of its queue. */
class IdlePutCostTest {
    private static final Duration ROUND_TRIP = Duration.ofMillis(200);
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final PutOptions DELAYED = PutOptions.DEFAULT.withDelay(MINUTE);
    private static final int BUCKET_SIZE = 10;

    @Test
    void idlePutNeedsTwoRoundTripsWhoeverPutBefore() throws Exception {
        SlowLink.run(ROUND_TRIP, link -> {
            WorkQueue<String> queue = builder(link.distant).build();
            queue.put("first");

            assertEquals(new Cost(2, 3), link.afterIdling(() -> queue.put("plain")));
            assertEquals(new Cost(2, 3), link.afterIdling(() -> queue.put("timed", PutOptions.DEFAULT, MINUTE)));
            assertEquals(new Cost(2, 4), link.afterIdling(() -> queue.put("delayed", DELAYED)));
            builder(link.near).build().put("other");
            assertEquals(new Cost(2, 3), link.afterIdling(() -> queue.put("plain")));
        });
    }

    @Test
    void delayedPutAsksForTheTimeAgainOnlyIfTheProducersClockIsWrong() throws Exception {
        SlowLink.run(ROUND_TRIP, link -> {
            WorkQueue<String> queue = builder(link.distant).build();
            queue.put("first", DELAYED);

            assertEquals(new Cost(2, 4), link.afterIdling(() -> queue.put("wrong clock", DELAYED)));
            link.synchronizeClocks();
            assertEquals(new Cost(2, 3), link.afterIdling(() -> queue.put("right clock", DELAYED)));
        });
    }

    @Test
    void eachBucketCostsARequestUntilItsDeletionIsSeen() throws Exception {
        SlowLink.run(ROUND_TRIP, link -> {
            WorkQueue<String> near = builder(link.near).build();
            near.putAll(Collections.nCopies(BUCKET_SIZE, "early"));
            near.put("early");
            WorkQueue<String> queue = builder(link.distant).build();
            queue.put("first");

            assertEquals(new Cost(2, 4), link.afterIdling(() -> queue.put("two buckets")));
            link.near.deleteRecursively(new OwnLayout("/queue").bucket(0));
            assertEquals(new Cost(2, 4), link.afterIdling(() -> queue.put("finds one deleted")));
            assertEquals(new Cost(2, 3), link.afterIdling(() -> queue.put("one bucket")));
        });
    }

    @Test
    void limitInBytesAddsTwoRoundTrips() throws Exception {
        SlowLink.run(ROUND_TRIP, link -> {
            WorkQueue<String> queue = builder(link.distant).maxBytes(10_000).build();
            queue.put("first");

            assertEquals(new Cost(4, 6), link.afterIdling(() -> queue.put("second")));
        });
    }

    private static WorkQueueBuilder<String> builder(PinfoldClient client) {
        return WorkQueue.builder(client, "/queue", Codec.TEXT).bucketSize(BUCKET_SIZE);
    }
}

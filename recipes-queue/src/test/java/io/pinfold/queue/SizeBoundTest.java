package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.OperationTimeoutException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.queue.SlowLink.Cost;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** A producer reads only the newest of many buckets, and keeps the capacity as if it read all of them. */
class SizeBoundTest {
    private static final Layout LAYOUT = new OwnLayout("/queue");
    private static final Duration IDLE = Duration.ofSeconds(2);
    private static final int MAX_ITEMS = 40;

    @Test
    void idlePutReadsOnlyTheBucketsThatWereOpenSinceItsLastCheck() throws Exception {
        SlowLink.run(Duration.ofMillis(200), link -> {
            WorkQueue<String> other = open(link.near, 1);
            putEach(other, 12);
            WorkQueue<String> queue = open(link.distant, 1_000);
            queue.put("counts all");

            assertEquals(new Cost(2, 2), link.afterIdling(() -> queue.put("reads one")));
            other.put("closes the bucket");
            assertEquals(new Cost(4, 6), link.afterIdling(() -> queue.put("finds the next one")));
            assertEquals(new Cost(2, 2), link.afterIdling(() -> queue.put("reads one")));
        });
    }

    /** Small buckets and a size that swings between empty and full keep the producers changing between bound and count. */
    @SimulatedTest(members = 1, seeds = 3)
    void offerSucceedsExactlyIfThereIsRoom(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        Random random = new Random(ensemble.seed());
        List<WorkQueue<String>> producers = List.of(open(client, 1), open(client, 2), open(client, 3));
        WorkQueue<String> busy = open(client, 2);
        List<Receipt> queued = new ArrayList<>();
        for (int round = 0; round < 30; round++) {
            int size = random.nextBoolean() ? MAX_ITEMS : random.nextInt(MAX_ITEMS / 2);
            queued.addAll(putEach(busy, size - queued.size()));
            while (queued.size() > size) {
                busy.cancel(queued.remove(random.nextInt(queued.size())).id());
            }
            ensemble.advance(IDLE);

            Optional<Receipt> receipt = producers.get(random.nextInt(3)).offer("item");

            assertEquals(size < MAX_ITEMS, receipt.isPresent(), "round " + round);
            receipt.ifPresent(queued::add);
            ensemble.advance(IDLE);
        }
    }

    @SimulatedTest(members = 1)
    void largePutThatFitsIsNotRefusedBecauseOfAnOldSum(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        List<Receipt> early = putEach(open(client, 1), 10);
        WorkQueue<String> queue = open(client, 1_000);
        queue.put("counts all");
        early.forEach(item -> queue.cancel(item.id()));
        ensemble.advance(IDLE);

        queue.putAll(Collections.nCopies(MAX_ITEMS - 1, "fits"), PutOptions.DEFAULT, Duration.ZERO);

        assertEquals(MAX_ITEMS, queue.size());
    }

    @SimulatedTest(members = 1)
    void itemsInTheOpenBucketCountTowardsTheBound(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        putEach(open(client, 1), 5);
        WorkQueue<String> idle = open(client, 1_000);
        idle.put("counts all");
        putEach(open(client, 1_000), MAX_ITEMS - 6);
        ensemble.advance(IDLE);

        assertEquals(Optional.empty(), idle.offer("late"));
    }

    @SimulatedTest(members = 1)
    void itemsInClosedBucketsCountTowardsTheBound(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        putEach(open(client, 1), 15);
        WorkQueue<String> idle = open(client, 1_000);
        idle.put("counts all");
        putEach(open(client, 1_000), 10);
        ensemble.advance(IDLE);

        List<String> tooMany = Collections.nCopies(MAX_ITEMS / 2, "late");
        assertThrows(OperationTimeoutException.class, () -> idle.putAll(tooMany, PutOptions.DEFAULT, Duration.ZERO));
        assertEquals(26, idle.size());
    }

    @SimulatedTest(members = 1)
    void bucketsThatWereDeletedAndFilledAgainAreCounted(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        putEach(open(client, 1), 5);
        WorkQueue<String> idle = open(client, 1_000);
        assertTrue(idle.offer("counts all").isPresent());
        for (int bucket = 0; bucket <= 5; bucket++) {
            client.deleteRecursively(LAYOUT.bucket(bucket));
        }
        putEach(open(client, MAX_ITEMS / 5), MAX_ITEMS);
        ensemble.advance(IDLE);

        assertEquals(Optional.empty(), idle.offer("late"));
    }

    private static List<Receipt> putEach(WorkQueue<String> queue, int items) throws InterruptedException {
        List<Receipt> receipts = new ArrayList<>();
        for (int i = 0; i < items; i++) {
            receipts.add(queue.put("item"));
        }
        return receipts;
    }

    private static WorkQueue<String> open(PinfoldClient client, int bucketSize) {
        return WorkQueue.builder(client, LAYOUT.root(), Codec.TEXT)
                .maxItems(MAX_ITEMS)
                .bucketSize(bucketSize)
                .build();
    }
}

package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.OpType;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.Faults;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;

/** Producers that are idle between their puts keep the capacity exactly, whatever happened in the meantime. */
class CapacityModelTest {
    private static final Layout LAYOUT = new OwnLayout("/queue");
    private static final Duration IDLE = Duration.ofSeconds(2);
    private static final int MAX_ITEMS = 12;
    private static final List<Integer> BUCKET_SIZES = List.of(5, 8, 1_000);

    @SimulatedTest(members = 1, seeds = 3)
    @Tag("slow")
    void offerSucceedsExactlyIfThereIsRoom(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        Random random = new Random(ensemble.seed());
        List<WorkQueue<String>> producers =
                BUCKET_SIZES.stream().map(size -> open(client, size)).toList();
        PinfoldClient operator = ensemble.client("operator");
        List<String> queued = new ArrayList<>();
        WorkQueue<String> producer = producers.get(0);
        for (int step = 0; step < 200; step++) {
            if (random.nextInt(5) == 0) {
                producer = producers.get(random.nextInt(producers.size()));
            }
            if (random.nextInt(10) == 0) {
                Faults faults = ensemble.faults();
                OpType op =
                        List.of(OpType.MULTI, OpType.CHILDREN, OpType.EXISTS).get(random.nextInt(3));
                var _ = (random.nextBoolean() ? faults.dropReplyOf(client, op) : faults.dropRequestOf(client, op))
                        .once();
            }
            PutOptions options = PutOptions.DEFAULT
                    .withPriority(random.nextInt(1_000))
                    .withDelay(Duration.ofDays(random.nextInt(4) / 3))
                    .withDedupKey(random.nextBoolean() ? "once" + random.nextInt(8) : null);

            Optional<Receipt> receipt = producer.offer("item", options);

            assertEquals(queued.size() < MAX_ITEMS, receipt.isPresent(), "step " + step);
            receipt.filter(put -> !put.duplicate()).ifPresent(put -> queued.add(put.id()));
            while (!queued.isEmpty() && random.nextInt(3) == 0) {
                String id = queued.remove(random.nextInt(queued.size()));
                assertEquals(CancelResult.CANCELLED, open(operator, 1).cancel(id));
            }
            assertEquals(queued.size(), open(operator, 1).size());
            ensemble.advance(IDLE);
        }
    }

    @SimulatedTest(members = 1)
    void queueThatWasDeletedAndFilledAgainIsFull(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        assertFullAfterDeleting(LAYOUT.root(), ensemble, client);
    }

    /** The new bucket has the same path, version and next sequence number, so no transaction can tell it from the old. */
    @SimulatedTest(members = 1)
    void bucketThatWasDeletedAndFilledAgainIsFull(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        assertFullAfterDeleting(LAYOUT.bucket(0), ensemble, client);
    }

    private static void assertFullAfterDeleting(String path, SimulatedEnsemble ensemble, PinfoldClient client)
            throws InterruptedException {
        WorkQueue<String> idle = open(client, 1_000);
        for (int i = 0; i < MAX_ITEMS; i++) {
            idle.cancel(idle.put("cancelled").id());
            ensemble.advance(IDLE);
        }
        client.deleteRecursively(path);
        WorkQueue<String> other = open(client, 1_000);
        for (int i = 0; i < MAX_ITEMS; i++) {
            assertTrue(other.offer("other").isPresent());
        }
        ensemble.advance(IDLE);

        var _ = idle.offer("late");

        assertEquals(MAX_ITEMS, idle.size());
    }

    private static WorkQueue<String> open(PinfoldClient client, int bucketSize) {
        return WorkQueue.builder(client, LAYOUT.root(), Codec.TEXT)
                .maxItems(MAX_ITEMS)
                .bucketSize(bucketSize)
                .build();
    }
}

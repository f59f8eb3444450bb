package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.pinfold.OperationTimeoutException;
import io.pinfold.client.ClientObserver;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;

/** A producer whose last check of the size is old checks again, unless the queue has no limit. */
class IdlePutTest implements ClientObserver {
    private static final String PATH = "/queue";
    private static final Duration IDLE = Duration.ofSeconds(2);
    private static final int MAX_ITEMS = 40;
    private static final int BUCKET_SIZE = 10;

    private int requests;

    @Override
    public void called(Call call) {
        requests++;
    }

    @SimulatedTest(members = 1)
    void idlePutsWithoutALimitNeedOneRequestEach(SimulatedEnsemble ensemble) throws Exception {
        List<WorkQueue<String>> producers = Stream.of("a", "b")
                .map(name -> ensemble.client(name, builder -> builder.observer(this)))
                .map(client ->
                        WorkQueue.builder(client, PATH, Codec.TEXT).maxItems(0).build())
                .toList();
        for (WorkQueue<String> producer : producers) {
            producer.put("first");
        }
        ensemble.advance(IDLE);
        requests = 0;

        for (int i = 0; i < 10; i++) {
            producers.get(i % 2).put("next");
            ensemble.advance(IDLE);
        }

        assertEquals(10, requests);
    }

    @SimulatedTest(members = 1)
    void idleProducerFindsAQueueFullThatAnotherHasFilled(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        for (int before = 1; before < MAX_ITEMS; before += 3) {
            WorkQueue<String> idle = small(client, PATH + before);
            idle.putAll(Collections.nCopies(before, "early"));
            ensemble.advance(IDLE);
            idle.put("checked");
            fill(small(client, PATH + before));
            ensemble.advance(IDLE);

            assertEquals(Optional.empty(), idle.offer("late"));
            assertEquals(MAX_ITEMS, idle.size());
        }
    }

    @SimulatedTest(members = 1)
    void idleProducerFindsAQueueFullWhoseBucketIsStillOpen(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        WorkQueue<String> idle = small(client, PATH);
        idle.put("first");
        fill(builder(client, PATH).bucketSize(2 * MAX_ITEMS).build());
        ensemble.advance(IDLE);

        assertEquals(Optional.empty(), idle.offer("late"));
    }

    @SimulatedTest(members = 1)
    void largePutOfAnIdleProducerChecksTheSize(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> idle = small(client, PATH);
        idle.put("first");
        small(client, PATH).putAll(Collections.nCopies(BUCKET_SIZE - 2, "other"));
        ensemble.advance(IDLE);

        List<String> batch = Collections.nCopies(MAX_ITEMS - BUCKET_SIZE + 2, "late");
        assertThrows(OperationTimeoutException.class, () -> idle.putAll(batch, PutOptions.DEFAULT, Duration.ZERO));
    }

    @SimulatedTest(members = 1)
    void idleProducerChecksAQueueWithoutBuckets(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueueBuilder<String> flat = builder(client, PATH).curator(CuratorQueueKind.PLAIN, "/locks");
        WorkQueue<String> idle = flat.build();
        idle.put("first");
        fill(flat.build());
        ensemble.advance(IDLE);

        assertEquals(Optional.empty(), idle.offer("late"));
    }

    @SimulatedTest(members = 1)
    void producersThatTakeTurnsKeepTheCapacityExactly(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        Random random = new Random(ensemble.seed());
        List<WorkQueue<String>> queues =
                Stream.generate(() -> small(client, PATH)).limit(4).toList();
        int size = 0;
        for (int turn = 0; turn < 200; turn++) {
            WorkQueue<String> queue = queues.get(random.nextInt(queues.size()));
            assertEquals(size < MAX_ITEMS, queue.offer("item").isPresent(), "with " + size + " items");
            size = Math.min(MAX_ITEMS, size + 1);
            for (int taken = turn % 70 == 69 ? random.nextInt(size) : 0; taken > 0; taken--, size--) {
                queue.take().ack();
            }
            ensemble.advance(IDLE);
        }
    }

    private static void fill(WorkQueue<String> queue) throws InterruptedException {
        for (int size = queue.size(); size < MAX_ITEMS; size++) {
            queue.put("other");
        }
    }

    private static WorkQueue<String> small(PinfoldClient client, String path) {
        return builder(client, path).build();
    }

    private static WorkQueueBuilder<String> builder(PinfoldClient client, String path) {
        return WorkQueue.builder(client, path, Codec.TEXT).maxItems(MAX_ITEMS).bucketSize(BUCKET_SIZE);
    }
}

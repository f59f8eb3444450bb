package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.WatchEvent;
import io.pinfold.WatchMode;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.OpType;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;

/** A long delay before the next delivery is stored on the server. */
class StoredRetryTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration DELAY = Duration.ofSeconds(70);
    private static final String LARGE = "x".repeat(200_000);
    private static final PutOptions KEY = PutOptions.DEFAULT.withKey("doc");

    @SimulatedTest(members = 1)
    void itemOutlastsItsConsumersWithAllItsProperties(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        WorkQueue<String> queue = builder(client).bucketSize(1).build();
        String id = queue.put("first", KEY.withDedupKey("once").withPriority(7)).id();
        queue.put("second", KEY.withPriority(0));
        Instant putAt = queue.inspect().oldest().orElseThrow();
        Duration start = ensemble.elapsed();

        for (int count = 1; count <= 3; count++) {
            try (PinfoldClient consumer = ensemble.client("consumer-" + count)) {
                Delivery<String> item = open(consumer).take();
                assertEquals(
                        List.of("first", id, count, putAt, 7, Optional.empty()),
                        List.of(item.item(), item.id(), item.count(), item.putAt(), item.priority(), item.reason()));
                assertEquals((count - 1) * 70, ensemble.elapsed().minus(start).toMillis() / 1000.0, 1.5);
                item.nack(DELAY);
            }
        }

        assertEquals(new Receipt(id, true), queue.put("again", KEY.withDedupKey("once")));
        assertEquals(new QueueView(2, 1, List.of(), Optional.of(putAt), 2, 0, false), queue.inspect());
    }

    /** Only the item's data have the time of its put, and reading them would hold up a slow link. */
    @SimulatedTest(members = 1)
    void inspectDoesNotReadALargeItem(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = open(client);
        queue.put(LARGE);
        Delivery<String> first = queue.take();
        ensemble.advance(Duration.ofSeconds(10));
        first.nack(DELAY);
        ensemble.advance(SECOND);

        Instant oldest = queue.inspect().oldest().orElseThrow();

        assertEquals(10, Duration.between(first.putAt(), oldest).toMillis() / 1000.0, 1);
        assertEquals(first.putAt(), queue.take().putAt());
    }

    @SimulatedTest(members = 1)
    void onlyDelaysBetweenAMinuteAndThirtyDaysAreStored(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        WorkQueue<String> queue = open(client);
        List<CancelResult> results = new ArrayList<>();
        for (Duration limit : List.of(Duration.ofMinutes(1), Duration.ofDays(30))) {
            for (Duration delay : List.of(limit, limit.plusMillis(1))) {
                String id = queue.put("item").id();
                queue.take().nack(delay);
                ensemble.advance(SECOND);
                results.add(queue.cancel(id));
            }
        }

        assertEquals(
                List.of(CancelResult.HELD, CancelResult.CANCELLED, CancelResult.CANCELLED, CancelResult.HELD), results);
    }

    @SimulatedTest(members = 1)
    void waitingItemIsReplacedCancelledAndPurged(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = open(client);
        String id = queue.replace("wrong", KEY).id();
        queue.put("cancelled", PutOptions.DEFAULT.withDedupKey("once"));
        queue.put("purged");
        queue.take(3, SECOND).forEach(item -> item.nack(DELAY));
        ensemble.advance(SECOND);

        assertEquals(new Receipt(id, true), queue.putUnlessWaiting("needless", KEY));
        queue.replace("right", KEY);
        assertEquals(List.of("right"), QueueContract.drain(queue));
        assertEquals(CancelResult.CANCELLED, queue.cancelByDedupKey("once"));
        assertEquals(1, queue.purge());
        assertEquals(List.of(), client.children("/queue/dedup"));
    }

    @SimulatedTest(members = 1)
    void lastDeliveriesDeadLettersAndCuratorsItemsWaitInTheClient(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        WorkQueue<String> main = builder(client).maxDeliveries(1).build();
        main.putAll(List.of("dead", "dead", "last"));
        main.take().reject("broken");
        main.take().reject("broken");
        WorkQueue<String> curators = WorkQueue.builder(client, "/curator", Codec.TEXT)
                .curator(CuratorQueueKind.PLAIN, "/locks")
                .build();
        curators.put("item");
        List<WorkQueue<String>> queues =
                List.of(main, main.deadLetters(), WorkQueue.at(client, "/queue/dead", Codec.TEXT), curators);

        for (WorkQueue<String> queue : queues) {
            queue.take().nack(DELAY);
        }
        ensemble.advance(SECOND);

        assertEquals(
                List.of(1, 2, 2, 1),
                queues.stream().map(queue -> queue.inspect().claims().size()).toList());
    }

    @SimulatedTest(members = 1)
    @Tag("slow")
    void pauseDoublesUpToTheLongestOne(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueueBuilder<String> builder =
                builder(client).redeliveryPause(Duration.ofSeconds(40), Duration.ofSeconds(100));

        assertPauses(List.of(40, 80, 100, 100), builder, ensemble);
    }

    @SimulatedTest(members = 1)
    void singlePauseOfMoreThanAMinuteStaysConstant(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        assertPauses(List.of(70, 70), builder(client).redeliveryPause(DELAY), ensemble);
    }

    @SimulatedTest(members = 1)
    void endlessPauseSetsTheItemAside(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = builder(client)
                .redeliveryPause(ChronoUnit.FOREVER.getDuration())
                .build();
        queue.putAll(List.of("first", "second"));
        List<Duration> times = failEachDelivery(queue, ensemble);

        ensemble.advance(DELAY);

        assertEquals(2, times.size());
        assertEquals(2, queue.inspect().claims().size());
    }

    private static void assertPauses(
            List<Integer> seconds, WorkQueueBuilder<String> builder, SimulatedEnsemble ensemble)
            throws InterruptedException {
        WorkQueue<String> queue = builder.maxDeliveries(seconds.size() + 1).build();
        queue.put("item");
        List<Duration> times = failEachDelivery(queue, ensemble);

        assertTrue(queue.deadLetters().take().reason().orElseThrow().endsWith("The receiver is down"));

        assertEquals(
                seconds,
                IntStream.range(1, times.size())
                        .mapToObj(i ->
                                Math.round(times.get(i).minus(times.get(i - 1)).toMillis() / 1000f))
                        .toList());
    }

    private static List<Duration> failEachDelivery(WorkQueue<String> queue, SimulatedEnsemble ensemble) {
        List<Duration> times = new ArrayList<>();
        var _ = queue.consume(1, Runnable::run, item -> {
            times.add(ensemble.elapsed());
            throw new IllegalStateException("The receiver is down");
        });
        return times;
    }

    @SimulatedTest(members = 1)
    void invalidBackoffIsRefused(PinfoldClient client) {
        WorkQueueBuilder<String> builder = builder(client);

        assertThrows(IllegalArgumentException.class, () -> builder.redeliveryPause(Duration.ZERO, DELAY));
        assertThrows(IllegalArgumentException.class, () -> builder.redeliveryPause(DELAY, SECOND));
        assertThrows(IllegalArgumentException.class, () -> builder.redeliveryPause(DELAY, Duration.ofDays(31)));
    }

    /** The first transaction is the check for room, and the second one renames the item. */
    @SimulatedTest(members = 1)
    void delayIsStoredOnceDespiteALostRequestOrReply(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        WorkQueue<String> queue = open(client);
        for (var drop : List.of(
                ensemble.faults().dropRequestOf(client, OpType.MULTI),
                ensemble.faults().dropReplyOf(client, OpType.MULTI))) {
            for (int nth = 1; nth <= 2; nth++) {
                queue.replace("item", KEY);
                Delivery<String> item = queue.take();
                CompletableFuture<Void> dropped = drop.nth(nth);

                item.nack(DELAY);
                ensemble.await(item.closeAsync());

                QueueView view = queue.inspect();
                assertTrue(dropped.isDone());
                assertEquals(List.of(1, 1, List.of()), List.of(view.size(), view.delayed(), view.claims()));
            }
        }
    }

    @SimulatedTest(members = 1)
    void retryNowCountsEachItemOnceDespiteARivalAndALostReply(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        WorkQueue<String> queue = open(client);
        queue.putAll(Collections.nCopies(70, "item"));
        queue.take(70, SECOND).forEach(item -> item.nack(DELAY));
        ensemble.advance(SECOND);
        WorkQueue<String> rival = open(ensemble.client("rival"));
        CompletableFuture<Integer> ofRival = new CompletableFuture<>();
        CompletableFuture<Void> dropped =
                ensemble.faults().dropReplyOf(client, OpType.MULTI).once();

        ensemble.start("rival", () -> ofRival.complete(rival.retryNow()));
        int own = queue.retryNow();

        assertTrue(dropped.isDone());
        assertEquals(70, own + ensemble.await(ofRival));
        assertEquals(70, QueueContract.drain(queue).size());
    }

    /** The second item has a copy already, as after a rival's call, and the slot of the third one was deleted by hand. */
    @SimulatedTest(members = 1)
    void conflictsInABatchCostNoOtherItemItsRetry(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = open(client);
        queue.put("first");
        String second = queue.put("second").id();
        queue.replace("third", KEY);
        queue.put("fourth");
        queue.take(4, SECOND).forEach(item -> item.nack(DELAY));
        ensemble.advance(SECOND);
        String bucket = "/queue/items/0000000000";
        for (String name : client.children(bucket)) {
            if (name.contains(second)) {
                byte[] data = client.get(bucket + "/" + name).data();
                client.create(bucket + "/" + name.replaceFirst("\\.\\w+", ".1"), data);
            }
        }
        client.children("/queue/dedup").forEach(slot -> client.delete("/queue/dedup/" + slot));

        assertEquals(3, queue.retryNow());

        assertEquals(List.of("first", "second", "third", "fourth"), QueueContract.drain(queue));
    }

    /** A copy's check for room writes the znode of its claim, so the events show how many copies are in flight. */
    @SimulatedTest(members = 1)
    void largeItemsAreCopiedInTurnAndSmallOnesTogether(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        WorkQueue<String> queue = open(client);
        List<String> steps = new ArrayList<>();
        client.watch("/queue/items", WatchMode.PERSISTENT_RECURSIVE, event -> {
            switch (event.type()) {
                case NODE_DATA_CHANGED -> steps.add("check");
                case NODE_CREATED -> steps.add("copy");
                default -> {}
            }
        });
        List<String> orders = new ArrayList<>();

        for (String payload : List.of(LARGE, "small")) {
            for (int i = 0; i < 3; i++) {
                queue.put(payload);
            }
            List<Delivery<String>> items = queue.take(3, SECOND);
            ensemble.advance(SECOND);
            steps.clear();
            items.forEach(item -> item.nack(DELAY));
            ensemble.advance(SECOND.multipliedBy(5));
            orders.add(String.join(" ", steps));
        }

        assertEquals(List.of("check copy check copy check copy", "check check check copy copy copy"), orders);
    }

    @SimulatedTest(members = 1)
    void retryNowReadsALargeItemOnlyAfterItHasWrittenThePreviousOne(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        WorkQueue<String> queue = open(client);
        for (int i = 0; i < 3; i++) {
            queue.put(LARGE);
            queue.take().nack(DELAY);
        }
        ensemble.advance(SECOND.multipliedBy(5));
        PinfoldClient operator = ensemble.client("operator");
        List<String> copies = new ArrayList<>();
        operator.watch("/queue/items", WatchMode.PERSISTENT_RECURSIVE, event -> {
            if (event.type() == WatchEvent.Type.NODE_CREATED) {
                copies.add(event.path());
            }
        });
        CompletableFuture<Integer> copiesAtLastRead =
                ensemble.faults().dropRequestOf(operator, OpType.GET).nth(3).thenApply(dropped -> copies.size());

        assertEquals(3, open(operator).retryNow());

        assertEquals(2, ensemble.await(copiesAtLastRead));
    }

    @SimulatedTest(members = 1)
    void closingWaitsForTheRepetitionOfALostRequest(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = open(client);
        for (int nth = 1; nth <= 2; nth++) {
            queue.replace("item", KEY);
            PinfoldClient consumer = ensemble.client("consumer-" + nth);
            Delivery<String> item = open(consumer).take();
            CompletableFuture<Void> dropped =
                    ensemble.faults().dropRequestOf(consumer, OpType.MULTI).nth(nth);

            item.nack(DELAY);
            consumer.close();

            assertTrue(dropped.isDone());
            assertEquals(1, queue.inspect().delayed(), "lost request " + nth);
        }
    }

    @SimulatedTest(members = 1)
    void closingWaitsNoLongerThanTheWritesTake(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        open(client).putAll(List.of("delayed", "rejected", "acknowledged"));
        PinfoldClient consumer = ensemble.client("consumer");
        List<Delivery<String>> items = open(consumer).take(3, SECOND);
        items.get(0).nack(DELAY);
        items.get(1).reject("broken");
        ensemble.advance(SECOND);
        CompletableFuture<Void> acknowledged = items.get(2).ackAsync();
        items.get(2).nack(DELAY);
        ensemble.await(acknowledged);
        Duration start = ensemble.elapsed();

        consumer.close();

        assertTrue(ensemble.elapsed().minus(start).toSeconds() < 2, ensemble.elapsed()::toString);
        assertEquals(1, open(client).inspect().delayed());
    }

    @SimulatedTest(members = 1)
    void closingDoesNotWaitForTheEndOfAnOutage(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        open(client).put("item");
        PinfoldClient consumer = ensemble.client("consumer");
        Delivery<String> item = open(consumer).take();
        ensemble.faults().isolate(consumer);
        Duration start = ensemble.elapsed();

        item.nack(DELAY);
        consumer.close();

        assertTrue(ensemble.elapsed().minus(start).toSeconds() < 8, ensemble.elapsed()::toString);
        assertEquals(2, open(client).take().count());
    }

    /** The key has an item at every moment, so no order of the two calls explains {@code GONE}. */
    @SimulatedTest(members = 1)
    @Tag("slow")
    void cancellationFindsAnItemThatIsBeingRenamed(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = open(client);
        PinfoldClient consumerClient = ensemble.client("consumer");
        WorkQueue<String> consumer = open(consumerClient);
        ensemble.faults().delayCallbacks(client, Duration.ofMillis(20));
        List<CancelResult> results = new ArrayList<>();

        for (int millis = 0; millis < 200; millis += 4) {
            consumer.replace("item", KEY);
            Delivery<String> item = consumer.take();
            consumerClient.runtime().schedule(Duration.ofMillis(millis), () -> item.nack(DELAY));
            results.add(queue.cancelWaiting("doc"));
            ensemble.advance(Duration.ofMillis(300));
        }

        assertFalse(results.contains(CancelResult.GONE), results::toString);
        assertTrue(results.containsAll(List.of(CancelResult.CANCELLED, CancelResult.HELD)), results::toString);
    }

    private static WorkQueueBuilder<String> builder(PinfoldClient client) {
        return WorkQueue.builder(client, "/queue", Codec.TEXT);
    }

    private static WorkQueue<String> open(PinfoldClient client) {
        return builder(client).build();
    }
}

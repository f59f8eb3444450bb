package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Op;
import io.pinfold.ZnodePath;
import io.pinfold.client.ClientObserver;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.OpType;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;

/** The rules of {@link BatchHandler}. */
class BatchesTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration MINUTE = Duration.ofMinutes(1);

    /** The items of each batch so far. */
    private final List<List<String>> batches = new ArrayList<>();

    @SimulatedTest(members = 1)
    void batchIsClaimedAndAcknowledgedWithOneTransactionEach(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        WorkQueue<String> queue = filled(builder(client), 25);
        List<String> requests = new ArrayList<>();
        List<Long> tokens = new ArrayList<>();

        builder(observed(ensemble, requests)).build().consumeBatches(1, 10, recording(batch -> {
            batch.forEach(row -> tokens.add(row.fencingToken()));
        }));
        ensemble.advance(SECOND);

        assertEquals(List.of(rows(0, 10), rows(10, 20), rows(20, 25)), batches);
        assertEquals(0, queue.size());
        assertEquals(3, tokens.stream().distinct().count());
        int ofReserve = 2;
        assertEquals(
                2 * 3 + ofReserve,
                requests.stream().filter("multi"::equalsIgnoreCase).count());
    }

    @SimulatedTest(members = 1)
    void singleItemNeedsTheSameRequestsAsWithConsume(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        WorkQueue<String> queue = filled(builder(client), 1);
        List<String> ofBatches = new ArrayList<>();
        List<String> ofConsume = new ArrayList<>();
        try (var _ = builder(observed(ensemble, ofBatches)).build().consumeBatches(4, 100, batch -> {})) {
            ensemble.advance(SECOND);
        }
        queue.put("row");
        builder(observed(ensemble, ofConsume)).build().consume(4, row -> {});
        ensemble.advance(SECOND);

        assertEquals(0, queue.size());
        assertEquals(ofConsume, ofBatches);
    }

    @SimulatedTest(members = 1)
    void handlerEndsSomeDeliveriesItself(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = filled(builder(client), 5);

        queue.consumeBatches(1, 10, threads(ensemble, client), batch -> {
            batch.get(0).nack(Duration.ofHours(1));
            batch.get(1).reject("malformed");
            batch.get(2).postpone(Duration.ofHours(1));
        });
        ensemble.advance(SECOND);

        assertEquals(List.of("0", "2"), itemsOf(queue));
        assertEquals(List.of("1"), itemsOf(queue.deadLetters()));
    }

    @SimulatedTest(members = 1)
    void badItemRepeatsItsNeighboursOnceAndIsTheOnlyDeadLetter(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        WorkQueue<String> queue = filled(builder(client).maxDeliveries(3), 4);

        queue.consumeBatches(1, 10, recording(batch -> failIf(batches.getLast().contains("2"))));
        ensemble.advance(MINUTE);

        assertEquals(rows(0, 4), batches.getFirst());
        assertEquals(
                List.of("[0]", "[1]", "[2]", "[2]", "[3]"),
                batches.stream().skip(1).map(List::toString).sorted().toList());
        assertEquals(List.of("2"), itemsOf(queue.deadLetters()));
        assertEquals(0, queue.size());
    }

    @SimulatedTest(members = 1)
    void itemsOfACrashedProcessComeAlone(SimulatedEnsemble ensemble, PinfoldClient client, PinfoldClient next)
            throws Exception {
        filled(builder(client), 3).consumeBatches(1, 10, task -> {}, batch -> {});
        ensemble.advance(SECOND);
        ensemble.faults().kill(client);

        builder(next).build().consumeBatches(1, 10, recording(batch -> {}));
        ensemble.advance(MINUTE);

        assertEquals(List.of(List.of("0"), List.of("1"), List.of("2")), batches);
    }

    @SimulatedTest(members = 1)
    void repeatedItemsShareBatchesAfterAnOutage(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        List<Integer> sizes = sizesAfterOutage(ensemble, builder(client));

        assertEquals(Collections.nCopies(5, 1), sizes.subList(0, 5));
        assertEquals(5, Collections.max(sizes));
        assertTrue(sizes.size() <= 15, sizes::toString);
    }

    @SimulatedTest(members = 1)
    void lastDeliveriesComeAloneEvenAfterAnOutage(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        assertEquals(
                Collections.nCopies(40, 1),
                sizesAfterOutage(ensemble, builder(client).maxDeliveries(2)));
    }

    private List<Integer> sizesAfterOutage(SimulatedEnsemble ensemble, WorkQueueBuilder<String> builder)
            throws InterruptedException {
        AtomicBoolean isDown = new AtomicBoolean(true);
        WorkQueue<String> queue = filled(builder.redeliveryPause(Duration.ofSeconds(2)), 40);
        Consumption workers = queue.consumeBatches(1, 5, recording(batch -> failIf(isDown.get())));
        ensemble.advance(SECOND);
        workers.pause();
        ensemble.advance(Duration.ofSeconds(3));
        isDown.set(false);
        batches.clear();
        workers.resume();
        ensemble.advance(Duration.ofSeconds(3));
        assertEquals(0, queue.size());
        return sizes();
    }

    @SimulatedTest(members = 1)
    void postponedItemsReturnInABatch(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = filled(builder(client), 8);
        try (var _ = queue.consumeBatches(1, 10, batch -> batch.forEach(row -> row.postpone(MINUTE)))) {
            ensemble.advance(SECOND);
        }
        ensemble.advance(MINUTE);

        queue.consumeBatches(1, 10, recording(batch -> {}));
        ensemble.advance(SECOND);

        assertEquals(List.of(rows(0, 8)), batches);
    }

    @SimulatedTest(members = 1)
    void batchHasOneItemOfEachKey(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = builder(client).build();
        queue.putAll(List.of("a1", "a2"), PutOptions.DEFAULT.withKey("a"));
        queue.putAll(List.of("b1", "b2"), PutOptions.DEFAULT.withKey("b"));

        queue.consumeBatches(4, 10, recording(batch -> {}));
        ensemble.advance(SECOND);

        assertEquals(List.of("a1", "b1"), batches.getFirst());
        assertEquals(
                List.of("a1", "b1", "a2", "b2"),
                batches.stream().flatMap(List::stream).toList());
    }

    @SimulatedTest(members = 1)
    void noItemIsAcknowledgedIfOneLeaseIsKnownToBeLost(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        assertDeletedClaimIsNoticed(ensemble, filled(builder(client), 5), client);
    }

    @SimulatedTest(members = 1)
    @Tag("slow")
    void pollingConsumerNoticesTheLossOfAnyClaimOfItsBatch(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        assertDeletedClaimIsNoticed(ensemble, filled(builder(client), 600), client);
    }

    private static void assertDeletedClaimIsNoticed(
            SimulatedEnsemble ensemble, WorkQueue<String> queue, PinfoldClient client) throws InterruptedException {
        int size = queue.size();
        Consumption workers = queue.consumeBatches(1, 5, threads(ensemble, client), batch -> {
            client.delete(batch.get(3).path());
            ensemble.advance(Duration.ofSeconds(2));
        });
        ensemble.advance(SECOND);
        ensemble.await(workers.closeAsync());
        ensemble.advance(SECOND);

        assertEquals(size, queue.size());
        assertEquals(List.of(), queue.inspect().claims());
    }

    @SimulatedTest(members = 1)
    void othersAreAcknowledgedIfAnItemWasDeletedUnnoticed(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        WorkQueue<String> queue = filled(builder(client), 5);

        queue.consumeBatches(1, 5, recording(batch -> {
            String claim = batch.get(2).path();
            var _ = client.async().multi(List.of(Op.delete(claim), Op.delete(ZnodePath.parent(claim))));
        }));
        ensemble.advance(SECOND);

        assertEquals(List.of(rows(0, 5)), batches);
        assertEquals(0, queue.size());
        assertEquals(List.of(), queue.inspect().claims());
    }

    @SimulatedTest(members = 1)
    void handlingTimeoutAppliesToTheBatchUnlessEachDeliveryIsExtended(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        WorkQueue<String> queue = filled(builder(client).handlingTimeout(SECOND), 2);

        queue.consumeBatches(1, 5, threads(ensemble, client), recording(batch -> {
            batch.getFirst().extend(MINUTE);
            ensemble.advance(Duration.ofSeconds(2));
        }));
        ensemble.advance(Duration.ofSeconds(10));

        assertEquals(List.of(2, 1, 1), sizes());
        assertEquals(0, queue.size());
    }

    @SimulatedTest(members = 1)
    void lostRepliesNeitherStrandNorRepeatAnItem(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        for (int nth = 3; nth <= 4; nth++) { // the claim and the acknowledgement, after two for the reserve
            WorkQueue<String> queue = filled(builder(client), 6);
            batches.clear();
            try (PinfoldClient consumer = ensemble.client("consumer-" + nth)) {
                var lost = ensemble.faults().dropReplyOf(consumer, OpType.MULTI).nth(nth);
                builder(consumer).build().consumeBatches(1, 10, recording(batch -> {
                    failIf(batch.stream().anyMatch(row -> row.count() > 1));
                }));
                ensemble.await(lost);
                ensemble.advance(Duration.ofSeconds(3));
            }

            assertEquals(
                    rows(0, 6), batches.stream().flatMap(List::stream).sorted().toList());
            assertEquals(0, queue.size());
        }
    }

    @SimulatedTest(members = 1)
    void batchShrinksUntilItsRequestsAreAccepted(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = filled(builder(client), 60);
        PinfoldClient modest = ensemble.client("modest", settings -> settings.maxRequestBytes(5_000));

        builder(modest).build().consumeBatches(1, 100, recording(batch -> {}));
        ensemble.advance(SECOND);

        assertEquals(rows(0, 60), batches.stream().flatMap(List::stream).toList());
        assertTrue(batches.size() < 20, () -> sizes().toString());
        assertEquals(0, queue.size());
    }

    @SimulatedTest(members = 1)
    void fullSessionGetsOnlySingleItems(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = filled(WorkQueue.builder(client, "/" + "q".repeat(10_000), Codec.TEXT), 60);

        queue.consumeBatches(8, 20, task -> {}, batch -> {});
        ensemble.advance(Duration.ofSeconds(5));

        int ofBatches = 39; // a claim has 20 KB
        assertEquals(ofBatches + 6, queue.inspect().claims().size(), 1);
    }

    @SimulatedTest(members = 1)
    void closingReturnsAWaitingBatchUncounted(SimulatedEnsemble ensemble, PinfoldClient client, PinfoldClient next)
            throws Exception {
        filled(builder(client), 5).consumeBatches(1, 10, task -> {}, batch -> {});
        ensemble.advance(SECOND);
        client.close();

        builder(next).build().consumeBatches(1, 10, recording(batch -> {}));
        ensemble.advance(SECOND);

        assertEquals(List.of(rows(0, 5)), batches);
    }

    @SimulatedTest(members = 1)
    void pausedQueueHandsOutNoBatch(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = filled(builder(client), 5);
        queue.pause();
        queue.consumeBatches(1, 10, recording(batch -> {}));
        ensemble.advance(SECOND);
        assertEquals(List.of(), batches);

        queue.resume();
        ensemble.advance(SECOND);

        assertEquals(List.of(rows(0, 5)), batches);
    }

    @SimulatedTest(members = 1)
    @Tag("slow")
    void requestsDoNotGrowWithTheFailedItems(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        filled(builder(client), 1_600);
        List<String> requests = new ArrayList<>();
        Consumption workers = builder(observed(ensemble, requests))
                .build()
                .consumeBatches(1, 100, recording(batch -> batch.forEach(row -> row.nack(MINUTE))));
        ensemble.until(() -> batches.size() >= 10);
        workers.pause();
        ensemble.advance(SECOND);
        requests.clear();

        ensemble.advance(Duration.ofSeconds(5));

        assertTrue(requests.size() <= 50, requests::toString);
    }

    @SimulatedTest(members = 1)
    void queuesThatCannotSeparateABadItemAreRefused(PinfoldClient client) {
        WorkQueue<String> once = builder(client).maxDeliveries(1).build();
        WorkQueue<String> curators =
                builder(client).curator(CuratorQueueKind.PLAIN, "/locks").build();
        WorkQueue<String> ordinary = builder(client).build();

        assertThrows(IllegalStateException.class, () -> once.consumeBatches(1, 10, batch -> {}));
        assertThrows(UnsupportedOperationException.class, () -> curators.consumeBatches(1, 10, batch -> {}));
        assertThrows(IllegalArgumentException.class, () -> ordinary.consumeBatches(1, 0, batch -> {}));
    }

    private BatchHandler<String> recording(BatchHandler<String> handler) {
        return batch -> {
            batches.add(batch.stream().map(Delivery::item).toList());
            handler.handle(batch);
        };
    }

    private List<Integer> sizes() {
        return batches.stream().map(List::size).toList();
    }

    private static void failIf(boolean fails) throws IOException {
        if (fails) {
            throw new IOException("The insert has failed");
        }
    }

    private static Executor threads(SimulatedEnsemble ensemble, PinfoldClient client) {
        return task -> ensemble.start(client, "handler", task::run);
    }

    private static PinfoldClient observed(SimulatedEnsemble ensemble, List<String> requests) {
        String name = "observed-" + ensemble.elapsed().toMillis();
        return ensemble.client(
                name,
                settings -> settings.observer(new ClientObserver() {
                    @Override
                    public void called(Call call) {
                        requests.add(call.kind());
                    }
                }));
    }

    private static List<String> itemsOf(WorkQueue<String> queue) {
        return queue.list().map(QueuedItem::item).toList();
    }

    private static List<String> rows(int from, int to) {
        return IntStream.range(from, to).mapToObj(Integer::toString).toList();
    }

    private static WorkQueue<String> filled(WorkQueueBuilder<String> builder, int items) throws InterruptedException {
        WorkQueue<String> queue = builder.build();
        queue.putAll(rows(0, items));
        return queue;
    }

    private static WorkQueueBuilder<String> builder(PinfoldClient client) {
        return WorkQueue.builder(client, "/rows", Codec.TEXT);
    }
}

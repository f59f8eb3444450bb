package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.internal.lease.LeaseRunner;
import io.pinfold.internal.shutdown.Phase;
import io.pinfold.internal.shutdown.Shutdown;
import io.pinfold.testing.OpType;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Closing sends the puts that {@code putAsync} has accepted. */
class AcceptedPutsTest {
    private static final int ITEMS = 300;

    @SimulatedTest(members = 1)
    void closingANewClientStoresAllItems(SimulatedEnsemble ensemble, PinfoldClient reader) {
        PinfoldClient producer = ensemble.client("producer");
        var _ = putMany(open(producer));

        producer.close();

        assertEquals(ITEMS, open(reader).size());
    }

    @SimulatedTest(members = 1)
    void closingTheQueueAndItsClientStoresAllItemsAndLeavesNoMark(SimulatedEnsemble ensemble, PinfoldClient reader) {
        try (PinfoldClient producer = ensemble.client("producer");
                WorkQueue<String> queue = open(producer)) {
            var _ = putMany(queue);
        }

        assertEquals(ITEMS, open(reader).size());
        assertEquals(List.of(), reader.children("/queue/producers"));
    }

    @SimulatedTest(members = 1)
    void closingOutlastsAShortOutage(SimulatedEnsemble ensemble, PinfoldClient reader) {
        PinfoldClient producer = ensemble.client("producer");
        WorkQueue<String> queue = open(producer);
        producer.exists("/");
        var _ = putMany(queue);
        CompletableFuture<Void> outage =
                ensemble.faults().dropReplyOf(producer, OpType.MULTI).once();

        queue.close();
        producer.close();

        assertTrue(outage.isDone());
        assertEquals(ITEMS, open(reader).size());
    }

    @SimulatedTest(members = 1)
    void closedQueueStoresWhatFitsAndFailsTheRest(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = bounded(client, ITEMS - 10);
        List<CompletableFuture<Receipt>> puts = putMany(queue);
        ensemble.await(puts.get(0));

        queue.close();
        ensemble.advance(Duration.ofSeconds(2));

        assertEquals(ITEMS - 10, queue.size());
        assertEquals(
                10,
                puts.stream()
                        .filter(CompletableFuture::isCompletedExceptionally)
                        .count());
    }

    @SimulatedTest(members = 1)
    void closingTheClientDoesNotWaitForRoom(SimulatedEnsemble ensemble, PinfoldClient reader) {
        PinfoldClient producer = ensemble.client("producer");
        var _ = putMany(bounded(producer, 5));

        assertClosesSoon(ensemble, producer);

        assertEquals(5, open(reader).size());
    }

    @SimulatedTest(members = 1)
    void producerThatNeverStopsDoesNotDelayClosing(SimulatedEnsemble ensemble) {
        PinfoldClient producer = ensemble.client("producer");
        WorkQueue<String> queue = bounded(producer, 0);
        IntStream.range(0, 3).forEach(chain -> putForEver(queue));

        assertClosesSoon(ensemble, producer);
    }

    /** Spring ends the client's terms first, and closes it only after the last bean. */
    @SimulatedTest(members = 1)
    void putsAreStoredWhileTheOwnerOfAClosingClientStillAdmitsWork(SimulatedEnsemble ensemble, PinfoldClient reader) {
        PinfoldClient producer = ensemble.client("producer");
        WorkQueue<String> queue = open(producer);
        Shutdown shutdown = LeaseRunner.shutdown(producer.runtime());
        shutdown.admitLockedWork(true);
        shutdown.advanceTo(Phase.ENDING_TERMS);
        var _ = putMany(queue);

        shutdown.admitLockedWork(false);
        producer.close();

        assertEquals(ITEMS, open(reader).size());
    }

    private static void putForEver(WorkQueue<String> queue) {
        var _ = queue.putAsync("item").thenRun(() -> putForEver(queue));
    }

    private static void assertClosesSoon(SimulatedEnsemble ensemble, PinfoldClient client) {
        Duration before = ensemble.elapsed();
        client.close();
        Duration closing = ensemble.elapsed().minus(before);
        assertTrue(closing.toSeconds() < 3, closing::toString);
    }

    private static List<CompletableFuture<Receipt>> putMany(WorkQueue<String> queue) {
        return IntStream.range(0, ITEMS).mapToObj(i -> queue.putAsync("item")).toList();
    }

    private static WorkQueue<String> bounded(PinfoldClient client, int maxItems) {
        return WorkQueue.builder(client, "/queue", Codec.TEXT)
                .maxItems(maxItems)
                .build();
    }

    private static WorkQueue<String> open(PinfoldClient client) {
        return WorkQueue.at(client, "/queue", Codec.TEXT);
    }
}

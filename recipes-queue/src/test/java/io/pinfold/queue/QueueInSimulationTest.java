package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.BadArgumentsException;
import io.pinfold.ClientClosedException;
import io.pinfold.LeaseLostException;
import io.pinfold.Op;
import io.pinfold.ZnodePath;
import io.pinfold.client.PinfoldClient;
import io.pinfold.client.Session;
import io.pinfold.client.SessionState;
import io.pinfold.framework.Codec;
import io.pinfold.framework.LeaseState;
import io.pinfold.testing.OpType;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.Body;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;

/** Blocking calls of a queue in simulated time. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class QueueInSimulationTest {
    @SimulatedTest
    void blockingCallsReturn(PinfoldClient client) throws Exception {
        WorkQueue<String> queue = WorkQueue.at(client, "/queue", Codec.TEXT);

        queue.put("a");
        assertTrue(queue.offer("b", PutOptions.DEFAULT).isPresent());
        queue.putAll(List.of("c", "d"), PutOptions.DEFAULT.withDelay(Duration.ofSeconds(2)));
        queue.take().ack();
        queue.take(Duration.ofSeconds(1)).orElseThrow().reject("why");
        Delivery<String> letter = queue.deadLetters().tryTake().orElseThrow();
        assertEquals(Optional.of("why"), letter.reason());
        letter.moveTo(queue);
        assertEquals(
                List.of("b"),
                queue.take(9, Duration.ofSeconds(1)).stream()
                        .map(Delivery::item)
                        .toList());
        queue.pause();
        assertEquals(Optional.empty(), queue.take(Duration.ofSeconds(5)));
        queue.resume();
        assertEquals(2, queue.take(2, Duration.ZERO).size());
    }

    @SimulatedTest
    void itemIsNotStuckWhenTheWallClockWasSetForwardDuringItsHandling(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        WorkQueue<String> queue = WorkQueue.at(client, "/queue", Codec.TEXT);
        List<String> handled = new ArrayList<>();
        queue.put("a");
        Consumption consumption = queue.consume(1, delivery -> {
            if (handled.isEmpty()) {
                ensemble.faults().setWallClockForward(client, Duration.ofMinutes(1));
            }
            handled.add(delivery.item());
        });

        ensemble.until(() -> !handled.isEmpty());
        ensemble.advance(Duration.ofSeconds(10));

        assertEquals(0, queue.size());
        consumption.close();
    }

    @SimulatedTest(seeds = 5)
    void lostReplyKeepsNoOtherQueueObjectOfTheClientFromTheNextItem(
            SimulatedEnsemble ensemble, PinfoldClient client, PinfoldClient other) throws Exception {
        WorkQueue<String> producer = WorkQueue.at(other, "/queue", Codec.TEXT);
        producer.put("before");
        producer.take().ack();
        CompletableFuture<Delivery<String>> one =
                WorkQueue.at(client, "/queue", Codec.TEXT).takeAsync();
        CompletableFuture<Delivery<String>> two =
                WorkQueue.at(client, "/queue", Codec.TEXT).takeAsync();
        ensemble.advance(Duration.ofSeconds(1));
        ensemble.faults().dropReplyOf(client, OpType.MULTI).once();
        producer.put("a");
        ensemble.until(() -> one.isDone() || two.isDone());

        producer.put("b");
        ensemble.advance(Duration.ofSeconds(30));

        assertTrue(one.isDone() && two.isDone());
    }

    @SimulatedTest
    void itemIsDeliveredAgainWhenItsAcknowledgementWasRefusedAfterAJumpOfTheWallClock(
            SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = WorkQueue.at(client, "/queue", Codec.TEXT);
        queue.put("a");
        Delivery<String> first = queue.take();
        ensemble.faults().setWallClockForward(client, Duration.ofMinutes(1));

        assertThrows(LeaseLostException.class, first::ack);

        assertEquals(Optional.of("a"), queue.take(Duration.ofSeconds(10)).map(Delivery::item));
    }

    @SimulatedTest
    void itemIsDeliveredAgainWhenItsHolderWasToldOfALossBeforeAReconnection(
            SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = WorkQueue.at(client, "/queue", Codec.TEXT);
        queue.put("a");
        Delivery<String> first = queue.take();
        ensemble.faults().setWallClockForward(client, Duration.ofMinutes(1));
        assertTrue(first.isOver()); // the holder stops, and never asks again
        ensemble.faults().disconnect(client);

        assertEquals(Optional.of("a"), queue.take(Duration.ofSeconds(30)).map(Delivery::item));
    }

    @SimulatedTest
    void itemThatNoHandlerReceivedWhileTheDiskWasFullCountsAsNotDelivered(
            SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = WorkQueue.builder(client, "/queue", Codec.TEXT)
                .handlingTimeout(Duration.ofSeconds(5))
                .build();
        List<Runnable> waiting = new ArrayList<>();
        queue.put("a");
        Consumption consumption = queue.consume(1, waiting::add, delivery -> {});
        ensemble.until(() -> !waiting.isEmpty());

        setDisksFull(ensemble, true);
        ensemble.advance(Duration.ofSeconds(10));
        consumption.close();
        waiting.get(0).run();
        setDisksFull(ensemble, false);

        assertEquals(1, queue.take().count());
    }

    @Tag("long")
    @SimulatedTest(seeds = 10)
    void consumerThatStartedDuringAnOutageMissesNoItem(SimulatedEnsemble ensemble, PinfoldClient producer)
            throws Exception {
        PinfoldClient client = ensemble.client("a", settings -> settings.operationTimeout(Duration.ofSeconds(2)));
        WorkQueue<String> items = WorkQueue.at(producer, "/queue", Codec.TEXT);
        items.put("before");
        client.exists("/queue");
        ensemble.faults().isolate(client);
        Consumption consumption = WorkQueue.at(client, "/queue", Codec.TEXT).consume(1, delivery -> {});
        ensemble.advance(Duration.ofMillis(5800 + 150 * (ensemble.seed() % 11)));
        ensemble.faults().restore(client);

        for (int i = 0; i < 100; i++) {
            items.put("during");
            ensemble.advance(Duration.ofMillis(30));
        }
        ensemble.advance(Duration.ofSeconds(30));

        assertEquals(0, items.size());
        consumption.close();
    }

    @SimulatedTest(seeds = 5)
    void queueThatWasResumedIsNotPausedByARepeatedCall(
            SimulatedEnsemble ensemble, PinfoldClient late, PinfoldClient other) throws Exception {
        WorkQueue<String> theirs = WorkQueue.at(other, "/queue", Codec.TEXT);
        theirs.put("item");
        CompletableFuture<Void> lost =
                ensemble.faults().dropReplyOf(late, OpType.MULTI).once();
        CompletableFuture<Void> paused = new CompletableFuture<>();
        ensemble.start(late, "operator", () -> {
            WorkQueue.at(late, "/queue", Codec.TEXT).pause();
            paused.complete(null);
        });
        ensemble.await(lost);
        ensemble.faults().isolate(late);
        theirs.resume();

        ensemble.faults().restore(late);

        ensemble.await(paused);
        assertEquals("item", theirs.take(Duration.ofSeconds(30)).orElseThrow().item());
    }

    @SimulatedTest(seeds = 5)
    void acknowledgementWhoseItemWasDeletedByHandReportsNoEffects(
            SimulatedEnsemble ensemble, PinfoldClient client, PinfoldClient operator) throws Exception {
        WorkQueue<String> queue = WorkQueue.at(client, "/queue", Codec.TEXT);
        queue.put("item");
        Delivery<String> delivery = queue.take();
        CompletableFuture<Void> lost =
                ensemble.faults().dropRequestOf(client, OpType.MULTI).once();
        CompletableFuture<Void> acked = delivery.ackAsync(Op.create("/result", new byte[0]));
        ensemble.await(lost);
        ensemble.faults().isolate(client);
        operator.delete(delivery.path());
        operator.delete(ZnodePath.parent(delivery.path()));

        ensemble.faults().restore(client);

        assertThrows(LeaseLostException.class, () -> ensemble.await(acked));
        ensemble.advance(Duration.ofSeconds(1));
        assertEquals(List.of(), client.children("/queue/claims"));
    }

    @SimulatedTest(seeds = 5)
    void queueThatWasPausedAgainIsNotResumedByARepeatedCall(
            SimulatedEnsemble ensemble, PinfoldClient late, PinfoldClient other) throws Exception {
        WorkQueue<String> theirs = WorkQueue.at(other, "/queue", Codec.TEXT);
        theirs.put("item");
        theirs.pause();
        CompletableFuture<Void> lost =
                ensemble.faults().dropReplyOf(late, OpType.DELETE).once();
        CompletableFuture<Void> resumed = new CompletableFuture<>();
        ensemble.start(late, "operator", () -> {
            WorkQueue.at(late, "/queue", Codec.TEXT).resume();
            resumed.complete(null);
        });
        ensemble.await(lost);
        ensemble.faults().isolate(late);
        theirs.pause();

        ensemble.faults().restore(late);

        ensemble.await(resumed);
        assertEquals(Optional.empty(), theirs.take(Duration.ofSeconds(5)));
    }

    @SimulatedTest
    void itemThatCanNeverFitIsNotMoved(PinfoldClient client) throws Exception {
        WorkQueue<String> queue = WorkQueue.at(client, "/queue", Codec.TEXT);
        WorkQueue<String> small =
                WorkQueue.builder(client, "/small", Codec.TEXT).maxBytes(1000).build();
        queue.put("x".repeat(2000));
        Delivery<String> delivery = queue.take();

        CompletableFuture<Void> moved = delivery.moveAsync(small);

        assertTrue(small.offer("fits", PutOptions.DEFAULT).isPresent());
        assertTrue(moved.isCompletedExceptionally());
        assertThrows(BadArgumentsException.class, () -> delivery.moveTo(small));
        delivery.ack();
    }

    @SimulatedTest(seeds = 5)
    void moveThatWasUnderWayWhenItsClaimWasLostDoesNotWaitForCapacity(
            SimulatedEnsemble ensemble, PinfoldClient client, PinfoldClient other) throws Exception {
        WorkQueue<String> queue = WorkQueue.builder(client, "/queue", Codec.TEXT)
                .handlingTimeout(Duration.ofSeconds(1))
                .build();
        WorkQueue<String> small =
                WorkQueue.builder(client, "/small", Codec.TEXT).maxItems(1).build();
        small.put("before");
        small.take().ack();
        queue.put("item");
        Delivery<String> delivery = queue.take();
        CompletableFuture<Void> lost =
                ensemble.faults().dropRequestOf(client, OpType.MULTI).once();
        CompletableFuture<Void> moved = delivery.moveAsync(small);
        ensemble.await(lost);
        ensemble.faults().isolate(client);
        WorkQueue.at(other, "/small", Codec.TEXT).put("fills it");
        ensemble.await(delivery.lost());
        ensemble.advance(Duration.ofMillis(500));

        ensemble.faults().restore(client);

        WorkQueue<String> theirs = WorkQueue.at(other, "/queue", Codec.TEXT);
        assertEquals(Optional.of("item"), theirs.take(Duration.ofSeconds(30)).map(Delivery::item));
        assertThrows(LeaseLostException.class, () -> ensemble.await(moved));
    }

    @SimulatedTest(seeds = 5)
    void putThatWasLostBeforeTheQueueWasClosedDoesNotWaitForCapacity(
            SimulatedEnsemble ensemble, PinfoldClient client, PinfoldClient other) throws Exception {
        WorkQueue<String> queue =
                WorkQueue.builder(client, "/queue", Codec.TEXT).maxItems(1).build();
        queue.put("before");
        queue.take().ack();
        CompletableFuture<Void> lost =
                ensemble.faults().dropRequestOf(client, OpType.MULTI).once();
        CompletableFuture<Receipt> put = queue.putAsync("item", PutOptions.DEFAULT);
        ensemble.await(lost);
        ensemble.faults().isolate(client);
        queue.close();
        WorkQueue.at(other, "/queue", Codec.TEXT).put("fills it");
        ensemble.advance(Duration.ofSeconds(2));

        ensemble.faults().restore(client);
        ensemble.advance(Duration.ofSeconds(30));

        assertTrue(put.isDone());
        assertThrows(ClientClosedException.class, () -> ensemble.await(put));
    }

    @SimulatedTest(seeds = 5)
    @Tag("slow")
    void slowProducerPutsIntoAQueueWithBothLimits(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = WorkQueue.builder(client, "/queue", Codec.TEXT)
                .maxItems(10)
                .maxBytes(1000)
                .build();
        queue.put("before");
        ensemble.advance(Duration.ofSeconds(2));
        ensemble.faults().delayCallbacks(client, Duration.ofSeconds(30));

        CompletableFuture<Receipt> put = queue.putAsync("item", PutOptions.DEFAULT);
        ensemble.advance(Duration.ofMinutes(10));

        assertTrue(put.isDone());
        ensemble.await(put);
    }

    @SimulatedTest(seeds = 5)
    void consumerThatMissedAPauseGetsNoItem(SimulatedEnsemble ensemble, PinfoldClient client, PinfoldClient operator)
            throws Exception {
        WorkQueue<String> queue = WorkQueue.at(client, "/queue", Codec.TEXT);
        WorkQueue<String> theirs = WorkQueue.at(operator, "/queue", Codec.TEXT);
        theirs.putAll(List.of("before", "item"), PutOptions.DEFAULT);
        queue.take().ack();
        ensemble.faults().isolate(client);
        theirs.pause();
        CompletableFuture<Delivery<String>> taken = queue.takeAsync();

        ensemble.faults().restore(client);
        ensemble.advance(Duration.ofSeconds(5));

        assertFalse(taken.isDone());
        assertEquals(List.of(), theirs.inspect().claims());
        theirs.resume();
        assertEquals(1, ensemble.await(taken).count());
    }

    @SimulatedTest(seeds = 15)
    void itemThatFoundTheQueueFullIsNotPutByARequestOfAnEarlierSession(SimulatedEnsemble ensemble, PinfoldClient other)
            throws Exception {
        PinfoldClient client = ensemble.client("a", settings -> settings.sessionTimeout(Duration.ofSeconds(1)));
        WorkQueue<String> queue =
                WorkQueue.builder(client, "/queue", Codec.TEXT).maxItems(1).build();
        WorkQueue<String> theirs = WorkQueue.at(other, "/queue", Codec.TEXT);
        queue.put("before");
        theirs.take().ack();
        CompletableFuture<Optional<Receipt>> offered = new CompletableFuture<>();
        int slow = outliveTheSession(ensemble, client, () -> offered.complete(queue.offer("item", PutOptions.DEFAULT)));
        theirs.put("fills it");
        ensemble.faults().restore(client);
        boolean isPut = ensemble.await(offered).isPresent();

        ensemble.faults().resume(slow);
        ensemble.advance(Duration.ofSeconds(5));

        assertEquals(isPut ? 2 : 1, theirs.size());
    }

    @SimulatedTest(seeds = 15)
    @Tag("slow")
    void firstPutIsNotRepeatedByARequestOfAnEarlierSessionAfterTheQueueWasClosed(
            SimulatedEnsemble ensemble, PinfoldClient other) throws Exception {
        PinfoldClient client = ensemble.client("a", settings -> settings.sessionTimeout(Duration.ofSeconds(1)));
        WorkQueue<String> queue = WorkQueue.at(client, "/queue", Codec.TEXT);
        WorkQueue<String> theirs = WorkQueue.at(other, "/queue", Codec.TEXT);
        theirs.put("before");
        client.exists("/queue");
        CompletableFuture<Receipt> put = new CompletableFuture<>();
        int slow = outliveTheSession(ensemble, client, () -> put.complete(queue.put("item")));
        ensemble.faults().restore(client);
        ensemble.await(put);
        queue.close();
        ensemble.advance(Duration.ofMillis(20));

        ensemble.faults().resume(slow);
        ensemble.advance(Duration.ofSeconds(5));

        assertEquals(2, theirs.size());
    }

    @SimulatedTest(seeds = 3)
    void viewsOfOneClientDoNotShareAnItemAfterALostReply(
            SimulatedEnsemble ensemble, PinfoldClient client, PinfoldClient producer) throws Exception {
        List<WorkQueue<String>> views = List.of(
                WorkQueue.at(client.namespace("/shop"), "/orders", Codec.TEXT),
                WorkQueue.at(client.namespace("/shop"), "/orders", Codec.TEXT),
                WorkQueue.at(client, "/shop/orders", Codec.TEXT));
        WorkQueue.at(producer, "/shop/orders", Codec.TEXT).put("first");
        for (WorkQueue<String> view : views) {
            view.take().nack();
        }
        ensemble.advance(Duration.ofSeconds(1));

        CompletableFuture<Void> lost =
                ensemble.faults().dropReplyOf(client, OpType.MULTI).once();
        List<CompletableFuture<Delivery<String>>> takes =
                views.stream().map(WorkQueue::takeAsync).toList();
        ensemble.await(lost);
        ensemble.advance(Duration.ofSeconds(5));

        assertEquals(
                List.of(LeaseState.HELD),
                takes.stream()
                        .filter(CompletableFuture::isDone)
                        .map(take -> take.join().state())
                        .toList());
    }

    /**
     * Suspends all members from the put's request until the client has given up its session, and isolates the client.
     *
     * @return a follower that is still suspended; with some seeds it has the request
     */
    private static int outliveTheSession(SimulatedEnsemble ensemble, PinfoldClient client, Body put)
            throws InterruptedException {
        Session session = client.session();
        int slow = ensemble.faults().leader().orElseThrow() % ensemble.size() + 1;
        List<Integer> members =
                IntStream.rangeClosed(1, ensemble.size()).boxed().toList();
        ensemble.faults().onRequest(client, OpType.MULTI, 1).thenRun(() -> members.forEach(ensemble.faults()::pause));
        ensemble.start(client, "producer", put);
        ensemble.until(() -> session.state() == SessionState.EXPIRED);
        ensemble.faults().isolate(client);
        members.stream().filter(member -> member != slow).forEach(ensemble.faults()::resume);
        return slow;
    }

    private static void setDisksFull(SimulatedEnsemble ensemble, boolean full) {
        for (int member = 1; member <= ensemble.size(); member++) {
            ensemble.faults().setDiskFull(member, full);
        }
    }
}

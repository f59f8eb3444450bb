package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.OperationTimeoutException;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.Body;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;

/** Producers and consumers can give up, and learn whether their write may have happened. */
class TimedWritesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    @SimulatedTest(members = 1)
    void putInAnOutageGivesUpAndIsNeverSent(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue =
                WorkQueue.builder(client, "/queue", Codec.TEXT).build();
        queue.put("first", PutOptions.DEFAULT, TIMEOUT);
        ensemble.faults().isolate(client);
        ensemble.advance(Duration.ofMillis(100));
        Duration start = ensemble.elapsed();

        assertThrows(OperationTimeoutException.class, () -> queue.put("a", PutOptions.DEFAULT, TIMEOUT));
        assertThrows(OperationTimeoutException.class, () -> queue.offer("b", PutOptions.DEFAULT, TIMEOUT));
        assertThrows(OperationTimeoutException.class, () -> queue.putAll(List.of("c"), PutOptions.DEFAULT, TIMEOUT));
        assertThrows(OperationTimeoutException.class, () -> queue.putWith("d", PutOptions.DEFAULT, TIMEOUT));
        assertEquals(4, ensemble.elapsed().minus(start).toSeconds());

        ensemble.faults().restore(client);
        queue.put("last");
        assertEquals(2, queue.size());
    }

    @SimulatedTest(members = 1)
    void writeWithoutAnAnswerHasAnUnknownOutcome(SimulatedEnsemble ensemble) throws Exception {
        PinfoldClient client = ensemble.client("patient", builder -> builder.sessionTimeout(Duration.ofSeconds(30)));
        WorkQueue<String> queue = WorkQueue.at(client, "/queue", Codec.TEXT);
        queue.putAll(List.of("a", "b"));
        List<Delivery<String>> taken = queue.take(2, TIMEOUT);
        Duration timeout = Duration.ofMillis(100);
        ensemble.faults().pause(1);

        assertThrows(OutcomeUnknownException.class, () -> queue.put("c", PutOptions.DEFAULT, timeout));
        assertThrows(OutcomeUnknownException.class, () -> taken.get(0).ack(timeout));
        assertThrows(OutcomeUnknownException.class, () -> taken.get(1).reject("broken", timeout));

        ensemble.faults().resume(1);
        assertEquals("c", queue.take().item());
        assertEquals("b", queue.deadLetters().take().item());
        assertEquals(1, queue.size());
    }

    @SimulatedTest(members = 1)
    void writeThatWasSentInTimeGetsItsAnswer(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = WorkQueue.at(client, "/queue", Codec.TEXT);
        WorkQueue<String> other = WorkQueue.at(client, "/other", Codec.TEXT);
        other.put("first");
        queue.putAll(List.of("a", "b", "c"));
        List<Delivery<String>> taken = queue.take(3, TIMEOUT);
        Duration timeout = Duration.ofMillis(100);
        List<Body> writes = List.of(
                () -> queue.put("d", PutOptions.DEFAULT, timeout),
                () -> taken.get(0).moveTo(other, timeout),
                () -> taken.get(1).ack(timeout),
                () -> taken.get(2).reject("broken", timeout));

        for (Body write : writes) {
            ensemble.faults().pause(1);
            ensemble.start("operator", () -> {
                ensemble.advance(timeout.multipliedBy(2));
                ensemble.faults().resume(1);
            });
            write.run();
        }

        assertEquals(1, queue.size());
        assertEquals(2, other.size());
        assertEquals(1, queue.deadLetters().size());
    }

    @SimulatedTest(members = 1)
    void queueThatWasFullLongAgoDoesNotHideAnOutage(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue =
                WorkQueue.builder(client, "/queue", Codec.TEXT).maxItems(1).build();
        queue.put("first");
        assertEquals(Optional.empty(), queue.offer("second"));
        queue.take().ack();
        ensemble.advance(Duration.ofMinutes(1));
        ensemble.faults().pause(1);

        assertThrows(OperationTimeoutException.class, () -> queue.offer("third", PutOptions.DEFAULT, TIMEOUT));
    }

    /** A request takes up to 150 ms, which is more than many of the timeouts. */
    @SimulatedTest(members = 1)
    void sizeCheckThatOutlastsTheTimeoutDecidesWhetherTheQueueIsFull(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        PinfoldClient distant = ensemble.client("distant");
        ensemble.faults().delayCallbacks(distant, Duration.ofMillis(150));
        WorkQueue<String> near = WorkQueue.at(client, "/queue", Codec.TEXT);
        near.putAll(List.of("a".repeat(100), "b".repeat(100)));
        distant.exists("/queue");
        Random random = new Random(ensemble.seed());
        for (int round = 0; round < 40; round++) {
            boolean isFull = random.nextBoolean();
            WorkQueueBuilder<String> builder = WorkQueue.builder(distant, "/queue", Codec.TEXT);
            WorkQueue<String> queue = (random.nextBoolean()
                            ? builder.maxItems(isFull ? 2 : 100)
                            : builder.maxItems(0).maxBytes(isFull ? 200 : 10_000))
                    .build();
            for (int offer = 0; offer < 2; offer++) { // the first one also has to find the bucket
                PutOptions options = PutOptions.DEFAULT.withDelay(Duration.ofSeconds(random.nextInt(2)));
                Duration timeout = Duration.ofMillis(1 + random.nextInt(200));
                int size = near.size();
                Duration latest = ensemble.elapsed().plus(timeout).plus(TIMEOUT);
                try {
                    assertEquals(isFull, queue.offer("c", options, timeout).isEmpty());
                    size += isFull ? 0 : 1;
                } catch (OperationTimeoutException tooSlow) {
                    assertFalse(isFull, tooSlow::toString);
                }
                assertTrue(ensemble.elapsed().compareTo(latest) <= 0);
                ensemble.advance(TIMEOUT.multipliedBy(2));
                assertEquals(size, near.size());
            }
        }
    }

    @SimulatedTest(members = 1)
    void putIsNotSentWhenItsSizeCheckFindsRoomAfterTheTimeout(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        WorkQueue<String> queue = WorkQueue.at(client, "/queue", Codec.TEXT);
        queue.put("first");
        ensemble.advance(TIMEOUT);
        ensemble.faults().pause(1);
        ensemble.start("operator", () -> {
            ensemble.advance(Duration.ofMillis(200));
            ensemble.faults().resume(1);
        });

        assertThrows(
                OperationTimeoutException.class, () -> queue.offer("late", PutOptions.DEFAULT, Duration.ofMillis(100)));

        queue.put("last");
        assertEquals(2, queue.size());
    }

    @SimulatedTest
    @Tag("slow")
    void everyOfferToAnOverloadedQueueIsAddedOrFindsItFull(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        WorkQueue<String> queue =
                WorkQueue.builder(client, "/queue", Codec.TEXT).maxItems(20).build();
        PinfoldClient worker = ensemble.client("worker");
        Random random = new Random(ensemble.seed());
        List<String> handled = new ArrayList<>();
        WorkQueue.at(worker, "/queue", Codec.TEXT)
                .consume(
                        4,
                        task -> worker.runtime().schedule(Duration.ofMillis(50 + random.nextInt(100)), task),
                        delivery -> handled.add(delivery.id()));
        queue.put("first");
        List<Optional<Receipt>> results = new ArrayList<>();
        for (int thread = 0; thread < 40; thread++) {
            Duration timeout = Duration.ofMillis(100L << thread % 4);
            ensemble.start(client, "request-" + thread, () -> {
                for (int i = 0; i < 10; i++) {
                    ensemble.advance(Duration.ofMillis(random.nextInt(200)));
                    results.add(queue.offer("order", PutOptions.DEFAULT, timeout));
                }
            });
        }

        ensemble.until(() -> results.size() == 400);
        ensemble.until(() -> queue.size() == 0);

        assertTrue(results.contains(Optional.<Receipt>empty()));
        assertEquals(
                results.stream()
                        .flatMap(Optional::stream)
                        .map(Receipt::id)
                        .sorted()
                        .toList(),
                handled.stream().skip(1).sorted().toList());
    }

    @SimulatedTest(members = 1)
    void timeoutLimitsTheWaitForCapacity(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> full =
                WorkQueue.builder(client, "/full", Codec.TEXT).maxItems(1).build();
        assertTrue(full.offer("first", PutOptions.DEFAULT, Duration.ZERO).isPresent());
        WorkQueue<String> source = WorkQueue.at(client, "/source", Codec.TEXT);
        source.put("stays");

        assertEquals(Optional.empty(), full.offer("a", PutOptions.DEFAULT, TIMEOUT));
        assertEquals(Optional.empty(), full.offer("b", PutOptions.DEFAULT, Duration.ZERO));
        assertThrows(OperationTimeoutException.class, () -> full.put("c", PutOptions.DEFAULT, TIMEOUT));
        try (Delivery<String> delivery = source.take()) {
            for (Duration timeout : List.of(TIMEOUT, Duration.ZERO)) {
                String message = assertThrows(OperationTimeoutException.class, () -> delivery.moveTo(full, timeout))
                        .getMessage();
                assertTrue(message.endsWith("the queue is full"), message);
                assertTrue(delivery.isHeld());
            }
        }

        full.take().ack(TIMEOUT);
        ensemble.advance(TIMEOUT);
        assertEquals(0, full.size());
        assertEquals("stays", source.tryTake().orElseThrow().item());
    }
}

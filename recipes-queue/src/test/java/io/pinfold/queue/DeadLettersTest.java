package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.BadArgumentsException;
import io.pinfold.ClientClosedException;
import io.pinfold.ConnectionLostException;
import io.pinfold.QuotaExceededException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.OpType;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;

class DeadLettersTest {
    @SimulatedTest(members = 1)
    void reasonHasTheLastExceptionOfTheHandler(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = builder(client).maxDeliveries(2).build();
        queue.put("mail");

        queue.consume(1, mail -> {
            throw new IllegalStateException("attempt " + mail.count(), new IOException("no route"));
        });

        assertEquals(
                "2 deliveries ended without an acknowledgement, a rejection or a move. The last handler threw"
                        + " java.lang.IllegalStateException: attempt 2, caused by java.io.IOException: no route",
                queue.deadLetters().take().reason().orElseThrow());
    }

    @SimulatedTest(members = 1)
    void reasonCountsOneDeliveryInTheSingular(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = builder(client).maxDeliveries(1).build();
        queue.put("mail");

        queue.consume(1, mail -> {
            throw new IOException("no route");
        });

        assertEquals(
                "1 delivery ended without an acknowledgement, a rejection or a move. The last handler threw"
                        + " java.io.IOException: no route",
                queue.deadLetters().take().reason().orElseThrow());
    }

    @SimulatedTest(members = 1)
    void retryByIdMovesOnlyThatLetterUnlessItIsHeld(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = builder(client).build();
        List<String> items = reject(queue, 3, PutOptions.DEFAULT);
        Delivery<String> held = queue.deadLetters().take();
        QueuedItem<String> last = queue.deadLetters().list().toList().getLast();

        assertEquals(0, queue.retryDeadLetter(held.id()));
        assertEquals(1, queue.retryDeadLetter(last.id()));
        assertEquals(0, queue.retryDeadLetter(last.id()));

        assertEquals(2, queue.deadLetters().size());
        assertEquals(items.getLast(), queue.take().item());
    }

    @SimulatedTest(members = 1)
    void retryKeepsTheOrderOfAKey(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = builder(client).build();
        assertEquals(0, queue.retryDeadLetters());
        List<String> items = reject(queue, 70, PutOptions.DEFAULT.withKey("key"));

        assertEquals(70, queue.retryDeadLetters());

        List<String> handled = new ArrayList<>();
        queue.consume(4, item -> handled.add(item.item()));
        ensemble.until(() -> queue.size() == 0);
        assertEquals(items, handled);
        assertEquals(0, queue.deadLetters().size());
    }

    @SimulatedTest(members = 1)
    void retryStopsWhenTheQueueIsFull(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        reject(builder(client).build(), 5, PutOptions.DEFAULT);
        WorkQueue<String> queue = builder(client).maxItems(2).build();

        assertEquals(2, queue.retryDeadLetters());

        assertEquals(2, queue.size());
        ensemble.until(() -> queue.deadLetters().inspect().claims().isEmpty());
        assertEquals(3, queue.deadLetters().size());
    }

    @SimulatedTest(members = 1)
    @Tag("slow")
    void urgentItemsThatFailAgainAreRetriedOnlyOnce(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = builder(client).maxDeliveries(1).build();
        reject(queue, 1, PutOptions.DEFAULT.withPriority(0));
        reject(queue, 400, PutOptions.DEFAULT);
        List<String> ids = new ArrayList<>();
        queue.consume(8, item -> {
            ids.add(item.id());
            var _ = item.rejectAsync("still broken");
        });

        assertEquals(401, queue.retryDeadLetters());

        ensemble.until(() -> queue.size() == 0);
        assertEquals(401, Set.copyOf(ids).size());
    }

    @SimulatedTest(members = 1)
    void retryMovesTheOldestLettersWhateverTheirPriority(PinfoldClient client) throws Exception {
        WorkQueue<String> queue = builder(client).maxItems(2).build();
        for (int priority : List.of(500, 2, 1)) {
            queue.put("priority " + priority, PutOptions.DEFAULT.withKey("key").withPriority(priority));
            queue.take().reject("broken");
        }

        assertEquals(2, queue.retryDeadLetters());

        assertEquals(List.of("priority 500", "priority 2"), QueueContract.drain(queue));
    }

    @SimulatedTest(members = 1)
    void retrySkipsClaimedDelayedAndPausedLetters(PinfoldClient client) throws Exception {
        WorkQueue<String> queue = builder(client).build();
        reject(queue, 2, PutOptions.DEFAULT);
        queue.deadLetters().take();
        queue.deadLetters().put("delayed", PutOptions.DEFAULT.withDelay(Duration.ofDays(1)));
        queue.deadLetters().pause();
        assertEquals(0, queue.retryDeadLetters());
        queue.deadLetters().resume();

        assertEquals(1, queue.retryDeadLetters());
        assertEquals(List.of("1"), QueueContract.drain(queue));
    }

    @SimulatedTest(members = 1)
    void retryMovesEachLetterOnceDespiteALostReplyAndDeletesEmptyBuckets(
            SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = builder(client).bucketSize(2).build();
        List<String> items = reject(queue, 5, PutOptions.DEFAULT);
        CompletableFuture<Void> lost =
                ensemble.faults().dropReplyOf(client, OpType.MULTI).once();

        assertEquals(5, queue.retryDeadLetters());

        assertTrue(lost.isDone());
        assertEquals(items, QueueContract.drain(queue));
        assertEquals(1, client.children("/queue/dead/items").size());
    }

    @SimulatedTest(members = 1)
    void retryReportsWhyALetterCannotMove(PinfoldClient client) throws Exception {
        WorkQueue<String> queue = builder(client).build();
        queue.put("large".repeat(100));
        queue.take().reject("broken");
        reject(queue, 1, PutOptions.DEFAULT);

        assertThrows(BadArgumentsException.class, builder(client).maxBytes(100).build()::retryDeadLetters);
        assertEquals(1, queue.size());
        queue.close();
        assertThrows(ClientClosedException.class, queue::retryDeadLetters);
    }

    @SimulatedTest(members = 1)
    void retryEndsWithAnInterruptOrAnOutage(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = builder(client).build();
        reject(queue, 200, PutOptions.DEFAULT);

        var unused = ensemble.faults().onRequest(client, OpType.MULTI, 1).thenRun(Thread.currentThread()::interrupt);
        assertThrows(InterruptedException.class, queue::retryDeadLetters);
        ensemble.advance(Duration.ofSeconds(1));
        unused = ensemble.faults()
                .onRequest(client, OpType.MULTI, 1)
                .thenRun(() -> ensemble.faults().isolate(client));
        assertThrows(ConnectionLostException.class, queue::retryDeadLetters);

        ensemble.faults().restore(client);
        ensemble.advance(Duration.ofMinutes(1));
        queue.retryDeadLetters();
        assertEquals(200, queue.size());
    }

    @SimulatedTest(members = 1)
    void retryReportsAFullDisk(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = builder(client).build();
        List<String> items = reject(queue, 3, PutOptions.DEFAULT);
        ensemble.faults().setDiskFull(1, true);

        Exception failure = assertThrows(QuotaExceededException.class, queue::retryDeadLetters);
        assertTrue(failure.getMessage().contains("disk is full"), failure.getMessage());

        ensemble.faults().setDiskFull(1, false);
        ensemble.advance(Duration.ofMinutes(1));
        assertEquals(3, queue.retryDeadLetters());
        assertEquals(items, QueueContract.drain(queue));
    }

    private static List<String> reject(WorkQueue<String> queue, int count, PutOptions options)
            throws InterruptedException {
        List<String> items =
                IntStream.range(0, count).mapToObj(Integer::toString).toList();
        queue.putAll(items, options);
        for (int i = 0; i < count; i++) {
            queue.take().reject("broken");
        }
        return items;
    }

    private static WorkQueueBuilder<String> builder(PinfoldClient client) {
        return WorkQueue.builder(client, "/queue", Codec.TEXT);
    }
}

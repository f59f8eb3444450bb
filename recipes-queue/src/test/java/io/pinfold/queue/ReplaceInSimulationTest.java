package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.ClientClosedException;
import io.pinfold.OperationTimeoutException;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.PinfoldException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.OpType;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Replacing by key with races, lost messages, outages and closing. */
class ReplaceInSimulationTest {
    private static final PutOptions KEY = PutOptions.DEFAULT.withKey("doc");
    private static final Duration SECOND = Duration.ofSeconds(1);

    @SimulatedTest(members = 1)
    void lostRequestsAndRepliesAreResolved(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = open(client);
        for (var drop : List.of(
                ensemble.faults().dropRequestOf(client, OpType.MULTI),
                ensemble.faults().dropReplyOf(client, OpType.MULTI))) {
            queue.replace("old", KEY);
            CompletableFuture<Void> ofPut = drop.once();
            assertFalse(queue.replace("new", KEY).duplicate());
            assertEquals(1, queue.size());

            CompletableFuture<Void> ofCancellation = drop.once();
            assertEquals(CancelResult.CANCELLED, queue.cancelWaiting("doc"));
            assertEquals(0, queue.size());
            assertTrue(ofPut.isDone() && ofCancellation.isDone());
        }
    }

    @SimulatedTest(members = 1)
    void callCanBeRepeatedAfterAnUnknownOutcome(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = open(client);
        for (var drop : List.of(
                ensemble.faults().dropRequestOf(client, OpType.MULTI),
                ensemble.faults().dropReplyOf(client, OpType.MULTI))) {
            queue.replace("old", KEY);
            var _ = drop.once().thenRun(() -> ensemble.faults().isolate(client));
            assertThrows(OutcomeUnknownException.class, () -> queue.replace("unknown", KEY, SECOND));
            ensemble.faults().restore(client);

            queue.replace("repeated", KEY);

            assertEquals(List.of("repeated"), QueueContract.drain(queue));
        }
    }

    @SimulatedTest(members = 1)
    void onlyACallWithoutATimeoutOutlastsAnOutage(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = open(client);
        queue.replace("old", KEY);
        ensemble.faults().isolate(client);
        CompletableFuture<Receipt> patient = start(ensemble, () -> queue.replace("patient", KEY));

        Duration before = ensemble.elapsed();
        assertThrows(OperationTimeoutException.class, () -> queue.replace("hasty", KEY, Duration.ZERO));
        assertEquals(client.runtime().operationTimeout(), ensemble.elapsed().minus(before));
        ensemble.advance(Duration.ofMinutes(1));
        ensemble.faults().restore(client);

        ensemble.await(patient);
        assertEquals(List.of("patient"), QueueContract.drain(queue));
    }

    @SimulatedTest(members = 1)
    void callThatWaitsForRoomNoticesThatItsKeyHasGotAnItem(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        WorkQueue<String> small =
                WorkQueue.builder(client, "/queue", Codec.TEXT).maxItems(1).build();
        small.put("filler");
        CompletableFuture<Receipt> blocked = start(ensemble, () -> small.replace("replacement", KEY));
        ensemble.advance(Duration.ofSeconds(5));
        assertFalse(blocked.isDone());

        open(client).putUnlessWaiting("rival", KEY);

        assertFalse(ensemble.await(blocked).duplicate());
        assertEquals(List.of("filler", "replacement"), QueueContract.drain(small));
    }

    @SimulatedTest(members = 1)
    void closingEndsACallDuringAnOutage(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> closed = open(client);
        ensemble.faults().isolate(client);
        CompletableFuture<Receipt> first = start(ensemble, () -> closed.replace("item", KEY));
        CompletableFuture<Receipt> second = start(ensemble, () -> open(client).replace("item", KEY));
        ensemble.advance(Duration.ofSeconds(5));

        closed.close();
        ensemble.advance(Duration.ofMillis(100));
        assertClosed(first);

        client.close();
        ensemble.advance(Duration.ofMillis(100));
        assertClosed(second);
    }

    @SimulatedTest(members = 1)
    void handlerOfAClosedQueueWaitsTenSecondsForAConnection(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        WorkQueue<String> queue = WorkQueue.builder(client, "/queue", Codec.TEXT)
                .interruptOnLoss(false)
                .build();
        queue.replace("first", KEY);
        CompletableFuture<Duration> waited = new CompletableFuture<>();
        List<Duration> begun = new ArrayList<>();
        queue.consume(1, task -> ensemble.start(client, "handler", task::run), job -> {
            ensemble.faults().isolate(client);
            begun.add(ensemble.elapsed());
            assertThrows(ClientClosedException.class, () -> queue.putUnlessWaiting("next", KEY));
            waited.complete(ensemble.elapsed().minus(begun.get(0)));
        });
        ensemble.until(() -> !begun.isEmpty());

        queue.close();

        assertEquals(10, ensemble.await(waited).toSeconds());
    }

    @SimulatedTest(members = 1, seeds = 2)
    void handlerReschedulesItselfDuringAGracefulShutdown(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        PinfoldClient service = ensemble.client("service");
        WorkQueue<String> queue = open(service);
        queue.replace("first", KEY);
        CompletableFuture<Boolean> begun = new CompletableFuture<>();
        queue.consume(1, task -> ensemble.start(service, "handler", task::run), job -> {
            begun.complete(true);
            ensemble.advance(SECOND);
            queue.putUnlessWaiting("next", KEY);
        });
        ensemble.await(begun);

        if (ensemble.seed() % 2 == 1) {
            queue.close();
        }
        service.close();

        assertEquals(List.of("next"), QueueContract.drain(open(client)));
    }

    @SimulatedTest(members = 1, seeds = 3)
    void racingCallsLeaveOneItemWhichIsAReplacement(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        List<WorkQueue<String>> queues = openMany(ensemble, 8);
        List<CompletableFuture<Receipt>> calls = new ArrayList<>();
        for (WorkQueue<String> queue : queues) {
            calls.add(start(ensemble, () -> queue.putUnlessWaiting("weak", KEY)));
            calls.add(start(ensemble, () -> queue.replace("strong", KEY)));
        }
        for (CompletableFuture<Receipt> call : calls) {
            ensemble.await(call);
        }

        assertEquals(List.of("strong"), QueueContract.drain(open(client)));
    }

    /** The key has a waiting item at every moment, so no order of the two calls explains {@code GONE}. */
    @SimulatedTest(members = 1)
    @Tag("slow")
    void cancellationFindsAnItemThatIsBeingReplaced(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = open(client);
        WorkQueue<String> rival = open(ensemble.client("rival"));
        rival.replace("first", KEY);
        Duration before = ensemble.elapsed();
        rival.replace("second", KEY);
        int steps = 20;
        Duration step = ensemble.elapsed().minus(before).dividedBy(steps);

        for (int i = 0; i < steps; i++) {
            rival.replace("old", KEY);
            CompletableFuture<Receipt> replacement = start(ensemble, () -> rival.replace("new", KEY));
            ensemble.advance(step.multipliedBy(i));

            assertEquals(CancelResult.CANCELLED, queue.cancelWaiting("doc"), "at step " + i);
            ensemble.await(replacement);
        }
    }

    @SimulatedTest
    @Tag("slow")
    void finishedItemOnALaggingMemberDoesNotCountAsWaiting(SimulatedEnsemble ensemble) throws Exception {
        List<WorkQueue<String>> queues = openMany(ensemble, 12);
        String finished = queues.get(0).replace("old", KEY).id();
        ensemble.advance(SECOND);
        ensemble.faults().partition(ensemble.faults().leader().orElseThrow() % 3 + 1);
        ensemble.await(CompletableFuture.anyOf(queues.stream()
                .limit(4)
                .map(queue -> queue.takeAsync().thenCompose(item -> item.ackAsync()))
                .toArray(CompletableFuture<?>[]::new)));

        List<CompletableFuture<Receipt>> calls = queues.stream()
                .skip(4)
                .map(queue -> start(ensemble, () -> queue.putUnlessWaiting("new", KEY)))
                .toList();

        for (CompletableFuture<Receipt> call : calls) {
            assertNotEquals(finished, ensemble.await(call).id());
        }
    }

    /** The test kit recognizes a hanging test by its wait without a timeout. */
    @Test
    @Tag("slow")
    void simulatedTestThatNeverEndsItsOutageFails() {
        AssertionError hang = assertThrows(
                AssertionError.class,
                () -> SimulatedEnsemble.run(1, 1, ensemble -> {
                    PinfoldClient client = ensemble.client("test");
                    ensemble.faults().isolate(client);
                    open(client).replace("item", KEY);
                }));

        assertTrue(hang.getMessage().contains("got no answer"), hang::toString);
    }

    private static void assertClosed(CompletableFuture<Receipt> call) {
        assertInstanceOf(
                ClientClosedException.class,
                assertThrows(CompletionException.class, () -> call.getNow(null)).getCause());
    }

    private static CompletableFuture<Receipt> start(SimulatedEnsemble ensemble, Callable<Receipt> call) {
        CompletableFuture<Receipt> result = new CompletableFuture<>();
        ensemble.start("producer", () -> {
            try {
                result.complete(call.call());
            } catch (PinfoldException e) {
                result.completeExceptionally(e);
            }
        });
        return result;
    }

    private static List<WorkQueue<String>> openMany(SimulatedEnsemble ensemble, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> open(ensemble.client("process-" + i)))
                .toList();
    }

    private static WorkQueue<String> open(PinfoldClient client) {
        return WorkQueue.at(client, "/queue", Codec.TEXT);
    }
}

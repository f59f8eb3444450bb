package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** An item keeps the trace of its put. */
class TraceParentTest {
    private static final String TRACE = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";

    @SimulatedTest(members = 1)
    void traceSurvivesRetriesDeadLettersAndMovesAndIsInNoReason(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        WorkQueue<String> queue = WorkQueue.at(client, "/orders", Codec.TEXT);
        WorkQueue<String> next = WorkQueue.at(client, "/next", Codec.TEXT);
        queue.put(
                "42", PutOptions.DEFAULT.withTraceParent(TRACE).withKey("shop").withPriority(1));

        take(queue, null).nack(Duration.ofHours(1));
        ensemble.advance(Duration.ofSeconds(1));
        assertEquals(
                List.of(Optional.empty()), queue.list().map(QueuedItem::reason).toList());
        queue.retryNow();
        take(queue, null).postpone(Duration.ZERO);
        take(queue, null).reject("");
        take(queue.deadLetters(), "").reject("x".repeat(2_000));
        take(queue.deadLetters(), "x".repeat(1_000)).nack();
        ensemble.advance(Duration.ofSeconds(1));
        queue.retryDeadLetters();
        take(queue, null).moveTo(next);
        take(next, null).ack();
    }

    @SimulatedTest(members = 1)
    void invalidTextMeansNoTrace(PinfoldClient client) throws Exception {
        WorkQueue<String> queue = WorkQueue.at(client, "/orders", Codec.TEXT);
        String zeros = "00-" + "0".repeat(32) + TRACE.substring(35);

        for (String text : Arrays.asList(null, "", "trace", zeros, TRACE + "\n", TRACE.toUpperCase(Locale.ROOT))) {
            queue.put("42", PutOptions.DEFAULT.withTraceParent(text));
            assertEquals(Optional.empty(), queue.take().traceParent(), text);
        }
        assertEquals(Optional.empty(), queue.currentTraceParent());
    }

    @SimulatedTest(members = 1)
    void curatorsFormatsDropTheTrace(PinfoldClient client) throws Exception {
        WorkQueue<String> queue = WorkQueue.builder(client, "/orders", Codec.TEXT)
                .curator(CuratorQueueKind.PLAIN, "/locks")
                .build();

        queue.put("42", PutOptions.DEFAULT.withTraceParent(TRACE));

        Delivery<String> order = queue.take();
        assertEquals(List.of("42", Optional.empty()), List.of(order.item(), order.traceParent()));
    }

    private static Delivery<String> take(WorkQueue<String> queue, String reason) throws InterruptedException {
        Delivery<String> order = queue.take();
        assertEquals(
                List.of("42", Optional.of(TRACE), Optional.ofNullable(reason)),
                List.of(order.item(), order.traceParent(), order.reason()));
        return order;
    }
}

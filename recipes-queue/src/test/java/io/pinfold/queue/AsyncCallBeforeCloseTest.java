package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.ClientClosedException;
import io.pinfold.LeaseLostException;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/** An asynchronous change takes effect although its delivery, its queues and its client are closed right after the call. */
class AsyncCallBeforeCloseTest {
    /** The sizes of the queue, of its dead letters and of another queue. */
    private record Sizes(int orders, int dead, int other) {}

    private interface Call {
        CompletableFuture<?> begin(Delivery<String> order, WorkQueue<String> other);
    }

    @SimulatedTest(members = 1)
    void acknowledgementIsNotOvertaken(SimulatedEnsemble ensemble) throws Exception {
        assertEquals(new Sizes(0, 0, 0), afterClosing(ensemble, (order, other) -> order.ackAsync()));
    }

    @SimulatedTest(members = 1)
    void rejectionIsNotOvertaken(SimulatedEnsemble ensemble) throws Exception {
        assertEquals(new Sizes(0, 1, 0), afterClosing(ensemble, (order, other) -> order.rejectAsync("broken")));
    }

    @SimulatedTest(members = 1)
    void moveIsNotOvertaken(SimulatedEnsemble ensemble) throws Exception {
        assertEquals(new Sizes(0, 0, 1), afterClosing(ensemble, Delivery::moveAsync));
    }

    @SimulatedTest(members = 1)
    void cancellationIsNotOvertaken(PinfoldClient client, PinfoldClient observer) throws Exception {
        WorkQueue<String> orders = open(client, "/orders");
        String id = orders.put("41").id();
        orders.put("42", PutOptions.DEFAULT.withDedupKey("42"));

        var _ = orders.cancelAsync(id);
        var _ = orders.cancelByDedupKeyAsync("42");
        orders.close();
        client.close();

        assertEquals(0, open(observer, "/orders").size());
    }

    @SimulatedTest(members = 1)
    void callsAfterClosingAreStillRefused(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> orders = open(client, "/orders");
        WorkQueue<String> other = open(client, "/other");
        orders.put("42");
        Delivery<String> order = orders.take();
        other.close();
        ensemble.advance(Duration.ofSeconds(1));

        assertInstanceOf(
                ClientClosedException.class,
                ensemble.await(order.moveAsync(other).handle((_, failure) -> failure)));
        order.close();
        assertThrows(LeaseLostException.class, order::ack);
        assertEquals(List.of(1, 0), List.of(orders.size(), other.size()));
    }

    @SimulatedTest(members = 1)
    void acknowledgementThatHasTimedOutDoesNotDelayTheClosing(SimulatedEnsemble ensemble) throws Exception {
        PinfoldClient client = ensemble.client("shop", builder -> builder.sessionTimeout(Duration.ofSeconds(40)));
        WorkQueue<String> orders = open(client, "/orders");
        orders.put("42");
        Delivery<String> order = orders.take();
        ensemble.faults().isolate(client);
        assertThrows(OutcomeUnknownException.class, () -> order.ack(Duration.ofMillis(100)));

        Duration begun = ensemble.elapsed();
        client.close();

        Duration took = ensemble.elapsed().minus(begun);
        assertTrue(took.toSeconds() < 5, took::toString);
    }

    private static Sizes afterClosing(SimulatedEnsemble ensemble, Call call) throws Exception {
        AtomicReference<CompletableFuture<?>> result = new AtomicReference<>();
        try (PinfoldClient client = ensemble.client("shop")) {
            WorkQueue<String> orders = open(client, "/orders");
            WorkQueue<String> other = open(client, "/other");
            orders.put("42");
            ClaimDelivery<String> order = (ClaimDelivery<String>) orders.take();
            // The queue's executor is busy, as it is while it handles the replies for other threads.
            order.context().step(() -> {
                result.set(call.begin(order, other));
                order.close();
                other.close();
                orders.close();
            });
        }
        ensemble.await(result.get());
        PinfoldClient observer = ensemble.client("observer");
        WorkQueue<String> orders = open(observer, "/orders");
        return new Sizes(
                orders.size(),
                orders.deadLetters().size(),
                open(observer, "/other").size());
    }

    private static WorkQueue<String> open(PinfoldClient client, String path) {
        return WorkQueue.at(client, path, Codec.TEXT);
    }
}

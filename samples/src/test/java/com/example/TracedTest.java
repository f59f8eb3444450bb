package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.context.Scope;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.queue.WorkQueue;
import io.pinfold.testing.junit.PinfoldTest;
import java.util.Arrays;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@PinfoldTest
@Timeout(120)
class TracedTest {
    private static final SpanContext REQUEST = SpanContext.createFromRemoteParent(
            "4bf92f3577b34da6a3ce929d0e0e4736",
            "00f067aa0ba902b7",
            TraceFlags.getSampled(),
            TraceState.builder().put("vendor", "a:b").build());

    private final BlockingQueue<Traced<String>> packed = new LinkedBlockingQueue<>();

    @Test
    void handlerContinuesTheTraceOfTheProducer(PinfoldClient client) throws InterruptedException {
        try (Scope request = Span.wrap(REQUEST).makeCurrent()) {
            WorkQueue<Traced<String>> orders = WorkQueue.at(client, "/queues/orders", Traced.codec(Codec.TEXT));
            orders.put(Traced.of("order-42"));

            orders.consume(4, delivery -> {
                try (Scope scope = delivery.item().context().makeCurrent()) {
                    pack(delivery.item().value());
                }
            });

            assertEquals(new Traced<>("order-42", REQUEST), packed.take());
            orders.close();
        }
    }

    private void pack(String order) {
        packed.add(Traced.of(order));
    }

    @Test
    void consumerReadsTheItemsOfProducersWithoutTheCodec() {
        assertEquals(
                new Traced<>("old", SpanContext.getInvalid()),
                Traced.codec(Codec.TEXT).decode(Codec.TEXT.encode("old")));
        assertEquals(
                -1L, Traced.codec(Codec.LONG).decode(Codec.LONG.encode(-1L)).value());
    }

    @Test
    void itemThatIsProducedOutsideATraceHasNone() {
        Codec<Traced<String>> codec = Traced.codec(Codec.TEXT);

        Traced<String> item = codec.decode(codec.encode(Traced.of("")));

        assertEquals("", item.value());
        assertFalse(item.producer().isValid());
    }

    @Test
    void truncatedHeadersAreRefused() {
        Codec<Traced<String>> codec = Traced.codec(Codec.TEXT);
        byte[] truncated = Arrays.copyOf(codec.encode(new Traced<>("order", REQUEST)), 20);

        assertThrows(IllegalArgumentException.class, () -> codec.decode(truncated));
    }
}

package io.pinfold.spring;

import io.micrometer.observation.Observation;
import io.micrometer.tracing.Link;
import io.micrometer.tracing.Span;
import io.micrometer.tracing.TraceContext;
import io.micrometer.tracing.Tracer;
import io.micrometer.tracing.handler.TracingObservationHandler.TracingContext;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;

/**
 * Converts between a thread's trace and the W3C's header {@code traceparent}. It does not use the application's propagator,
 * which may write another format, and baggage of any size. Loaded only with Micrometer Tracing. Immutable.
 */
record Traces(Tracer tracer) {
    /** Brave's trace IDs may have only 64 bits, which the header extends with zeros. */
    private static final String PADDING = "0".repeat(16);

    static @Nullable Traces of(BeanFactory beans) {
        Tracer tracer = beans.getBeanProvider(Tracer.class).getIfUnique(() -> Tracer.NOOP);
        return tracer.equals(Tracer.NOOP) ? null : new Traces(tracer);
    }

    /** {@return the header for the calling thread's span; null if it has none} */
    @Nullable
    String current() {
        TraceContext span = tracer.currentTraceContext().context();
        if (span == null) {
            return null;
        }
        String padding = span.traceId().length() == PADDING.length() ? PADDING : "";
        return "00-" + padding + span.traceId() + '-' + span.spanId()
                + (Boolean.TRUE.equals(span.sampled()) ? "-01" : "-00");
    }

    /** Runs code whose spans are children of the one that a valid header names. */
    void runIn(String traceParent, Runnable code) {
        String[] fields = traceParent.split("-", 4);
        TraceContext producer = tracer.traceContextBuilder()
                .traceId(fields[1])
                .spanId(fields[2])
                .sampled(Integer.parseInt(fields[3], 16) % 2 == 1)
                .build();
        try (var _ = tracer.currentTraceContext().newScope(producer)) {
            code.run();
        }
    }

    /** Runs code in a new span, which links to the spans of these observations. */
    void runInBatchSpan(String consumer, String queue, List<Observation> items, Runnable code) {
        Span.Builder builder = tracer.spanBuilder()
                .name("queue batch " + consumer)
                .tag("consumer", consumer)
                .tag("queue", queue);
        for (Observation item : items) {
            TracingContext tracing = item.getContextView().get(TracingContext.class);
            Span linked = tracing == null ? null : tracing.getSpan();
            if (linked != null) {
                builder = builder.addLink(new Link(linked.context()));
            }
        }
        Span span = builder.start();
        try (var _ = tracer.withSpan(span)) {
            code.run();
        } catch (RuntimeException failure) {
            span.error(failure);
            throw failure;
        } finally {
            span.end();
        }
    }
}

package io.pinfold.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.observation.DefaultMeterObservationHandler;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.tracing.ScopedSpan;
import io.micrometer.tracing.Tracer;
import io.micrometer.tracing.handler.DefaultTracingObservationHandler;
import io.micrometer.tracing.otel.bridge.OtelCurrentTraceContext;
import io.micrometer.tracing.otel.bridge.OtelTracer;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.queue.PutOptions;
import io.pinfold.queue.WorkQueue;
import io.pinfold.testing.junit.PinfoldTest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** An item carries the trace of its put to its handler. */
@PinfoldTest
@Timeout(180)
@Tag("slow")
class QueueTracesTest {
    private static final String ITEM = "queue item none";

    @Configuration(proxyBeanMethods = false)
    static class Shop {
        @Bean
        InMemorySpanExporter spans() {
            return InMemorySpanExporter.create();
        }

        @Bean
        Tracer tracer(InMemorySpanExporter spans) {
            SdkTracerProvider provider = SdkTracerProvider.builder()
                    .addSpanProcessor(SimpleSpanProcessor.create(spans))
                    .build();
            return new OtelTracer(provider.get("shop"), new OtelCurrentTraceContext(), event -> {});
        }

        @Bean
        MeterRegistry meters() {
            return new SimpleMeterRegistry();
        }

        @Bean
        @SuppressWarnings("deprecation") // the constructor is deprecated only in the Micrometer of Spring Boot 4
        ObservationRegistry observations(Tracer tracer, MeterRegistry meters) {
            ObservationRegistry registry = ObservationRegistry.create();
            registry.observationConfig()
                    .observationHandler(new DefaultTracingObservationHandler(tracer))
                    .observationHandler(new DefaultMeterObservationHandler(meters));
            return registry;
        }

        @Bean
        WorkQueue<String> orders(PinfoldClient client, @Value("${spring.application.name}") String name) {
            return WorkQueue.builder(client, "/" + name, Codec.TEXT)
                    .redeliveryPause(Duration.ofDays(1))
                    .build();
        }
    }

    @Test
    void spanOfAnItemIsAChildOfItsPutOrOfTheRequestBehindAnOutbox() {
        Applications.with(Shop.class).run(context -> {
            WorkQueue<String> orders = orders(context);
            assertThat(orders.currentTraceParent()).isEmpty();
            inSpan(context, "request", () -> orders.put("direct"));
            String row =
                    inSpan(context, "outbox", () -> orders.currentTraceParent().orElseThrow());
            inSpan(context, "relay", () -> orders.put("relayed", PutOptions.DEFAULT.withTraceParent(row)));
            inSpan(context, "relay", () -> orders.put("untraced", PutOptions.DEFAULT.withTraceParent(null)));
            inSpan(context, "debounce", () -> orders.replace("replaced", PutOptions.DEFAULT.withKey("42")));

            try (var _ = orders.consume(1, order -> {})) {
                await().until(() -> spans(context, ITEM).size() == 4);
            }

            assertThat(spans(context, ITEM))
                    .extracting(SpanData::getParentSpanId)
                    .containsExactly(
                            idOf(context, "request"),
                            idOf(context, "outbox"),
                            "0".repeat(16),
                            idOf(context, "debounce"));
        });
    }

    @Test
    void spanOfABatchLinksToThoseOfItsItemsAndTheTimerCountsItems() {
        Applications.with(Shop.class).run(context -> {
            WorkQueue<String> orders = orders(context);
            inSpan(context, "first", () -> orders.put("41"));
            inSpan(context, "second", () -> orders.put("42"));
            orders.put("untraced");
            AtomicReference<String> inHandler = new AtomicReference<>();

            try (var _ = orders.consumeBatches(1, 10, batch -> {
                inHandler.set(orders.currentTraceParent().orElseThrow());
                throw new IllegalStateException("The index is down");
            })) {
                MeterRegistry meters = context.getBean(MeterRegistry.class);
                await().until(() -> spans(context, ITEM).size() == 3
                        && meters.timer("pinfold.queue.item", "consumer", "none", "error", "IllegalStateException")
                                        .count()
                                == 3);
            }

            SpanData batch = spans(context, "queue batch none").getFirst();
            List<SpanData> items = spans(context, ITEM);
            assertThat(items)
                    .extracting(SpanData::getParentSpanId)
                    .containsExactly(idOf(context, "first"), idOf(context, "second"), batch.getSpanId());
            assertThat(batch.getLinks())
                    .extracting(link -> link.getSpanContext().getSpanId())
                    .containsExactly(items.get(0).getSpanId(), items.get(1).getSpanId());
            assertThat(inHandler.get()).contains(batch.getSpanId());
            assertThat(batch.getStatus().getStatusCode()).isEqualTo(StatusCode.ERROR);
        });
    }

    private static <T> T inSpan(ApplicationContext context, String name, Callable<T> code) throws Exception {
        ScopedSpan span = context.getBean(Tracer.class).startScopedSpan(name);
        try {
            return code.call();
        } finally {
            span.end();
        }
    }

    private static String idOf(ApplicationContext context, String name) {
        return spans(context, name).getFirst().getSpanId();
    }

    private static List<SpanData> spans(ApplicationContext context, String name) {
        return context.getBean(InMemorySpanExporter.class).getFinishedSpanItems().stream()
                .filter(span -> span.getName().equals(name))
                .toList();
    }

    @SuppressWarnings("unchecked") // the only such bean
    private static WorkQueue<String> orders(ApplicationContext context) {
        return context.getBean(WorkQueue.class);
    }
}

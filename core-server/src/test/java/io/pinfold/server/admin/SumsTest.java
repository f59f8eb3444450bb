package io.pinfold.server.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.server.engine.EngineView;
import io.pinfold.server.engine.stats.Histogram;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;

/** Prometheus takes any decrease of a sum for a restart, so values of 0 must not change a sum through rounding. */
class SumsTest implements AdminHttpServer.Member {
    @Override
    public <T> CompletableFuture<T> ask(BiFunction<EngineView, Long, T> question) {
        return CompletableFuture.completedFuture(question.apply(null, 0L));
    }

    @Test
    void sumsAreExactWhateverTheCountIs() {
        Histogram times = new Histogram(10_000);
        times.recordValue(1_500);
        for (int count = 1; count < 200; count++) {
            Answer answer = new Answer(this);
            PrometheusText prometheus = new PrometheusText(null, answer);
            prometheus.summary("readlatency", times, times, false);
            prometheus.phase("read", times);
            Map<String, Object> flat = new HashMap<>();
            new FlatMetrics(null, answer, flat::put).summary("readlatency", times, times, false);

            assertEquals(
                    List.of("readlatency_sum 1.5", "pinfold_phase_seconds_sum{phase=\"read\"} 0.0015"),
                    new String(answer.next().join(), UTF_8)
                            .lines()
                            .filter(line -> line.contains("_sum"))
                            .toList());
            assertEquals(2L, flat.get("sum_readlatency"));
            times.recordValue(0);
        }
    }
}

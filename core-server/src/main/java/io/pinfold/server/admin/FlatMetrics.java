package io.pinfold.server.admin;

import io.pinfold.server.engine.stats.Histogram;
import java.util.function.BiConsumer;

/** The metrics as the word {@code mntr} and the command {@code monitor} have them: one name for each value. */
final class FlatMetrics extends Metrics {
    private final BiConsumer<String, Object> values;

    /** @param values writes a value under its name, which has no prefix */
    FlatMetrics(AdminRequest request, Answer answer, BiConsumer<String, Object> values) {
        super(request, answer);
        this.values = values;
    }

    @Override
    void collect() {
        values.accept("version", request.info().version());
        values.accept("server_state", request.mode());
        if (request.info().ensemble()) {
            String activity =
                    request.view().membership().isVoter(request.info().memberId()) ? "following" : "observing";
            values.accept("peer_state", (request.isLeader() ? "leading" : activity) + " - broadcast");
        }
        super.collect();
    }

    @Override
    void gauge(String name, Number value) {
        values.accept(name, value);
    }

    @Override
    void counter(String name, Number value) {
        values.accept(name, value);
    }

    @Override
    void summary(String name, Histogram times, Histogram recent, boolean withPercentiles) {
        values.accept("avg_" + name, decimal(times.getMean() / MICROS_PER_MILLI));
        values.accept("min_" + name, millis(times.getMinValue()));
        values.accept("max_" + name, millis(times.getMaxValue()));
        values.accept("cnt_" + name, times.getTotalCount());
        values.accept("sum_" + name, millis(times.getSum()));
        if (withPercentiles) {
            values.accept("p50_" + name, millis(recent.getValueAtPercentile(50)));
            values.accept("p95_" + name, millis(recent.getValueAtPercentile(95)));
            values.accept("p99_" + name, millis(recent.getValueAtPercentile(99)));
            values.accept("p999_" + name, millis(recent.getValueAtPercentile(99.9)));
        }
    }

    private static long millis(long micros) {
        return Math.round(micros / MICROS_PER_MILLI);
    }

    @Override
    void ofNamespace(String name, String namespace, long value) {
        values.accept(namespace + "_" + name, value);
    }
}

package io.pinfold.server.admin;

import io.pinfold.server.tree.QuotaUse;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.HdrHistogram.Histogram;

/** The metrics as the word {@code mntr} and the command {@code monitor} have them: one name for each value. */
final class FlatMetrics extends Metrics {
    private final Map<String, Object> values = new LinkedHashMap<>();

    private FlatMetrics() {}

    /** {@return the values by their names, without a prefix} */
    static Map<String, Object> of(AdminRequest request) {
        FlatMetrics flat = new FlatMetrics();
        flat.values.put("version", request.info().version());
        flat.values.put("server_state", request.mode());
        if (request.info().ensemble()) {
            String activity =
                    request.view().membership().isVoter(request.info().memberId()) ? "following" : "observing";
            flat.values.put("peer_state", (request.isLeader() ? "leading" : activity) + " - broadcast");
        }
        flat.collect(request);
        return flat.values;
    }

    @Override
    void gauge(String name, Number value) {
        values.put(name, value);
    }

    @Override
    void counter(String name, Number value) {
        values.put(name, value);
    }

    @Override
    void summary(String name, Histogram times, boolean withPercentiles) {
        double mean = times.getMean() / MICROS_PER_MILLI;
        values.put("avg_" + name, decimal(mean));
        values.put("min_" + name, millis(times.getMinValue()));
        values.put("max_" + name, millis(times.getMaxValue()));
        values.put("cnt_" + name, times.getTotalCount());
        values.put("sum_" + name, Math.round(mean * times.getTotalCount()));
        if (withPercentiles) {
            values.put("p50_" + name, millis(times.getValueAtPercentile(50)));
            values.put("p95_" + name, millis(times.getValueAtPercentile(95)));
            values.put("p99_" + name, millis(times.getValueAtPercentile(99)));
            values.put("p999_" + name, millis(times.getValueAtPercentile(99.9)));
        }
    }

    private static long millis(long micros) {
        return Math.round(micros / MICROS_PER_MILLI);
    }

    @Override
    void perNamespace(String name, Map<String, QuotaUse> quotas, ToLongFunction<QuotaUse> value) {
        quotas.forEach((namespace, use) -> values.put(namespace + "_" + name, value.applyAsLong(use)));
    }
}

package io.pinfold.server.admin;

import io.pinfold.server.engine.Latencies;
import io.pinfold.server.engine.MemberStatus;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;

/**
 * What a member measures in the text format 0.0.4 of Prometheus: everything under Apache ZooKeeper's names, as its own
 * exporter has them, and under names of Pinfold's what ZooKeeper does not know. Stateless.
 */
final class PrometheusText {
    /** Upper bounds of the buckets, in microseconds. */
    private static final long[] BUCKETS = {
        50, 100, 250, 500, 1_000, 2_500, 5_000, 10_000, 25_000, 50_000, 100_000, 250_000, 500_000, 1_000_000, 5_000_000
    };

    private static final double MICROS_PER_SECOND = 1_000_000;
    /** Those of ZooKeeper's exporter, 0.5, 0.9 and 0.99, and those of its words. */
    private static final List<String> QUANTILES = List.of("0.5", "0.9", "0.95", "0.99", "0.999");

    private PrometheusText() {}

    static String of(AdminRequest request) {
        StringBuilder text = new StringBuilder(32 * 1024);
        for (Metric metric : Metrics.all(request.info(), request.view(), request.nowNanos())) {
            switch (metric.kind()) {
                case GAUGE -> value(text, metric.name(), "gauge", metric.value());
                case COUNTER -> value(text, metric.name(), "counter", metric.value());
                default -> summary(text, metric);
            }
        }
        QuotaMetrics.write(text, request.view());
        MemberStatus status = request.view().status();
        value(text, "pinfold_serving", "gauge", status.serving() ? "1" : "0");
        value(text, "pinfold_ready", "gauge", request.view().readiness().isReady() ? "1" : "0");
        value(text, "pinfold_voting", "gauge", status.voting() ? "1" : "0");
        value(text, "pinfold_epoch", "gauge", Long.toString(status.epoch()));
        value(text, "pinfold_applied_zxid", "gauge", Long.toString(status.appliedZxid()));
        // Prometheus rounds the whole zxid.
        value(text, "pinfold_applied_epoch", "gauge", Long.toString(status.appliedZxid() >>> 32));
        value(text, "pinfold_applied_counter", "gauge", Long.toString(status.appliedZxid() & 0xffff_ffffL));
        value(
                text,
                "pinfold_data_bytes",
                "gauge",
                Long.toString(request.directory().bytes()));
        if (request.info().dataDir() != null) {
            long free = request.directory().freeBytes();
            value(text, "pinfold_disk_free_bytes", "gauge", free < 0 ? "NaN" : Long.toString(free));
        }
        certificates(text, request.info().certificates().get());
        phases(text, request.view().latencies());
        JvmMetrics.write(text);
        text.append(request.info().monitor().get().metrics());
        return text.toString();
    }

    private static void certificates(StringBuilder text, Map<String, Instant> ends) {
        String name = "pinfold_certificate_end_timestamp_seconds";
        type(text, name, "gauge");
        ends.forEach((use, end) -> text.append(name)
                .append("{use=\"")
                .append(use)
                .append("\"} ")
                .append(end.getEpochSecond())
                .append('\n'));
    }

    static void value(StringBuilder text, String name, String type, String value) {
        type(text, name, type);
        text.append(name).append(' ').append(value).append('\n');
    }

    static void type(StringBuilder text, String name, String type) {
        text.append("# TYPE ").append(name).append(' ').append(type).append('\n');
    }

    private static void summary(StringBuilder text, Metric metric) {
        Histogram times = metric.times();
        long count = times == null ? 0 : times.getTotalCount();
        type(text, metric.name(), "summary");
        boolean all = metric.kind() == Metric.Kind.PERCENTILES;
        for (String quantile : all ? QUANTILES : QUANTILES.subList(0, 1)) {
            double at = times == null || count == 0
                    ? 0
                    : times.getValueAtPercentile(Double.parseDouble(quantile) * 100) / Metrics.MICROS_PER_MILLI;
            text.append(metric.name())
                    .append("{quantile=\"")
                    .append(quantile)
                    .append("\"} ")
                    .append(at)
                    .append('\n');
        }
        double sum = times == null || count == 0 ? 0 : times.getMean() * count / Metrics.MICROS_PER_MILLI;
        text.append(metric.name()).append("_count ").append(count).append('\n');
        text.append(metric.name()).append("_sum ").append(sum).append('\n');
    }

    private static void phases(StringBuilder text, Latencies latencies) {
        String name = "pinfold_phase_seconds";
        text.append("# HELP ").append(name).append(" how long the phases of requests take\n");
        type(text, name, "histogram");
        Map<String, Histogram> phases = Map.of(
                "apply", latencies.applies(),
                "force", latencies.forces(),
                "queue", latencies.queues(),
                "quorum", latencies.quorums(),
                "read", latencies.reads(),
                "turn", latencies.turns(),
                "update", latencies.updates());
        phases.keySet().stream().sorted().forEach(phase -> histogram(text, name, phase, phases.get(phase)));
    }

    private static void histogram(StringBuilder text, String name, String phase, Histogram times) {
        String labels = "{phase=\"" + phase + "\"";
        for (long bound : BUCKETS) {
            long below = times.getCountBetweenValues(0, bound);
            text.append(name).append("_bucket").append(labels).append(",le=\"");
            text.append(bound / MICROS_PER_SECOND).append("\"} ").append(below).append('\n');
        }
        long count = times.getTotalCount();
        text.append(name).append("_bucket").append(labels).append(",le=\"+Inf\"} ");
        text.append(count).append('\n');
        double sum = count == 0 ? 0 : times.getMean() * count / MICROS_PER_SECOND;
        text.append(name).append("_sum").append(labels).append("} ").append(sum).append('\n');
        text.append(name)
                .append("_count")
                .append(labels)
                .append("} ")
                .append(count)
                .append('\n');
    }
}

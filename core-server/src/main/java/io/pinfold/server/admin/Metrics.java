package io.pinfold.server.admin;

import com.sun.management.UnixOperatingSystemMXBean;
import io.pinfold.server.engine.EngineView;
import io.pinfold.server.engine.stats.Histogram;
import io.pinfold.server.engine.stats.Latencies;
import io.pinfold.server.engine.stats.SizeStats;
import io.pinfold.server.engine.stats.TrafficStats;
import io.pinfold.server.tree.DataTree;
import io.pinfold.server.tree.QuotaUse;
import io.pinfold.server.tree.Znode;
import java.lang.management.ManagementFactory;
import java.math.BigDecimal;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * What a member measures, under the names that dashboards for Apache ZooKeeper know. Each metric is listed here once, and a subclass is
 * one format. Confined to the node loop.
 */
abstract sealed class Metrics permits FlatMetrics, PrometheusText {
    static final double MICROS_PER_MILLI = 1000;

    final AdminRequest request;
    final Answer answer;

    Metrics(AdminRequest request, Answer answer) {
        this.request = request;
        this.answer = answer;
    }

    /** Shows a value of this moment. */
    abstract void gauge(String name, Number value);

    /** Shows how often something happened since the start. */
    abstract void counter(String name, Number value);

    /** Shows times, which were recorded in microseconds, in milliseconds. Only the quantiles come from the recent ones. */
    abstract void summary(String name, Histogram times, Histogram recent, boolean withPercentiles);

    private void summary(String name, Latencies latencies, Latencies.Timer timer, boolean withPercentiles) {
        summary(name, latencies.times(timer), latencies.recentTimes(timer), withPercentiles);
    }

    /** Shows a value of one child of the root, which ZooKeeper calls a namespace. */
    abstract void ofNamespace(String name, String namespace, long value);

    /** Shows all metrics. */
    void collect() {
        answer.later(this::requests);
        answer.later(() -> events(request.view(), request.view().latencies()));
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix) {
            // The JDK counts them one by one.
            answer.await(unix::getOpenFileDescriptorCount, count -> gauge("open_file_descriptor_count", count));
            gauge("max_file_descriptor_count", unix.getMaxFileDescriptorCount());
        }
        if (request.info().ensemble()) {
            ensemble();
        }
        quotas("quota_bytes_limit_per_namespace", QuotaUse::bytesLimit);
        quotas("quota_bytes_usage_per_namespace", QuotaUse::bytes);
        quotas("quota_count_limit_per_namespace", QuotaUse::countLimit);
        quotas("quota_count_usage_per_namespace", QuotaUse::count);
    }

    private void requests() {
        EngineView view = request.view();
        TrafficStats traffic = view.traffic();
        gauge("avg_latency", decimal(traffic.averageMillis()));
        gauge("min_latency", traffic.minMillis());
        gauge("max_latency", traffic.maxMillis());
        gauge("packets_received", traffic.received());
        gauge("packets_sent", traffic.sent());
        gauge("num_alive_connections", view.connections().size());
        gauge("outstanding_requests", view.outstanding());
        gauge("outstanding_tls_handshake", request.info().waitingHandshakes().getAsInt());
        gauge("uptime", request.uptimeMillis());
        gauge("znode_count", view.znodes());
        gauge("watch_count", view.watches());
        gauge("ephemerals_count", view.sessions().ephemeralCount());
        gauge("approximate_data_size", view.approximateDataSize());
        gauge("global_sessions", view.sessions().size());
        gauge("auth_failed_count", view.refusedCredentials());
        counter("bytes_received_count", traffic.receivedBytes());
        counter("response_bytes", traffic.sentBytes());
        sizes("client_response_size", traffic.sizes());
        counter("connection_request_count", view.connectionsEver());
        counter(
                "connection_drop_count",
                view.connectionsEver() - view.connections().size());
    }

    private void events(EngineView view, Latencies latencies) {
        counter("commit_count", latencies.committed());
        counter("proposal_count", latencies.proposed());
        summary("readlatency", latencies, Latencies.Timer.READ, true);
        summary("updatelatency", latencies, Latencies.Timer.UPDATE, true);
        summary("quorum_ack_latency", latencies, Latencies.Timer.QUORUM, true);
        summary("fsynctime", latencies, Latencies.Timer.FORCE, false);
        summary("sync_process_time", latencies, Latencies.Timer.FORCE, false);
        summary("sync_processor_queue_time_ms", latencies, Latencies.Timer.QUEUE, true);
        summary("write_final_proc_time_ms", latencies, Latencies.Timer.APPLY, true);
        summary("election_time", latencies, Latencies.Timer.ELECTION, false);
        counter("looking_count", latencies.count(Latencies.Event.LEADER_SEARCH));
        summary("snapshottime", latencies, Latencies.Timer.SNAPSHOT, false);
        counter("snap_count", view.followed(true));
        counter("diff_count", view.followed(false));
        counter("connection_revalidate_count", latencies.count(Latencies.Event.SESSION_CONTINUED));
        counter("revalidate_count", latencies.count(Latencies.Event.SESSION_CONTINUED_ELSEWHERE));
        gauge("local_sessions", 0); // every session belongs to the whole ensemble
        counter("stale_sessions_expired", latencies.count(Latencies.Event.SESSION_EXPIRED));
        counter("connection_rejected", latencies.count(Latencies.Event.CONNECTION_REJECTED));
    }

    private void ensemble() {
        EngineView view = request.view();
        gauge("quorum_size", view.membership().voters().size());
        if (request.isLeader()) {
            gauge("learners", view.linkedPeers());
            gauge("synced_followers", view.synced(true));
            gauge("synced_non_voting_followers", view.syncedWithoutVote());
            gauge("synced_observers", view.synced(false));
            gauge("pending_syncs", view.pendingSyncs());
            gauge("leader_uptime", view.latencies().leadingNanos(request.nowNanos()) / 1_000_000);
            sizes("proposal_size", view.latencies().proposals());
        }
    }

    /** Shows the sum of the quotas of each namespace that everybody may read. */
    private void quotas(String name, ToLongFunction<QuotaUse> value) {
        EngineView view = request.view();
        answer.<Znode>each(Objects.requireNonNull(view.znode(DataTree.SYSTEM_QUOTA))::childAfter, namespace -> {
            String top = "/" + namespace.name();
            if (view.znode(top) != null && PublicPaths.contains(view, top)) {
                AtomicReference<@Nullable QuotaUse> sum = new AtomicReference<>();
                addQuotas(namespace, sum);
                answer.then(() -> Optional.ofNullable(sum.get())
                        .ifPresent(use -> ofNamespace(name, namespace.name(), value.applyAsLong(use))));
            }
        });
    }

    private void addQuotas(Znode node, AtomicReference<@Nullable QuotaUse> sum) {
        QuotaUse use = request.view().quota(node.path().substring(DataTree.SYSTEM_QUOTA.length()));
        if (use != null) {
            sum.updateAndGet(before -> before == null ? use : before.plus(use));
        }
        answer.<Znode>each(node::childAfter, child -> addQuotas(child, sum));
    }

    private void sizes(String name, SizeStats sizes) {
        gauge("last_" + name, sizes.last());
        gauge("min_" + name, sizes.least());
        gauge("max_" + name, sizes.most());
    }

    /** {@return a number with ZooKeeper's digits} */
    static BigDecimal decimal(double value) {
        return new BigDecimal(value == 0 ? "0.0" : String.format(Locale.ROOT, "%.4f", value));
    }
}

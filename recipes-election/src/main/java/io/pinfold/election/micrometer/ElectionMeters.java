package io.pinfold.election.micrometer;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.pinfold.election.ElectionState;
import io.pinfold.election.Leader;
import io.pinfold.election.LeaderElection;
import io.pinfold.election.LeaderObserver;
import io.pinfold.election.TermEnd;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Provides the statistics of a candidate or an observer as meters for a Micrometer registry. The waiting times and
 * durations of leaderships are also among the leases of {@link io.pinfold.client.micrometer.ClientMeters}.
 *
 * <table>
 * <caption>Meters, all with the tag {@code election}</caption>
 * <tr><th>meter</th><th>kind</th><th>meaning</th></tr>
 * <tr><td>{@code pinfold.election.terms}</td><td>counter</td><td>candidate: number of terms that it started to lead</td></tr>
 * <tr><td>{@code pinfold.election.term.ends}</td><td>counter</td><td>candidate: number of ended terms by {@code reason}</td></tr>
 * <tr><td>{@code pinfold.election.led}</td><td>time</td><td>candidate: total duration of its ended terms</td></tr>
 * <tr><td>{@code pinfold.election.leading}</td><td>gauge</td><td>running candidate: whether it leads</td></tr>
 * <tr><td>{@code pinfold.election.term}</td><td>gauge</td><td>observer: the current term, 0 without a leader</td></tr>
 * <tr><td>{@code pinfold.election.without.leader}</td><td>time</td><td>observer: total time without a leader</td></tr>
 * </table>
 *
 * <p>Immutable and thread-safe.
 */
public final class ElectionMeters {
    private static final String TAG = "election";

    private ElectionMeters() {}

    /**
     * {@return the meters of a candidate for a registry} The registry keeps the candidate in memory until it or its
     * client is closed.
     *
     * @param election the candidate
     * @param name the name of the election in the tags
     */
    @SuppressWarnings("exports") // users of this class have Micrometer
    public static MeterBinder of(LeaderElection election, String name) {
        return registry -> removeAtEnd(registry, election.closed(), bind(registry, election, name));
    }

    private static void removeAtEnd(MeterRegistry registry, CompletableFuture<Void> end, List<Meter> meters) {
        end.thenRun(() -> meters.forEach(registry::remove));
    }

    private static List<Meter> bind(MeterRegistry registry, LeaderElection election, String name) {
        List<Meter> meters = new ArrayList<>();
        meters.add(FunctionCounter.builder(
                        "pinfold.election.terms", election, each -> each.stats().terms())
                .tag(TAG, name)
                .register(registry));
        for (TermEnd.Reason reason : TermEnd.Reason.values()) {
            meters.add(FunctionCounter.builder(
                            "pinfold.election.term.ends",
                            election,
                            each -> each.stats().ends().getOrDefault(reason, 0L))
                    .tags(TAG, name, "reason", reason.name())
                    .register(registry));
        }
        meters.add(TimeGauge.builder(
                        "pinfold.election.led", () -> election.stats().led().toMillis(), TimeUnit.MILLISECONDS)
                .tag(TAG, name)
                .register(registry));
        meters.add(Gauge.builder("pinfold.election.leading", () -> election.state() == ElectionState.LEADING ? 1 : 0)
                .tag(TAG, name)
                .register(registry));
        return meters;
    }

    /**
     * {@return the meters of an observer for a registry} The registry keeps the observer in memory until it or its
     * client is closed.
     *
     * @param observer the observer
     * @param name the name of the election in the tags
     */
    @SuppressWarnings("exports") // users of this class have Micrometer
    public static MeterBinder of(LeaderObserver observer, String name) {
        return registry -> {
            Gauge term = Gauge.builder(
                            "pinfold.election.term",
                            () -> observer.leader().map(Leader::term).orElse(0L))
                    .tag(TAG, name)
                    .register(registry);
            TimeGauge withoutLeader = TimeGauge.builder(
                            "pinfold.election.without.leader",
                            () -> observer.leaderlessTime().toMillis(),
                            TimeUnit.MILLISECONDS)
                    .tag(TAG, name)
                    .register(registry);
            removeAtEnd(registry, observer.closed(), List.of(term, withoutLeader));
        };
    }
}

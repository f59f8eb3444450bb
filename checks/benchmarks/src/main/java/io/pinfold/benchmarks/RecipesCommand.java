package io.pinfold.benchmarks;

import io.pinfold.shell.DurationConverter;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures recipes. Confined to one thread. */
@Command(
        name = "recipes",
        description = "Measures locks, elections, queues and more: Pinfold, Curator on ZooKeeper, and others in turn.",
        mixinStandardHelpOptions = true)
final class RecipesCommand implements Callable<Integer> {
    @Mixin
    private RunOptions run;

    @Option(
            names = "--only",
            paramLabel = "TEXT",
            description = "Measure only what has this in its name; may be repeated.")
    private List<String> only = new ArrayList<>();

    @Option(
            names = "--limit",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            defaultValue = "60s",
            description =
                    "When to give up a library that does not finish a round, not counting its setup; default 60s.")
    private Duration limit = Duration.ZERO;

    @Option(
            names = "--members",
            paramLabel = "N",
            defaultValue = "1",
            description = "Servers of an ensemble; default 1. With more, only Pinfold and ZooKeeper are compared.")
    private int members;

    @Option(names = "--tls", description = "Use mutual TLS, and measure only the locks of Pinfold and Curator.")
    private boolean useTls;

    int members() {
        return members;
    }

    int rounds() {
        return run.rounds;
    }

    boolean includes(String row) {
        return only.isEmpty() || only.stream().anyMatch(row::contains);
    }

    Duration limit() {
        return limit;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        String columns = "recipe,library,median_us,p99_us,client_cpu_us,server_cpu_us,client_heap_bytes";
        try (Results results = new Results(run.results, useTls ? "recipes-tls" : "recipes", columns);
                Comparison comparison = new Comparison(this, results, useTls ? MutualTls.create() : null)) {
            LockTrials.measure(comparison);
            if (useTls) {
                return 0;
            }
            FirstLockTrial.measure(comparison);
            SemaphoreTrial.measure(comparison);
            RateLimiterTrial.measure(comparison);
            ElectionTrials.measure(comparison);
            QueueTrials.measure(comparison);
            PendingCallsTrial.measure(comparison);
            IdlePutTrial.measure(comparison);
            BacklogTrials.measure(comparison);
            KeyedQueueTrial.measure(comparison);
            ConfigTrials.measure(comparison);
            CounterTrial.measure(comparison);
            GroupTrials.measure(comparison);
        }
        return 0;
    }
}

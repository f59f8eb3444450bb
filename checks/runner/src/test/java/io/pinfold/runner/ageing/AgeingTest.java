package io.pinfold.runner.ageing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.pinfold.client.PinfoldClient;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Repeats each of the {@link Uses} N and 10 N times while its recipes stay open, and names the fields of the clients and
 * the server that hold more objects afterwards. Znodes and watches appear as fields of the server. {@code LifeTest}
 * counts only what remains after closing.
 */
@Tag("slow")
@Isolated("The census follows static fields")
class AgeingTest {
    private static final int N = 20;
    /** Longer than the timeouts of requests, and than the server keeps empty containers and fired watches. */
    private static final Duration SETTLING = Duration.ofMinutes(3);
    /** The simulation records every request, and the log has limits of its own. */
    private static final Pattern HISTORY = Pattern.compile(
            "io\\.pinfold\\.(testing\\.sim\\.(oracle\\..*|MemberReporter|SimDisk|SimFile|ProgramThread|LoopThread)"
                    + "|server\\.(consensus\\.ReplicatedLog|storage\\..*))");
    /** Fields that grow during this test, but not in the long run. */
    private static final Set<String> BOUNDED = Set.of(
            "KnownDirectories.existingLevels", // a cache with a fixed capacity
            "LivePlaces.known", // the same
            "Latencies.beforeCurrent", // one histogram for each timer, after the first window
            "Latencies.beforePrevious", // the same
            "WeakValues.values", // drops its cleared references whenever it has doubled
            "SimCluster.events", // keeps cancelled timers, without their tasks, until they are due
            "SimCluster$Event.task");

    @TestFactory
    Stream<DynamicTest> nothingGrowsWithTheNumberOfUses() {
        return Uses.all().entrySet().stream()
                .map(use -> dynamicTest(
                        use.getKey(),
                        () -> assertThat(growthOf(use.getValue()))
                                .as("%s: additional objects by field", use.getKey())
                                .isEmpty()));
    }

    @Test
    void plantedLeakIsNamed() throws Exception {
        assertThat(growthOf((client, other) -> i -> client.exists("/never/" + i, event -> {})))
                .containsKey("WatchersByPath.targets");
    }

    @Test
    void znodeOfASemaphoreForEachEntityRemains() throws Exception {
        assertThat(growthOf((client, other) -> i -> Uses.semaphore(client, "/entities/" + i)
                                .acquire()
                                .close())
                        .keySet())
                .anyMatch(field -> field.startsWith("Znode"));
    }

    private static Map<String, Integer> growthOf(Uses.Use use) throws Exception {
        HeapCensus census = new HeapCensus(HISTORY);
        List<Map<String, Integer>> counts = new ArrayList<>();
        SimulatedEnsemble.run(1, Long.getLong("pinfold.seed", 1), ensemble -> {
            PinfoldClient client = ensemble.client("client", builder -> builder.sessionTimeout(Duration.ofSeconds(30)));
            PinfoldClient other = ensemble.client("other", builder -> builder.sessionTimeout(Duration.ofSeconds(30)));
            Uses.Cycle cycle = use.open(client, other);
            for (int i = 1; i <= 10 * N; i++) {
                cycle.run(i);
                if (i == N || i == 10 * N) {
                    ensemble.advance(SETTLING);
                    if (cycle instanceof Uses.CollectedCycle) {
                        System.gc();
                        cycle.run(0);
                        ensemble.advance(SETTLING);
                    }
                    counts.add(census.count(client, other, cycle, ensemble));
                }
            }
        });
        Map<String, Integer> growth = new TreeMap<>(counts.get(1));
        growth.replaceAll((field, count) -> count - counts.get(0).getOrDefault(field, 0));
        growth.entrySet().removeIf(field -> field.getValue() < N || BOUNDED.contains(field.getKey()));
        return growth;
    }
}

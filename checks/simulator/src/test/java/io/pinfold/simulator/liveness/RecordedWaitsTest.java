package io.pinfold.simulator.liveness;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.simulator.liveness.Conditions.Link;
import io.pinfold.testing.sim.Hardware;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Notices a product that has become slower, which the bounds for stalls cannot. It runs fixed seeds on fixed hardware, and compares
 * each wait with its recorded figures. Simulated time makes them exact. A gain has to be recorded too, so that it cannot be lost
 * again. {@code -Dsim.waits.rewrite=true} records the present figures, and the difference is for a reviewer to read.
 */
@Tag("long")
class RecordedWaitsTest {
    private static final Path RECORDED = Path.of("src/test/resources/io/pinfold/simulator/liveness/waits.txt");
    private static final String HEADING = "# mean, median and 90th percentile in ms; see RecordedWaitsTest";

    /** Less than half of the shortest fsync or round trip that a scenario simulates. */
    private static final long TOLERANCE_MILLIS = 90;

    private record Scenario(Incident incident, int fsyncMillis, int roundTripMillis, int minSessionMillis, int seeds) {
        Conditions conditions() {
            int fsyncMicros = Math.max(100, 1_000 * fsyncMillis);
            return new Conditions(
                    incident,
                    Complication.NONE,
                    List.of(fsyncMicros, fsyncMicros, fsyncMicros),
                    List.of(link(1, 2), link(1, 3), link(2, 3)),
                    false,
                    minSessionMillis);
        }

        private Link link(int one, int other) {
            return new Link(one, other, roundTripMillis, 100);
        }

        @Override
        public String toString() {
            return incident + ", fsync " + fsyncMillis + ", round trip " + roundTripMillis;
        }
    }

    /** Failover also runs with the hardware and the settings of the benchmarks, where fsyncs and round trips can be told apart. */
    private static Stream<Scenario> scenarios() {
        return Stream.concat(
                Stream.of(Incident.values())
                        .map(incident -> new Scenario(incident, 200, 200, Hardware.DEFAULT_MIN_SESSION_MILLIS, 10)),
                Stream.of(
                        new Scenario(Incident.LEADER_KILLED, 500, 0, 1_000, 20),
                        new Scenario(Incident.LEADER_KILLED, 0, 300, 1_000, 20)));
    }

    @Test
    void everyWaitTakesAsLongAsRecorded() throws IOException {
        Map<String, List<Long>> now = new TreeMap<>();
        scenarios().forEach(scenario -> now.putAll(measure(scenario)));
        if (Boolean.getBoolean("sim.waits.rewrite")) {
            write(now);
        }
        Map<String, List<Long>> recorded = read();

        TreeSet<String> waits = new TreeSet<>(now.keySet());
        waits.addAll(recorded.keySet());
        List<String> changes = waits.stream()
                .filter(wait -> !isClose(recorded.getOrDefault(wait, List.of()), now.getOrDefault(wait, List.of())))
                .map(wait -> wait + ": recorded " + recorded.get(wait) + ", now " + now.get(wait))
                .toList();

        assertEquals("", String.join("\n", changes));
    }

    private static Map<String, List<Long>> measure(Scenario scenario) {
        Map<String, List<Long>> samples = new TreeMap<>();
        for (long seed = 1; seed <= scenario.seeds(); seed++) {
            LivenessRun run = new LivenessRun(seed, scenario.conditions(), null);
            run.run();
            run.waitNanos()
                    .forEach((goal, nanos) -> samples.computeIfAbsent(scenario + ": " + goal, wait -> new ArrayList<>())
                            .add(nanos / 1_000_000));
        }
        samples.replaceAll((wait, millis) -> statistics(millis));
        return samples;
    }

    /** The 90th percentile is the shortest wait of the slowest tenth. */
    private static List<Long> statistics(List<Long> millis) {
        List<Long> sorted = millis.stream().sorted().toList();
        long sum = sorted.stream().mapToLong(Long::longValue).sum();
        return List.of(sum / sorted.size(), sorted.get(sorted.size() / 2), sorted.get(sorted.size() * 9 / 10));
    }

    private static boolean isClose(List<Long> recorded, List<Long> now) {
        return recorded.size() == now.size()
                && IntStream.range(0, now.size())
                        .allMatch(i -> Math.abs(now.get(i) - recorded.get(i)) <= TOLERANCE_MILLIS);
    }

    private static void write(Map<String, List<Long>> waits) throws IOException {
        List<String> lines = new ArrayList<>(List.of(HEADING));
        waits.forEach((wait, millis) ->
                lines.add("%6d %6d %6d  %s".formatted(millis.get(0), millis.get(1), millis.get(2), wait)));
        Files.write(RECORDED, lines);
    }

    private static Map<String, List<Long>> read() throws IOException {
        Map<String, List<Long>> waits = new TreeMap<>();
        for (String line : Files.readAllLines(RECORDED)) {
            if (!line.startsWith("#")) {
                List<String> columns = List.of(line.strip().split(" +", 4));
                waits.put(
                        columns.get(3),
                        columns.subList(0, 3).stream().map(Long::valueOf).toList());
            }
        }
        return waits;
    }
}

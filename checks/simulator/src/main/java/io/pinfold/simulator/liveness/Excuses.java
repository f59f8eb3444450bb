package io.pinfold.simulator.liveness;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Counts the runs in which an oracle would have failed if the circumstances had not excused it. Thread-safe. */
final class Excuses {
    /** The oracles that accept excuses. */
    private static final List<String> ORACLES =
            List.of("CommitRate", "ConnectionKept", "LeaderKept", "LeaseKept", "LogSize", "Timeliness");

    private final Map<String, Integer> excusedRuns = new TreeMap<>();
    private int runs;

    Excuses() {
        ORACLES.forEach(oracle -> excusedRuns.put(oracle, 0));
    }

    synchronized void addRun(Set<String> excused) {
        runs++;
        excused.forEach(oracle -> excusedRuns.merge(oracle, 1, Integer::sum));
    }

    @Override
    public synchronized String toString() {
        return excusedRuns.entrySet().stream()
                .map(oracle -> oracle.getKey() + " in " + oracle.getValue())
                .collect(Collectors.joining(", ", "Excused: ", " of " + runs + " runs"));
    }
}

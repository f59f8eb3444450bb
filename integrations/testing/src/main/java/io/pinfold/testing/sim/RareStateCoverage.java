package io.pinfold.testing.sim;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Counts how often each rare state was reached. Confined to the simulation thread. */
public final class RareStateCoverage {
    private final EnumMap<RareState, Long> counts = new EnumMap<>(RareState.class);

    void hit(RareState state) {
        counts.merge(state, 1L, Long::sum);
    }

    /**
     * Adds the counts of another run.
     *
     * @param others the counts of the other run
     */
    public void add(RareStateCoverage others) {
        others.counts.forEach((state, count) -> counts.merge(state, count, Long::sum));
    }

    /** {@return the states that were not reached} */
    public List<RareState> missing() {
        List<RareState> missing = new ArrayList<>();
        for (RareState state : RareState.values()) {
            if (!counts.containsKey(state)) {
                missing.add(state);
            }
        }
        return missing;
    }

    /** {@return the ten rarest states, with their counts} */
    public String rarest() {
        StringBuilder text = new StringBuilder();
        counts.entrySet().stream()
                .sorted(Map.Entry.comparingByValue())
                .limit(10)
                .forEach(entry -> text.append(text.length() == 0 ? "" : ", ")
                        .append(entry.getKey())
                        .append('=')
                        .append(entry.getValue()));
        return text.toString();
    }
}

package io.pinfold.server.consensus;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Script commands that end in a violation. */
record Counterexample(Violation violation, List<String> commands) {
    /** {@return the violation to which these commands lead; null if there is none} Commands that are not permitted are left out. */
    static @Nullable Counterexample play(SmallCluster cluster, List<String> commands) {
        Trial trial = new Trial(cluster);
        try {
            commands.forEach(trial::attempt);
            return null;
        } catch (Violation violation) {
            return new Counterexample(violation, trial.path().commands());
        }
    }

    /** {@return a counterexample for the same property from which no command can be removed} */
    Counterexample shrink(Supplier<SmallCluster> clusters) {
        Counterexample best = this;
        int settings = commands.indexOf("transport") + 1;
        for (int size : List.of(32, 8, 2, 1, 3, 2, 1, 1)) {
            for (int end = best.commands.size();
                    end - size >= settings;
                    end = Math.min(end - 1, best.commands.size())) {
                List<String> fewer = new ArrayList<>(best.commands);
                fewer.subList(end - size, end).clear();
                Counterexample found = play(clusters.get(), fewer);
                if (found != null && found.violation.property == violation.property) {
                    best = found;
                }
            }
        }
        return best;
    }

    /** {@return a file for {@link ScriptTest}, which fails there until the bug is fixed} */
    String script() {
        return violation.getMessage().lines().map(line -> "# " + line + "\n").collect(Collectors.joining()) + "\n"
                + commands.stream().map(command -> "> " + command + "\n").collect(Collectors.joining());
    }

    AssertionError asFailure() {
        return new AssertionError("This script fails:\n" + script(), violation);
    }
}

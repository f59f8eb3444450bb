package io.pinfold.server.consensus;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Runs the {@link ModelChecker} to completion. */
class ModelCheckerTest {
    @Test
    void twoVotersSurviveARestartDuringAWrite() {
        check(Bounds.of("members voters 1 2; transport; led-by-first", "write restart", ""));
    }

    private static void check(Bounds bounds) {
        ReplicaVersion current = ReplicaVersion.current();
        Supplier<SmallCluster> clusters = () -> new SmallCluster(current, () -> current, false);
        ModelChecker.Result result = ModelChecker.check(clusters, bounds);
        if (result.counterexample() != null) {
            throw result.counterexample().shrink(clusters).asFailure();
        }
        assertTrue(result.states() > 100 && result.probes() > 0, result::toString);
    }
}

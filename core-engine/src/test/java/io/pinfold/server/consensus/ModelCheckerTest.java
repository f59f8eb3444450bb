package io.pinfold.server.consensus;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Runs the {@link ModelChecker} to completion. */
class ModelCheckerTest {
    @Test
    void twoVotersSurviveARestartDuringAWrite() {
        check(Bounds.of("2 voters", "members voters 1 2; transport; led-by-first", "write restart", ""));
    }

    @TestFactory
    @Tag("slow")
    Stream<DynamicTest> everyStateWithinTheBoundsIsSafeAndRecovers() {
        return Bounds.STANDARD.stream().map(bounds -> DynamicTest.dynamicTest(bounds.name(), () -> check(bounds)));
    }

    private static void check(Bounds bounds) {
        ReplicaVersion current = ReplicaVersion.current();
        Supplier<SmallCluster> clusters = () -> new SmallCluster(current, () -> current, false);
        ModelChecker.Result result = ModelChecker.check(clusters, bounds);
        if (result.counterexample() != null) {
            throw result.counterexample().shrink(clusters).asFailure();
        }
        System.out.println(bounds.name() + ": " + result.states() + " states, " + result.probes() + " liveness probes");
        assertTrue(result.states() > 100 && result.probes() > 0, result::toString);
    }
}

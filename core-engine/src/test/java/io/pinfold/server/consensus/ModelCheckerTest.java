package io.pinfold.server.consensus;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Runs the {@link ModelChecker} to completion. */
class ModelCheckerTest {
    @Test
    @Tag("slow")
    void twoVotersSurviveARestartDuringAWrite() {
        check(Bounds.of("2 voters", Bounds.TWO, "write restart", ""));
    }

    @Test
    @Tag("slow")
    void everyStateWithinTheBoundsIsSafeAndRecovers() {
        Bounds.STANDARD.forEach(ModelCheckerTest::check);
    }

    @Test
    @Tag("slow")
    void membersChangeOnlyAsTheirFilesAgree() {
        Bounds.FILES.forEach(ModelCheckerTest::check);
        Bounds.IGNORED_FILES.forEach(ModelCheckerTest::check);
    }

    @Test
    @Tag("extended")
    void membersFollowTheirFilesDespiteFaults() {
        Bounds.LARGE_FILES.forEach(ModelCheckerTest::check);
    }

    @Test
    @EnabledIfSystemProperty(named = "bounds", matches = "large")
    void everyStateWithinTheLargeBoundsIsSafeAndRecovers() {
        Bounds.LARGE.forEach(ModelCheckerTest::check);
    }

    private static void check(Bounds bounds) {
        Supplier<SmallCluster> clusters = SmallCluster.silent(ReplicaVersion.current());
        ModelChecker.Result result = ModelChecker.check(clusters, bounds);
        if (result.counterexample() != null) {
            throw result.counterexample().shrink(clusters).asFailure();
        }
        System.out.println(bounds.name() + ": " + result.states() + " states, " + result.probes() + " liveness probes");
        assertTrue(result.states() > 100 && result.probes() > 0, result::toString);
    }
}

package io.pinfold.simulator;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.simulator.liveness.LivenessRuns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the liveness mode. Any eleven successive seeds have each kind of incident once. */
@Tag("long")
@Tag("tunable")
class LivenessTest {
    @Test
    void majorityMakesProgressHoweverSlowItsDisksAndLinksAre() {
        long first = Long.getLong("sim.seed", 1);
        long seeds = Long.getLong("sim.seeds", 55);

        SeedRunner.Outcome outcome = SeedRunner.run(
                new LivenessRuns(seed -> "./pinfold sim --liveness --seed " + seed),
                first,
                seed -> seed < first + seeds,
                1);

        assertEquals("", outcome.failure());
    }

    @ParameterizedTest(name = "{1}")
    @CsvSource({
        "490, a leader blamed its followers for its own pause",
        "642, a candidate waited a whole timeout for one that heard no answers",
        "887, a leader took a stall of all disks for one of its own",
        "1599, two candidates kept yielding to one that heard no answers"
    })
    void seedThatFoundADefectPasses(long seed, String defect) {
        assertDoesNotThrow(() -> new LivenessRuns(Long::toString).run(seed), defect);
    }
}

package io.pinfold.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.simulator.liveness.LivenessRuns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the liveness mode. Any 48 successive seeds have each incident with each complication. */
@Tag("long")
@Tag("safety")
@Tag("tunable")
class LivenessTest {
    @Test
    void majorityMakesProgressHoweverSlowItsDisksAndLinksAre() {
        long first = Long.getLong("sim.seed", 1);
        long seeds = Long.getLong("sim.seeds", 55);

        LivenessRuns runs = new LivenessRuns(seed -> "./pinfold sim --liveness --seed " + seed);

        SeedRunner.Outcome outcome = SeedRunner.run(runs, first, seed -> seed < first + seeds, 1);

        System.out.println(runs.excuses());
        assertEquals("", outcome.failure());
    }
}

package io.pinfold.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.testing.sim.PlantedBug;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Whole ensembles on simulated disks with clients of all kinds, by seed: every invariant is checked after every event.
 * At the end of all faults everything must work again, and all members must be equal.
 */
@Order(1)
@Tag("long")
@Tag("safety")
@Tag("tunable")
class EnsembleSimulationTest {
    private static final long MOST_SEEDS = 1L << 40;

    private static final SeededRuns SEEDS = new SeededRuns(
            PlantedBug.NONE, MixedClients::new, seed -> "./pinfold sim --without-recipes --seed " + seed);

    @Test
    void invariantsHoldUnderFaultsAndEveryRareStateIsReached() {
        long first = Long.getLong("sim.seed", 1);
        long seeds = Long.getLong("sim.seeds", 100);
        long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(Long.getLong("sim.minutes", 0));
        int processors = Runtime.getRuntime().availableProcessors();

        SeedRunner.Outcome outcome = SeedRunner.run(
                SEEDS,
                first,
                seed -> seed < first + seeds || seed < first + MOST_SEEDS && System.nanoTime() < end,
                processors);

        assertEquals("", outcome.failure());
        if (seeds >= 500) {
            assertEquals(List.of(), outcome.coverage().missing(), "rare states that no run reached");
        }
    }
}

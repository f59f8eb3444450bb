package io.pinfold.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.simulator.recipes.RecipeFamily;
import io.pinfold.simulator.recipes.RecipePrograms;
import io.pinfold.testing.sim.PlantedBug;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Programs with our recipes on simulated ensembles with faults of members, disks and links; the programs are paused and
 * killed, too. The recipes must keep their guarantees, and no program may wait for ever.
 */
@Tag("slow")
class RecipesUnderFaultsTest {
    private static final int FIRST_SEED = 61;
    private static final int SEEDS = 20;
    private static final int SEEDS_OF_A_FAMILY = 12;
    /** About one seed in seven resizes the semaphore between the two steps of a grant. */
    private static final int SEEDS_OF_THE_SEMAPHORE = 36;

    private static final int SUCCESSES_OF_A_SEED = 5;

    /** See also {@code MistakesTest}, {@code RememberedPlansTest}. */
    @Test
    void recipesKeepTheirGuaranteesUnderFaults() {
        Queue<RecipePrograms> programs = new ConcurrentLinkedQueue<>();
        Workload.Maker maker = context -> {
            RecipePrograms made = RecipePrograms.in(context, RecipeFamily.all());
            programs.add(made);
            return made;
        };

        SeedRunner.Outcome outcome = SeedRunner.run(
                new SeededRuns(PlantedBug.NONE, maker, seed -> "./pinfold sim --seed " + seed), FIRST_SEED, SEEDS);

        assertEquals("", outcome.failure());
        for (RecipeFamily family : RecipeFamily.values()) {
            List<Long> successes = programs.stream()
                    .map(each -> each.successes().get(family))
                    .filter(Objects::nonNull)
                    .toList();
            long sum = successes.stream().mapToLong(Long::longValue).sum();
            assertTrue(
                    sum >= successes.size() * SUCCESSES_OF_A_SEED,
                    family + " had only " + sum + " in " + successes.size());
        }
    }

    /** Mixed runs reach the variants and the rare states of one family too seldom. */
    @ParameterizedTest
    @EnumSource
    void variantsOfAFamilyKeepTheirGuarantees(RecipeFamily family) {
        SeededRuns runs = new SeededRuns(
                PlantedBug.NONE,
                RecipePrograms.of(Set.of(family)),
                seed -> "./pinfold sim --recipes " + family.label() + " --seed " + seed);
        int seeds = family == RecipeFamily.SEMAPHORE ? SEEDS_OF_THE_SEMAPHORE : SEEDS_OF_A_FAMILY;

        assertEquals("", SeedRunner.run(runs, FIRST_SEED, seeds).failure());
    }
}

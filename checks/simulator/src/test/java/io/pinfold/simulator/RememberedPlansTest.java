package io.pinfold.simulator;

import io.pinfold.simulator.recipes.RecipeFamily;
import io.pinfold.simulator.recipes.RecipePrograms;
import io.pinfold.testing.sim.PlantedBug;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Plans that once found a bug; each file describes the bug, and names the recipes if the programs used any. */
@Tag("slow")
class RememberedPlansTest {
    private static final String FAMILIES = "# recipes ";

    static List<Path> plans() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("src/test/resources/plans"))) {
            return files.sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("plans")
    void invariantsHoldInPlansThatOnceFailed(Path plan) throws IOException {
        String text = Files.readString(plan);
        Set<RecipeFamily> families = text.lines()
                .filter(line -> line.startsWith(FAMILIES))
                .flatMap(line -> Arrays.stream(line.substring(FAMILIES.length()).split(",")))
                .map(label -> RecipeFamily.labelled(label).orElseThrow())
                .collect(Collectors.toCollection(() -> EnumSet.noneOf(RecipeFamily.class)));

        Simulation.run(
                FaultPlan.parse(text),
                PlantedBug.NONE,
                families.isEmpty() ? MixedClients::new : RecipePrograms.of(families));
    }
}

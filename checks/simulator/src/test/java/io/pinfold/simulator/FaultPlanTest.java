package io.pinfold.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.testing.sim.PlantedBug;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class FaultPlanTest {
    @Test
    void planSurvivesTheConversionToText() {
        for (long seed = 1; seed < 100; seed++) {
            FaultPlan plan = FaultPlanner.of(seed);

            assertEquals(plan, FaultPlan.parse(plan.text()));
        }
    }

    @Test
    void commentsAndEmptyLinesAreAllowed() {
        FaultPlan plan = FaultPlan.parse("# what went wrong\n\nseed 5\nat=1500 kill member=2 for=30\n");

        assertEquals(
                new Fault(1500, Fault.Kind.KILL, 2, 0, 30, 0), plan.faults().get(0));
    }

    @Test
    void invalidLineIsRefused() {
        assertThrows(IllegalArgumentException.class, () -> FaultPlan.parse("sedd 5"));
    }

    @Test
    @Tag("slow")
    void shrunkPlanViolatesTheSameInvariant() {
        PlantedBug bug = PlantedBug.ACKNOWLEDGED_BEFORE_FORCE;
        FaultPlan plan = FaultPlanner.of(2);
        Throwable failure = assertThrows(AssertionError.class, () -> Simulation.run(plan, bug, MixedClients::new));

        FaultPlan shrunk = Shrinker.shrink(plan, bug, MixedClients::new, failure, 60);

        assertTrue(shrunk.faults().size() <= plan.faults().size() / 4, shrunk.text());
        Throwable again = assertThrows(AssertionError.class, () -> Simulation.run(shrunk, bug, MixedClients::new));
        assertEquals(Shrinker.nameOf(failure), Shrinker.nameOf(again));
    }
}

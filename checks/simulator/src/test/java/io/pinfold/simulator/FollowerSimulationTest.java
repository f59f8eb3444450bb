package io.pinfold.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.pinfold.simulator.follow.ZooKeeperBug;
import io.pinfold.simulator.recipes.Mistake;
import io.pinfold.simulator.recipes.RecipePrograms;
import io.pinfold.testing.sim.PlantedBug;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Members that follow a simulated ZooKeeper ensemble, by seed, with faults of both and of the network between them. */
class FollowerSimulationTest {
    private static final int MOST_SEEDS = 40;

    private static SeedRunner.Outcome run(ZooKeeperBug bug, Workload.Maker clients, long seeds) {
        return SeedRunner.run(
                new FollowerRuns(PlantedBug.NONE, bug, clients, seed -> "./pinfold sim --follow --seed " + seed),
                1,
                seeds);
    }

    @Test
    @Tag("slow")
    void copyAndItsClientsAgreeWithTheEnsembleDespiteFaults() {
        assertEquals(
                "",
                run(ZooKeeperBug.NONE, FollowerRuns::clients, Long.getLong("sim.seeds", 4))
                        .failure());
    }

    @ParameterizedTest
    @EnumSource(
            value = ZooKeeperBug.class,
            names = {"ZOOKEEPER_CHANGE_LOST", "ZOOKEEPER_LOOKS_STOPPED"})
    @Tag("slow")
    void plantedBugIsDetected(ZooKeeperBug bug) {
        assertNotEquals("", run(bug, MixedClients::new, MOST_SEEDS).failure());
    }

    @ParameterizedTest
    @EnumSource(
            value = Mistake.class,
            names = {"TWO_LET_IN", "OWN_COUNT_AS_TOKEN"})
    @Tag("slow")
    void mistakeWithALockIsDetected(Mistake mistake) {
        assertNotEquals(
                "",
                run(ZooKeeperBug.NONE, RecipePrograms.with(mistake), MOST_SEEDS).failure());
    }
}

package io.pinfold.groups;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.testing.kit.SimulatedEnsemble;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rolling deployments whose steps are shorter than the settling time. */
class PartitionDeploymentTest {
    private static final int WORKERS = 6;

    @ParameterizedTest
    @Tag("slow")
    @CsvSource({"worker-, false", "worker-, true", "new-, false", "new-, true"})
    void shardsWaitForAtMostTwoSettlingTimes(String prefix, boolean isBalanced) throws Exception {
        SimulatedEnsemble.run(1, 1, ensemble -> {
            PartitionFleet fleet = new PartitionFleet(ensemble, Partitioner.class, WORKERS, isBalanced);
            restart(fleet, Partitioner.class, prefix, WORKERS, 10);

            assertTrue(
                    fleet.longestIdleSeconds() <= 2 * PartitionFleet.SETTLING_SECONDS,
                    fleet.longestIdleSeconds() + " s");
        });
    }

    @ParameterizedTest
    @Tag("slow")
    @ValueSource(booleans = {false, true})
    void quickRestartAndUnfinishedScaleUpMoveNoShard(boolean isBalanced) throws Exception {
        SimulatedEnsemble.run(1, 1, ensemble -> {
            PartitionFleet fleet = new PartitionFleet(ensemble, Partitioner.class, 12, isBalanced);
            restart(fleet, Partitioner.class, "worker-", 12, 2);
            assertEquals(0, fleet.moves());

            for (int i = 0; i < 4; i++) {
                fleet.start(Partitioner.class, "extra-" + i, 20);
            }
            assertEquals(0, fleet.moves());
            fleet.settle();
        });
    }

    private static void restart(PartitionFleet fleet, Class<?> type, String prefix, int count, int seconds)
            throws Exception {
        for (int i = 0; i < count; i++) {
            fleet.stopOldest(seconds);
            fleet.start(type, prefix + i, seconds);
        }
        fleet.settle();
    }
}

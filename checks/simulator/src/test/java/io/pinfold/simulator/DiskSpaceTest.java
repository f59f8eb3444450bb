package io.pinfold.simulator;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.testing.sim.EnsembleSetup;
import io.pinfold.testing.sim.FaultInjector;
import io.pinfold.testing.sim.PlantedBug;
import io.pinfold.testing.sim.SimCluster;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A leader without disk space hands over to a member that has some. */
@Tag("slow")
class DiskSpaceTest {
    private static final long SECOND = 1_000_000_000;
    private static final int SEEDS = 10;

    @Test
    void onlyMemberWithDiskSpaceLeadsInTheEnd() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            SimCluster cluster = new SimCluster(seed, EnsembleSetup.of(3), PlantedBug.NONE);
            FaultInjector faults = new FaultInjector(cluster);
            new MixedClients(cluster).start();
            await(cluster, () -> cluster.members().stream().allMatch(cluster.view()::isReady));
            int leader = cluster.view().leader().orElseThrow();
            int roomy = leader % 3 + 1;
            for (int member : cluster.members()) {
                if (member != roomy) {
                    faults.setDiskSpaceLow(member, true);
                }
            }
            await(
                    cluster,
                    () -> cluster.view().leader().orElse(0) == roomy
                            && cluster.view().isServing(roomy));
            // The others do not take over when it is gone for a moment only, and give the lead back.
            faults.kill(roomy);
            await(cluster, () -> cluster.view().leader().orElse(roomy) != roomy);
            faults.start(roomy);
            await(
                    cluster,
                    () -> cluster.view().leader().orElse(0) == roomy
                            && cluster.view().isServing(roomy));
        }
    }

    private static void await(SimCluster cluster, BooleanSupplier condition) {
        long end = cluster.nowNanos() + 30 * SECOND;
        while (!condition.getAsBoolean()) {
            assertTrue(
                    cluster.step(end), () -> "it never comes:" + cluster.view().describe());
        }
    }
}

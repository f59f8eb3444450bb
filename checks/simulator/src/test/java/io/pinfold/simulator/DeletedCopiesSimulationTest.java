package io.pinfold.simulator;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.testing.sim.EnsembleSetup;
import io.pinfold.testing.sim.FaultInjector;
import io.pinfold.testing.sim.PlantedBug;
import io.pinfold.testing.sim.PowerLossMode;
import io.pinfold.testing.sim.SimCluster;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A cleaner deletes the identity and the metadata of all members around elections, and the periodic check runs at any moment of them. The
 * simulator's invariants require that each vote is on the disk when it is sent, and that no member stops or forgets one.
 */
@Tag("slow")
class DeletedCopiesSimulationTest {
    private static final long MILLI = SimCluster.MILLI;
    private static final List<String> COPIES = List.of("identity-a", "identity-b", "metadata-a", "metadata-b");

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6})
    void rewrittenMetadataAlwaysHasTheLatestVote(int seed) {
        Random random = new Random(seed);
        SimCluster cluster = new SimCluster(seed, EnsembleSetup.of(3), PlantedBug.NONE);
        FaultInjector faults = new FaultInjector(cluster);
        new MixedClients(cluster).start();
        for (int round = 0; round < 8; round++) {
            await(cluster, () -> cluster.members().stream().allMatch(cluster.view()::isReady));
            await(cluster, () -> cluster.view().leader().isPresent());
            int leader = cluster.view().leader().orElseThrow();
            faults.kill(leader);
            List<Integer> others = cluster.members().stream()
                    .filter(member -> member != leader)
                    .toList();
            others.forEach(member -> COPIES.forEach(name -> faults.deleteFile(member, name)));
            for (int member : others) {
                cluster.after(random.nextLong(30 * MILLI), () -> faults.checkCopies(member));
            }
            await(cluster, () -> {
                others.forEach(member -> assertTrue(cluster.view().isRunning(member), "member " + member + " stopped"));
                return cluster.view().leader().isPresent()
                        && others.stream().allMatch(member -> hasAllCopies(cluster, member));
            });

            // Nothing but the check writes the metadata this time, and a power failure shows what it has stored.
            for (int member : others) {
                long[] vote = cluster.view().durableVote(member);
                COPIES.forEach(name -> faults.deleteFile(member, name));
                faults.checkCopies(member);
                await(cluster, () -> hasAllCopies(cluster, member));
                assertArrayEquals(vote, cluster.view().durableVote(member));
            }
            others.forEach(member -> faults.crash(member, PowerLossMode.TORN, true, random.nextLong(50 * MILLI)));
            faults.start(leader);
        }
    }

    private static boolean hasAllCopies(SimCluster cluster, int member) {
        return COPIES.stream().allMatch(name -> cluster.view().hasDurableFile(member, name));
    }

    private static void await(SimCluster cluster, BooleanSupplier condition) {
        long end = cluster.nowNanos() + 30_000 * MILLI;
        while (!condition.getAsBoolean()) {
            assertTrue(
                    cluster.step(end),
                    () -> "The condition never holds:" + cluster.view().describe());
        }
    }
}

package io.pinfold.simulator;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.testing.sim.ClusterView;
import io.pinfold.testing.sim.EnsembleSetup;
import io.pinfold.testing.sim.FaultInjector;
import io.pinfold.testing.sim.PlantedBug;
import io.pinfold.testing.sim.PowerLossMode;
import io.pinfold.testing.sim.SimCluster;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Running members lose files, and write them again. The simulator's invariants require that no committed entry is lost. */
@Tag("slow")
class RewrittenFilesSimulationTest {
    private static final long MILLI = SimCluster.MILLI;
    private static final List<String> COPIES = List.of("identity-a", "identity-b", "metadata-a", "metadata-b");
    /** One bit for each copy, the open log file, the one before it, the older ones, the newest snapshot, and the older ones. */
    private static final int ALL = (1 << 9) - 1;

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void killAfterTheAlarmHasClearedLosesNothing(int voters) {
        for (int mask = ALL; mask > 0; mask -= 37) {
            deleteRewriteAndKill(voters, mask);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    @Tag("extended")
    void killAfterTheAlarmHasClearedLosesNothingWhicheverFilesWereDeleted(int voters) {
        for (int mask = ALL; mask > 0; mask--) {
            deleteRewriteAndKill(voters, mask);
        }
    }

    /** All members lose the same files and are killed together, so none can get anything back from another one. */
    private static void deleteRewriteAndKill(int voters, int mask) {
        EnsembleSetup smallFiles =
                new EnsembleSetup(voters, 0, 4000, 20_000, 20_000, 3L << 30, 100, 2, 16 << 10, 500, 0);
        SimCluster cluster = new SimCluster(1, smallFiles, PlantedBug.NONE);
        FaultInjector faults = new FaultInjector(cluster);
        List<Integer> members = cluster.members();
        new MixedClients(cluster).start();
        awaitAll(cluster);
        await(
                cluster,
                () -> files(cluster, 1, "log-").size() >= 3
                        && files(cluster, 1, "snapshot-").size() >= 2);

        rewrite(
                cluster,
                members.stream().filter(member -> delete(cluster, member, mask)).toList());
        List<Long> acknowledged =
                members.stream().map(cluster.view()::forcedZxid).toList();
        members.forEach(faults::kill);
        members.forEach(faults::start);

        for (int i = 0; i < voters; i++) {
            assertTrue(cluster.view().forcedZxid(members.get(i)) >= acknowledged.get(i), "mask " + mask);
        }
        awaitAll(cluster);
    }

    @Test
    void memberThatHasNoEntryYetRewritesItsFiles() {
        SimCluster cluster = new SimCluster(1, EnsembleSetup.of(3), PlantedBug.NONE);
        FaultInjector faults = new FaultInjector(cluster);
        await(cluster, () -> cluster.view().isRunning(1));
        faults.kill(2);
        faults.kill(3);

        deleteAllAndRewrite(cluster, 1);
        run(cluster, 1_000 * MILLI);
        assertEquals(0, cluster.view().forcedZxid(1));
        faults.kill(1);

        cluster.members().forEach(faults::start);
        awaitAll(cluster);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void snapshotThatIsUnderWayIsFollowedByAnother(int seed) {
        SimCluster cluster = new SimCluster(seed, EnsembleSetup.of(1), PlantedBug.NONE);
        Workload clients = new MixedClients(cluster);
        clients.start();
        await(cluster, () -> cluster.view().files(1).stream().anyMatch(name -> name.matches("snapshot-.*new")));
        clients.calm();

        cluster.view().files(1).forEach(name -> new FaultInjector(cluster).deleteFile(1, name));
        assertTrue(delete(cluster, 1, ALL));
        long applied = cluster.view().appliedZxid(1);
        rewrite(cluster, List.of(1));

        assertTrue(cluster.view().appliedZxid(1) - applied < 50, "The snapshot has waited until it was due.");
    }

    /** The follower has the only running copy of entries that the leader may have committed, and cannot apply them. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void memberWithoutAQuorumKeepsItsVoteAndWhatItHasAcknowledged(int seed) {
        Random random = new Random(seed);
        SimCluster cluster = new SimCluster(seed, EnsembleSetup.of(3), PlantedBug.NONE);
        FaultInjector faults = new FaultInjector(cluster);
        ClusterView view = cluster.view();
        new MixedClients(cluster).start();
        for (int round = 0; round < 5; round++) {
            int leader = awaitAll(cluster);
            int follower = leader % 3 + 1;
            int third = follower % 3 + 1;
            faults.kill(third);
            run(cluster, random.nextLong(300 * MILLI));
            await(cluster, () -> view.forcedZxid(follower) > view.appliedZxid(follower) || !view.isServing(follower));
            faults.kill(leader);
            long acknowledged = view.forcedZxid(follower);

            // The second time, it has restarted without a leader, and so has applied nothing after its snapshot.
            for (int time = 0; time < 2; time++) {
                deleteAllAndRewrite(cluster, follower);
                long[] vote = view.durableVote(follower);
                faults.crash(follower, PowerLossMode.TORN, true, MILLI);
                await(cluster, () -> !view.isRunning(follower));
                await(cluster, () -> view.isRunning(follower));

                assertTrue(view.forcedZxid(follower) >= acknowledged);
                assertArrayEquals(vote, view.durableVote(follower));
            }
            faults.start(third);
            await(cluster, () -> view.isReady(follower) && view.isReady(third));
            faults.start(leader);
        }
    }

    /** The leader may be cut off, so that its repeated entries are truncated afterwards. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void allMembersRewriteUnderLoadAndSurviveAPowerFailure(int seed) {
        Random random = new Random(seed);
        SimCluster cluster = new SimCluster(seed, EnsembleSetup.of(3), PlantedBug.NONE);
        FaultInjector faults = new FaultInjector(cluster);
        new MixedClients(cluster).start();
        for (int round = 0; round < 5; round++) {
            int leader = awaitAll(cluster);
            run(cluster, random.nextLong(300 * MILLI));
            if (random.nextBoolean()) {
                faults.isolate(leader, 3_000 * MILLI);
                run(cluster, random.nextLong(100 * MILLI));
            }
            for (int member : cluster.members()) {
                deleteAllAndRewrite(cluster, member);
            }
            run(cluster, random.nextLong(5_000 * MILLI));
            assertEquals(
                    cluster.members(),
                    cluster.members().stream().filter(cluster.view()::isRunning).toList());
            faults.powerCycleAll();
            run(cluster, 100 * MILLI);
            awaitAll(cluster);
        }
    }

    /** Deletes the files that a mask of {@link #ALL} selects. {@return whether the member raises its alarm} */
    private static boolean delete(SimCluster cluster, int member, int mask) {
        List<List<String>> groups = new ArrayList<>();
        COPIES.forEach(name -> groups.add(List.of(name)));
        List<String> logs = files(cluster, member, "log-");
        List<String> snapshots = files(cluster, member, "snapshot-");
        groups.addAll(List.of(part(logs, 0, 1), part(logs, 1, 2), part(logs, 2, logs.size())));
        groups.addAll(List.of(part(snapshots, 0, 1), part(snapshots, 1, snapshots.size())));
        for (int bit = 0; bit < groups.size(); bit++) {
            if ((mask >> bit & 1) != 0) {
                groups.get(bit).forEach(name -> new FaultInjector(cluster).deleteFile(member, name));
            }
        }
        cluster.view().missingFiles(member);
        return !cluster.view().missingFiles(member).isEmpty();
    }

    /** {@return the finished files of one kind, the newest first} */
    private static List<String> files(SimCluster cluster, int member, String prefix) {
        return cluster.view().files(member).stream()
                .filter(name -> name.startsWith(prefix) && !name.endsWith(".new"))
                .sorted(Comparator.reverseOrder())
                .toList();
    }

    private static List<String> part(List<String> names, int from, int to) {
        return names.subList(Math.min(from, names.size()), Math.min(to, names.size()));
    }

    /** Makes one attempt, as an orderly stop does, and returns in the first step in which no member has an alarm. */
    private static void rewrite(SimCluster cluster, List<Integer> members) {
        members.forEach(new FaultInjector(cluster)::rewriteFiles);
        await(
                cluster,
                () -> members.stream()
                        .allMatch(member -> cluster.view().missingFiles(member).isEmpty()));
    }

    private static void deleteAllAndRewrite(SimCluster cluster, int member) {
        assertTrue(delete(cluster, member, ALL));
        rewrite(cluster, List.of(member));
    }

    private static int awaitAll(SimCluster cluster) {
        List<Integer> members = cluster.members();
        await(
                cluster,
                () -> members.stream().allMatch(cluster.view()::isReady)
                        && cluster.view().leader().isPresent());
        return cluster.view().leader().orElseThrow();
    }

    private static void run(SimCluster cluster, long nanos) {
        long end = cluster.nowNanos() + nanos;
        cluster.after(nanos, () -> {});
        await(cluster, () -> cluster.nowNanos() >= end);
    }

    private static void await(SimCluster cluster, BooleanSupplier condition) {
        long end = cluster.nowNanos() + 60_000 * MILLI;
        while (!condition.getAsBoolean()) {
            assertTrue(
                    cluster.step(end),
                    () -> "The condition never holds:" + cluster.view().describe());
        }
    }
}

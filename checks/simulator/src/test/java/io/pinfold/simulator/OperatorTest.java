package io.pinfold.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.testing.sim.EnsembleSetup;
import io.pinfold.testing.sim.FaultInjector;
import io.pinfold.testing.sim.PlantedBug;
import io.pinfold.testing.sim.PowerLossMode;
import io.pinfold.testing.sim.SimCluster;
import io.pinfold.testing.sim.SimOperator;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An operator maintains one member after the other, and continues as soon as a member reports to be ready. */
@Tag("slow")
class OperatorTest {
    private static final long MILLI = 1_000_000;
    private static final long PATIENCE = 60_000 * MILLI;
    private static final int SEEDS = Integer.getInteger("pinfold.operator.seeds", 1);

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void allDisksCanBeReplacedOneAfterTheOther(int members) {
        for (long seed = 1; seed <= SEEDS; seed++) {
            Ensemble ensemble = new Ensemble(seed, EnsembleSetup.of(members));
            for (int i = 0; i < 4 * members; i++) {
                ensemble.replaceDisk(1 + i % members);
            }
            ensemble.end();
        }
    }

    @Test
    void membersThatAllFilesListJoinAfterARollingRestart() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            Ensemble ensemble = new Ensemble(seed, EnsembleSetup.of(3).withThreeAndTwo());
            ensemble.configure(List.of(1, 2, 3, 4, 5), 4, 5, 1, 2, 3);
            ensemble.awaitVoters(1, 2, 3, 4, 5);
            for (int member = 1; member <= 5; member++) {
                ensemble.replaceDisk(member);
            }
            ensemble.end();
        }
    }

    @Test
    void oneServerBecomesThreeByItsFile() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            Ensemble ensemble = new Ensemble(seed, EnsembleSetup.of(1).withSpares(2));
            ensemble.configure(List.of(1, 2, 3), 1, 2, 3);
            for (int member = 1; member <= 3; member++) {
                ensemble.replaceDisk(member);
            }
            ensemble.end();
        }
    }

    /** Twenty steps in random order, under load: each waits until the member that it was about is ready. */
    @Test
    void nothingIsLostOnABadDay() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            Ensemble ensemble = new Ensemble(seed, EnsembleSetup.of(3).withThreeAndTwo());
            for (int member = 1; member <= 5; member++) {
                ensemble.operator.configure(member, List.of(1, 2, 3));
            }
            for (int step = 0; step < 20; step++) {
                ensemble.doSomething();
            }
            ensemble.end();
        }
    }

    @Test
    void majorityBeginsAnEnsembleThatIsDeclaredNew() {
        for (long seed = 1; seed <= 2 * SEEDS; seed++) {
            Ensemble ensemble = new Ensemble(seed, EnsembleSetup.of(3), false);
            int late = 1 + ensemble.cluster.below("operator", 3);
            for (int member = 1; member <= 3; member++) {
                ensemble.faults.kill(member);
                ensemble.faults.wipeDisk(member);
                ensemble.operator.declareNew(member);
                if (member != late) {
                    int started = member;
                    ensemble.cluster.after(
                            ensemble.cluster.below("operator", 1000) * MILLI, () -> ensemble.faults.start(started));
                }
            }
            ensemble.await("the others serve", () -> ensemble.cluster.view().isServing(1 + late % 3));
            ensemble.faults.start(late);
            ensemble.awaitReady(late);
            ensemble.replaceDisk(1 + late % 3);
            ensemble.end();
        }
    }

    @Test
    void newMembersJoinAlthoughMembersFailMeanwhile() {
        // Without snapshots, each start begins with the members of the file, and finds the others in the log.
        EnsembleSetup setup = new EnsembleSetup(1, 2, 4000, 20_000, 20_000, 3L << 30, 100_000, 2, 32 << 10, 500, 0);
        for (long seed = 1; seed <= 2 * SEEDS; seed++) {
            Ensemble ensemble = new Ensemble(seed, setup);
            for (int member = 1; member <= 3; member++) {
                ensemble.operator.configure(member, List.of(1, 2, 3));
                ensemble.faults.crash(member, PowerLossMode.NONE, true, 50 * MILLI);
            }
            ensemble.await(
                    "the old and the new voters form a joint membership",
                    () -> ensemble.cluster.view().leader().isPresent()
                            && ensemble.cluster.view().voters().isEmpty());
            ensemble.cluster.run(ensemble.cluster.nowNanos() + ensemble.cluster.below("operator", 4) * MILLI);
            ensemble.faults.crash(1, PowerLossMode.NONE, true, 20 * MILLI);
            for (int i = 0; i < 8; i++) {
                ensemble.cluster.run(ensemble.cluster.nowNanos() + ensemble.cluster.below("operator", 150) * MILLI);
                ensemble.faults.crash(1 + ensemble.cluster.below("operator", 3), PowerLossMode.ALL, true, 20 * MILLI);
            }
            ensemble.awaitVoters(1, 2, 3);
            ensemble.end();
        }
    }

    @Test
    void memberJoinsOnlyWhenAllRunningMembersListIt() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            Ensemble ensemble = new Ensemble(seed, EnsembleSetup.of(3).withThreeAndTwo());
            ensemble.configure(List.of(1, 2, 3, 4), 4, 1);
            ensemble.requireVoters(1, 2, 3);
            ensemble.configure(List.of(1, 2, 3, 4), 2);
            ensemble.requireVoters(1, 2, 3);
            ensemble.configure(List.of(1, 2, 3, 4), 3);
            ensemble.awaitVoters(1, 2, 3, 4);
            ensemble.end();
        }
    }

    @Test
    void filesThatAreOlderThanTheLastChangeDoNotUndoIt() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            Ensemble ensemble = new Ensemble(seed, EnsembleSetup.of(3).withThreeAndTwo());
            ensemble.configure(List.of(1, 2, 3, 4, 5), 1, 2, 3, 4, 5);
            ensemble.awaitVoters(1, 2, 3, 4, 5);
            ensemble.operator.changeVoters(List.of(1, 2, 3));
            ensemble.awaitVoters(1, 2, 3);
            // All files still list members 4 and 5. One of these starts with its data, the other one without.
            ensemble.restart(4);
            ensemble.replaceDisk(5);
            ensemble.configure(List.of(1, 2, 3, 4, 5), 1, 2, 3);
            ensemble.requireVoters(1, 2, 3);
            // A member restarts with a file from before the first change.
            ensemble.operator.changeVoters(List.of(1, 2, 3, 4));
            ensemble.awaitVoters(1, 2, 3, 4);
            ensemble.configure(List.of(1, 2, 3), 2);
            ensemble.requireVoters(1, 2, 3, 4);
            ensemble.end();
        }
    }

    /** An ensemble with clients that read and write all the time; the checkers know every acknowledged write. */
    private static final class Ensemble {
        final SimCluster cluster;
        final FaultInjector faults;
        final SimOperator operator;
        private final Workload clients;
        private final long seed;

        Ensemble(long seed, EnsembleSetup setup) {
            this(seed, setup, true);
        }

        Ensemble(long seed, EnsembleSetup setup, boolean begun) {
            this.seed = seed;
            this.cluster = new SimCluster(seed, setup, PlantedBug.NONE);
            this.faults = new FaultInjector(cluster);
            this.operator = new SimOperator(cluster);
            this.clients = new MixedClients(cluster);
            clients.start();
            if (begun) {
                await(
                        "all members are ready",
                        () -> !cluster.view().voters().isEmpty()
                                && cluster.view().voters().stream().allMatch(cluster.view()::isReady));
            }
        }

        void doSomething() {
            int member = 1 + cluster.below("operator", 5);
            List<Integer> voters = cluster.view().voters();
            switch (cluster.below("operator", 7)) {
                case 0 -> replaceDisk(member);
                case 1 -> restart(member);
                case 2 -> {
                    faults.crash(member, PowerLossMode.ALL, false, 2000 * MILLI);
                    awaitReady(member);
                }
                case 3 -> cluster.view().leader().ifPresent(operator::handOver);
                case 4 -> cluster.view().leader().ifPresent(this::replaceDisk);
                case 5 -> {
                    List<Integer> more = new ArrayList<>(voters);
                    if (!voters.isEmpty() && !more.remove((Integer) member)) {
                        more.add(member);
                    }
                    if (more.size() >= 3) {
                        operator.changeVoters(more.stream().sorted().toList());
                        await(
                                "the voters are " + more,
                                () -> !cluster.view().voters().isEmpty());
                        cluster.members().forEach(this::awaitReady);
                    }
                }
                default -> configure(List.of(1, 2, 3, 4, 5), member);
            }
        }

        void replaceDisk(int member) {
            faults.crash(member, PowerLossMode.ALL, true, 50 * MILLI);
            faults.wipeDisk(member);
            awaitReady(member);
        }

        void restart(int member) {
            faults.crash(member, PowerLossMode.NONE, true, 50 * MILLI);
            awaitReady(member);
        }

        private void awaitReady(int member) {
            await("member " + member + " is ready", () -> cluster.view().isReady(member) || isNoMember(member));
        }

        private boolean isNoMember(int member) {
            List<Integer> voters = cluster.view().voters();
            return !voters.isEmpty() && !voters.contains(member);
        }

        /** Changes the files of some members, and restarts one after the other. */
        void configure(List<Integer> voters, int... members) {
            for (int member : members) {
                operator.configure(member, voters);
                restart(member);
            }
        }

        void awaitVoters(Integer... voters) {
            await(
                    "the voters are " + List.of(voters),
                    () -> cluster.view().voters().equals(List.of(voters)));
        }

        /** Checks the voters after enough time for a change. */
        void requireVoters(Integer... voters) {
            cluster.run(cluster.nowNanos() + 3000 * MILLI);
            awaitVoters(voters);
            cluster.run(cluster.nowNanos() + 3000 * MILLI);
            assertEquals(
                    List.of(voters),
                    cluster.view().voters(),
                    () -> "seed " + seed + cluster.view().describe());
        }

        void await(String what, BooleanSupplier condition) {
            long end = cluster.nowNanos() + PATIENCE;
            while (!condition.getAsBoolean()) {
                assertTrue(
                        cluster.step(end),
                        () -> "seed " + seed + ": not " + what + cluster.view().describe());
            }
        }

        /** Ends the run: all members must be equal, and no acknowledged write may be lost. */
        void end() {
            clients.calm();
            cluster.run(cluster.nowNanos() + 10_000 * MILLI);
            cluster.checker().end(cluster.nowNanos());
            clients.requireDone();
            assertNull(cluster.view().difference(), () -> "seed " + seed);
        }
    }
}

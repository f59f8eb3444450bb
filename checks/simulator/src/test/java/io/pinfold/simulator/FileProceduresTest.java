package io.pinfold.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.consensus.ClusterMembership;
import io.pinfold.simulator.Fault.Kind;
import io.pinfold.testing.sim.EnsembleSetup;
import io.pinfold.testing.sim.FaultInjector;
import io.pinfold.testing.sim.PlantedBug;
import io.pinfold.testing.sim.PowerLossMode;
import io.pinfold.testing.sim.SimCluster;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The {@link Operators} change the members by their files under load, and a fault hits each step of the change. */
class FileProceduresTest {
    private static final long MILLI = SimCluster.MILLI;
    private static final long TIMEOUT_NANOS = 120_000 * MILLI;
    private static final int SEEDS = Integer.getInteger("pinfold.operator.seeds", 3);

    enum Procedure {
        GROW(3, 2, Kind.ADD_LISTED, "member-1 member-2 member-3 member-4 member-5"),
        SHRINK(5, 0, Kind.REMOVE_LISTED, "member-3 member-4 member-5"),
        REPLACE(3, 1, Kind.REPLACE_LISTED, "member-2 member-3 member-4"),
        MOVE(3, 0, Kind.MOVE_LISTED, "moved-member-1 member-2 member-3");

        final int voters;
        final int spares;
        final Kind task;
        final String hosts;

        Procedure(int voters, int spares, Kind task, String hosts) {
            this.voters = voters;
            this.spares = spares;
            this.task = task;
            this.hosts = hosts;
        }
    }

    @Tag("slow")
    @ParameterizedTest
    @EnumSource
    void procedureCompletesAlthoughTheLeaderFailsDuringTheChange(Procedure procedure) {
        assertTrue(new Run(procedure, 1).completesDespite(1, Kind.POWER, true));
    }

    @Tag("extended")
    @ParameterizedTest
    @EnumSource
    void procedureCompletesDespiteAFaultAtEachStep(Procedure procedure) {
        for (long seed = 1; seed <= SEEDS; seed++) {
            for (Kind fault : List.of(Kind.POWER, Kind.ISOLATE)) {
                for (boolean hitsLeader : List.of(true, false)) {
                    int step = 1;
                    while (new Run(procedure, seed).completesDespite(step, fault, hitsLeader)) {
                        step++;
                    }
                    assertTrue(step > 2, "a change has at least two entries");
                }
            }
        }
    }

    /** The operators fail the run if a wrong host is stored. */
    @Tag("slow")
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void validMoveCompletesAfterARolloutOfUnusableHosts(int detail) {
        Run run = new Run(Procedure.MOVE, 1);
        run.clients.start();
        run.await(run.cluster::isFounded);
        Operators operators = new Operators(run.cluster, Procedure.MOVE.voters);

        operators.order(new Fault(0, Kind.WRONG_HOSTS, 1, 2, 0, detail));
        operators.order(new Fault(0, Kind.MOVE_LISTED, 1, 2, 0, 0));

        run.await(() -> !operators.isBusy());
        run.requireResult();
    }

    private static final class Run {
        private final Procedure procedure;
        private final long seed;
        private final SimCluster cluster;
        private final Workload clients;

        Run(Procedure procedure, long seed) {
            this.procedure = procedure;
            this.seed = seed;
            this.cluster = new SimCluster(
                    seed, EnsembleSetup.of(procedure.voters).withSpares(procedure.spares), PlantedBug.NONE);
            this.clients = new MixedClients(cluster);
        }

        /** {@return whether the procedure has that step} A step begins when a leader appends a membership. */
        boolean completesDespite(int step, Kind fault, boolean hitsLeader) {
            clients.start();
            await(cluster::isFounded);
            Operators operators = new Operators(cluster, procedure.voters);
            operators.order(new Fault(0, procedure.task, 1, 2, 0, 0));
            for (int passed = 0; passed < step; passed++) {
                Optional<ClusterMembership> before = cluster.view().membership();
                await(() -> !operators.isBusy()
                        || (cluster.view().membership().isPresent()
                                && !cluster.view().membership().equals(before)));
                if (!operators.isBusy()) {
                    return false;
                }
            }
            inject(fault, hitsLeader);
            await(() -> !operators.isBusy());
            requireResult();
            return true;
        }

        private void inject(Kind fault, boolean hitsLeader) {
            int leader = cluster.view().leader().orElseThrow();
            List<Integer> others = cluster.members().stream()
                    .filter(id -> id != leader && cluster.view().isRunning(id))
                    .toList();
            int member = hitsLeader ? leader : others.get(cluster.below("victim", others.size()));
            cluster.run(cluster.nowNanos() + cluster.below("delay", 3) * MILLI);
            if (fault == Kind.POWER) {
                new FaultInjector(cluster).crash(member, PowerLossMode.TORN, false, 1500 * MILLI);
            } else {
                new FaultInjector(cluster).isolate(member, 1500 * MILLI);
            }
        }

        private void requireResult() {
            cluster.run(cluster.nowNanos() + 3000 * MILLI);
            clients.calm();
            cluster.run(cluster.nowNanos() + 10_000 * MILLI);
            cluster.checker().end(cluster.nowNanos());
            clients.requireDone();
            assertNull(cluster.view().difference(), this::describe);
            String hosts = cluster.view().membership().orElseThrow().members().stream()
                    .map(ClusterMember::host)
                    .collect(Collectors.joining(" "));
            assertEquals(procedure.hosts, hosts, this::describe);
        }

        private void await(BooleanSupplier condition) {
            long end = cluster.nowNanos() + TIMEOUT_NANOS;
            while (!condition.getAsBoolean()) {
                assertTrue(cluster.step(end), this::describe);
            }
        }

        private String describe() {
            return "seed " + seed + cluster.view().describe();
        }
    }
}

package io.pinfold.simulator;

import io.pinfold.simulator.follow.FollowedCluster;
import io.pinfold.simulator.follow.ZooKeeperBug;
import io.pinfold.testing.sim.EnsembleSetup;
import io.pinfold.testing.sim.FaultInjector;
import io.pinfold.testing.sim.PlantedBug;
import io.pinfold.testing.sim.PowerLossMode;
import io.pinfold.testing.sim.SimCluster;
import io.pinfold.testing.sim.oracle.SimEvent;
import io.pinfold.testing.sim.oracle.Violation;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One run of members that follow a ZooKeeper ensemble, with clients and faults. The seed determines everything. Confined to one
 * thread.
 */
final class FollowerSimulation {
    private static final long MILLI = 1_000_000;
    private static final long FAULTS_END = 40_000 * MILLI;
    private static final long STEP = 100 * MILLI;
    /** A member that was itself the reason for a lost connection waits for a minute. */
    private static final long UP_TO_DATE_WITHIN = 100_000 * MILLI;

    private static final long CALM_FOR = 15_000 * MILLI;
    /** After a takeover that failed, the old servers start again, and a member may notice late that it lost their former leader. */
    private static final long UNDONE_WITHIN = 30_000 * MILLI;

    private static final int LONGEST_TAKEOVER_MILLIS = 6_000;
    private static final String RANDOM = "faults";

    private final FollowedCluster followed;
    private final SimCluster cluster;
    private final FaultInjector faults;
    private final Workload clients;
    private boolean isTakeoverWanted;

    private FollowerSimulation(FollowedCluster followed, Workload.Maker maker) {
        this.followed = followed;
        this.cluster = followed.cluster();
        this.faults = new FaultInjector(cluster);
        this.clients = maker.in(cluster);
    }

    /**
     * Performs a run. Fails with a {@link RuntimeException} or an {@link AssertionError} if an invariant is violated.
     *
     * @param listener receives the events, line by line; null for nobody
     * @return the simulated members at the end
     */
    static SimCluster run(
            long seed,
            PlantedBug bug,
            ZooKeeperBug ensembleBug,
            Workload.Maker maker,
            @Nullable Consumer<String> listener) {
        EnsembleSetup setup =
                EnsembleSetup.of(1 + (int) Math.floorMod(seed, 3L)).withTurnLimitOf(seed);
        try (FollowedCluster followed = new FollowedCluster(seed, setup, bug, ensembleBug)) {
            if (listener != null) {
                followed.cluster().narrate(listener);
            }
            new FollowerSimulation(followed, maker).run();
            return followed.cluster();
        }
    }

    private void run() {
        cluster.after(500 * MILLI, clients::start);
        for (int i = below(3); i > 0; i--) {
            followed.ensemble().addClient();
        }
        cluster.after(2_000 * MILLI, this::failAgainAndAgain);
        if (cluster.members().size() != 2 && below(2) == 0) {
            isTakeoverWanted = true;
            cluster.after((15_000 + below(20_000)) * MILLI, this::takeOver);
        }
        followed.run(FAULTS_END);
        cluster.heal();
        requireUpToDate(FAULTS_END + UP_TO_DATE_WITHIN);
        long before = cluster.answers();
        followed.run(cluster.nowNanos() + CALM_FOR);
        if (cluster.answers() == before) {
            throw new Violation("Service", "no answers although all faults have ended, after " + before);
        }
        if (isTakeoverWanted && !followed.tookOver()) {
            isTakeoverWanted = false;
            followed.run(cluster.nowNanos() + UNDONE_WITHIN);
        }
        clients.calm();
        followed.run(cluster.nowNanos() + CALM_FOR);
        clients.requireDone();
        cluster.checker().end(cluster.nowNanos());
    }

    private void requireUpToDate(long until) {
        for (int member : cluster.members()) {
            while (!followed.behind(member).isEmpty()) {
                if (cluster.nowNanos() > until) {
                    throw new Violation("Service", followed.behind(member));
                }
                followed.run(cluster.nowNanos() + STEP);
            }
        }
        cluster.report(new SimEvent.FaultsEnded(cluster.nowNanos()));
    }

    /** An operator tries until it works, or the run is about to end. */
    private void takeOver() {
        if (isTakeoverWanted && !followed.tookOver()) {
            followed.ensemble().removeClients();
            followed.takeOver(1 + below(cluster.members().size()), 500 + below(5_000));
            if (cluster.nowNanos() < FAULTS_END) {
                cluster.after(below(LONGEST_TAKEOVER_MILLIS) * MILLI, this::fail);
            }
            cluster.after((5_000 + below(10_000)) * MILLI, this::takeOver);
        }
    }

    private void failAgainAndAgain() {
        if (cluster.nowNanos() <= FAULTS_END) {
            fail();
            cluster.after((200 + below(8_000)) * MILLI, this::failAgainAndAgain);
        }
    }

    /** A process, the old leader, a disk or a connection fails. */
    private void fail() {
        int member = cluster.members().get(below(cluster.members().size()));
        long nanos = MILLI << below(13);
        switch (below(8)) {
            case 0 -> faults.crash(member, PowerLossMode.values()[below(3)], below(2) == 0, nanos);
            case 1 -> followed.breakLinks(member, true, below(2) == 0);
            case 2 -> followed.breakLinks(member, below(4) != 0, true);
            case 3 -> followed.stallLinks(member, nanos);
            case 4 -> followed.ensemble().replaceLeader();
            case 5 -> faults.slowDisk(member, nanos);
            case 6 -> faults.part(member, 1 + below(cluster.members().size()), nanos);
            default -> faults.pause(member, nanos);
        }
    }

    private int below(int bound) {
        return cluster.below(RANDOM, bound);
    }
}

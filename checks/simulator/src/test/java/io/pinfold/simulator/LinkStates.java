package io.pinfold.simulator;

import io.pinfold.testing.sim.EnsembleSetup;
import io.pinfold.testing.sim.FaultInjector;
import io.pinfold.testing.sim.PlantedBug;
import io.pinfold.testing.sim.SimCluster;
import io.pinfold.testing.sim.oracle.Violation;
import java.util.List;

/**
 * Three members whose six one-way links change from one state to another. The number determines both: 64 states, and 64
 * possible next states. Stateless.
 */
final class LinkStates implements SeedRunner.Trial {
    static final int ALL = 64 * 64;

    private static final int MEMBERS = 3;
    private static final long MILLI = 1_000_000;
    private static final long FOUNDED = 600 * MILLI;
    private static final long FIRST_FOR = 500 * MILLI;
    /** The first state can double the timeouts, so a leader takes 1.2 s to step down and a follower 0.9 s to notice. */
    private static final long SECOND_FOR = 2500 * MILLI;

    private static final long HEALED_FOR = 2000 * MILLI;
    private static final ClientBehavior BEHAVIOR = new ClientBehavior(
            1000,
            Integer.MAX_VALUE,
            2,
            100 * MILLI,
            false,
            0,
            0,
            0,
            0,
            0,
            List.of(
                    RequestGenerator.Kind.CREATE,
                    RequestGenerator.Kind.SET_DATA,
                    RequestGenerator.Kind.GET_DATA,
                    RequestGenerator.Kind.SYNC));

    @Override
    public SimCluster run(long number) {
        SimCluster cluster = new SimCluster(number, EnsembleSetup.of(MEMBERS), PlantedBug.NONE);
        RawClient client = new RawClient(cluster, "client", BEHAVIOR);
        cluster.after(FOUNDED / 2, client::start);
        cluster.run(FOUNDED);
        cut(cluster, (int) number / 64, FIRST_FOR);
        cluster.run(cluster.nowNanos() + FIRST_FOR);
        int open = (int) number % 64;
        cut(cluster, open, SECOND_FOR);
        cluster.run(cluster.nowNanos() + SECOND_FOR - MILLI);
        if (isAnyPairOpen(open)) {
            requireService(cluster, "although two members are connected");
        }
        cluster.heal();
        cluster.run(cluster.nowNanos() + HEALED_FOR / 2);
        client.calm();
        cluster.run(cluster.nowNanos() + HEALED_FOR / 2);
        requireService(cluster, "although all faults have ended");
        requireEqual(cluster);
        return cluster;
    }

    /** {@return the bit of a link} */
    private static int bit(int from, int to) {
        return 1 << (from - 1) * (MEMBERS - 1) + (to > from ? to - 2 : to - 1);
    }

    private static void cut(SimCluster cluster, int open, long nanos) {
        FaultInjector faults = new FaultInjector(cluster);
        for (int from = 1; from <= MEMBERS; from++) {
            for (int to = 1; to <= MEMBERS; to++) {
                if (from != to && (open & bit(from, to)) == 0) {
                    faults.cut(from, to, nanos);
                }
            }
        }
    }

    private static boolean isAnyPairOpen(int open) {
        for (int one = 1; one <= MEMBERS; one++) {
            for (int other = one + 1; other <= MEMBERS; other++) {
                if ((open & bit(one, other)) != 0 && (open & bit(other, one)) != 0) {
                    return true;
                }
            }
        }
        return false;
    }

    private static void requireService(SimCluster cluster, String although) {
        if (cluster.view().leader().stream().noneMatch(cluster.view()::isServing)) {
            throw new Violation("Service", "no member serves clients " + although);
        }
    }

    private static void requireEqual(SimCluster cluster) {
        String difference = cluster.view().difference();
        if (difference != null) {
            throw new Violation("Equality", difference);
        }
    }

    @Override
    public String explain(long number, Throwable problem) {
        return "from links " + Long.toBinaryString(number / 64) + " to " + Long.toBinaryString(number % 64) + ": "
                + problem + "\nat " + problem.getStackTrace()[0];
    }
}

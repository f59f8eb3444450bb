package io.pinfold.simulator;

import io.pinfold.testing.sim.FaultInjector;
import io.pinfold.testing.sim.PlantedBug;
import io.pinfold.testing.sim.SimCluster;
import io.pinfold.testing.sim.oracle.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One run from beginning to end. Clients start, faults occur, and all faults end. Then the ensemble must serve clients
 * again, and all members must become equal and stay so after a restart of all. Confined to one thread.
 */
public final class Simulation {
    private static final long MILLI = 1_000_000;
    private static final long BEGIN = 1000 * MILLI;
    private static final long A_MOMENT = 500 * MILLI;
    private static final long STEP = 10 * MILLI;
    private static final long SERVED_WITHIN = 6000 * MILLI;
    private static final long CALM_FOR = 10_000 * MILLI;
    private static final long RESTARTED_FOR = 5000 * MILLI;
    private static final long CATCHING_UP_STEP = 2000 * MILLI;
    private static final int CATCHING_UP_STEPS = 30;
    private static final int FEWEST_ANSWERS = 100;

    private final FaultPlan plan;
    private final SimCluster cluster;
    private final FaultInjector faults;
    private final Workload clients;

    private Simulation(FaultPlan plan, PlantedBug bug, Workload.Maker maker) {
        this.plan = plan;
        this.cluster = new SimCluster(plan.seed(), plan.setup(), bug);
        this.faults = new FaultInjector(cluster);
        this.clients = maker.in(cluster);
    }

    /**
     * Runs a plan. Fails with a {@link Violation} or another error as soon as an invariant is violated.
     *
     * @param plan the plan
     * @param bug the planted bug
     * @param maker creates the workload
     * @return the simulated ensemble at the end
     */
    public static SimCluster run(FaultPlan plan, PlantedBug bug, Workload.Maker maker) {
        return run(plan, bug, maker, null);
    }

    /**
     * Like {@link #run(FaultPlan, PlantedBug, Workload.Maker)}, but also reports the events, line by line.
     *
     * @param plan the plan
     * @param bug the planted bug
     * @param maker creates the workload
     * @param listener receives the lines; null for none
     * @return the simulated ensemble at the end
     */
    public static SimCluster run(
            FaultPlan plan, PlantedBug bug, Workload.Maker maker, @Nullable Consumer<String> listener) {
        Simulation simulation = new Simulation(plan, bug, maker);
        if (listener != null) {
            simulation.cluster.narrate(listener);
        }
        try {
            simulation.run();
        } finally {
            simulation.clients.end();
        }
        return simulation.cluster;
    }

    private void run() {
        FaultSchedule schedule = new FaultSchedule(cluster, plan.setup().voters());
        schedule.schedule(plan.faults());
        cluster.after(BEGIN, clients::start);
        long healed = plan.healMillis() * MILLI;
        cluster.run(healed);
        if (plan.isDisaster()) {
            return; // after a disaster only the invariants must hold
        }
        schedule.end();
        cluster.heal();
        long before = cluster.answers();
        requireLeader(healed + SERVED_WITHIN);
        clients.calm();
        long end = healed + SERVED_WITHIN + CALM_FOR;
        cluster.run(end);
        cluster.checker().end(end);
        clients.requireDone();
        letCatchUp(); // a session may expire just now
        requireEqual();
        requireAnswers(before);
        faults.powerCycle(majority());
        requireLeader(cluster.nowNanos() + RESTARTED_FOR);
        cluster.members().forEach(faults::start);
        cluster.run(cluster.nowNanos() + RESTARTED_FOR);
        letCatchUp();
        requireEqual();
    }

    /**
     * {@return a majority of the voters, chosen by chance: each of them must be able to serve after a power failure} A disk may have
     * damage that no one has noticed yet. If a majority has none, only its members come back; otherwise all do.
     */
    private List<Integer> majority() {
        List<Integer> voters = cluster.view().voters();
        List<Integer> back = new ArrayList<>(voters);
        back.removeIf(cluster.view()::isDamaged);
        if (back.size() <= voters.size() / 2) {
            return cluster.members();
        }
        while (back.size() > voters.size() / 2 + 1) {
            back.remove(cluster.below("majority", back.size()));
        }
        return back;
    }

    /** A lagging member may take its time as long as it makes progress: an emptied one receives all entries again. */
    private void letCatchUp() {
        List<Long> before = List.of();
        List<Long> reached = cluster.view().applied();
        for (int i = 0; i < CATCHING_UP_STEPS && cluster.view().difference() != null && !reached.equals(before); i++) {
            cluster.run(cluster.nowNanos() + CATCHING_UP_STEP);
            before = reached;
            reached = cluster.view().applied();
        }
    }

    private void requireAnswers(long before) {
        if (cluster.answers() < FEWEST_ANSWERS || cluster.answers() == before) {
            throw new Violation("Service", "hardly any answers: " + before + ", then " + cluster.answers());
        }
    }

    /**
     * There must be a serving leader at that time or shortly after: an epoch may be ending because of its number of
     * transactions.
     */
    private void requireLeader(long time) {
        cluster.run(time);
        for (long later = time + STEP; !isServed() && later <= time + A_MOMENT; later += STEP) {
            cluster.run(later);
        }
        if (!isServed()) {
            throw new Violation(
                    "Service",
                    "no member serves clients although all faults have ended:"
                            + cluster.view().describe());
        }
    }

    private boolean isServed() {
        OptionalInt leader = cluster.view().leader();
        return leader.isPresent() && cluster.view().isServing(leader.getAsInt());
    }

    /** Members are compared with the leader, so there must be one. */
    private void requireEqual() {
        if (cluster.view().leader().isEmpty()) {
            requireLeader(cluster.nowNanos());
            letCatchUp();
        }
        String difference = cluster.view().difference();
        if (difference != null) {
            throw new Violation("Equality", difference);
        }
    }
}

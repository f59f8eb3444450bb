package io.pinfold.simulator.liveness;

import static io.pinfold.testing.sim.SimCluster.MILLI;

import io.pinfold.client.AsyncClient;
import io.pinfold.testing.sim.EnsembleSetup;
import io.pinfold.testing.sim.FaultInjector;
import io.pinfold.testing.sim.Hardware;
import io.pinfold.testing.sim.SimCluster;
import io.pinfold.testing.sim.oracle.Violation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The ensemble and the clients of one run, and what may be expected of them at present. It advances the time, and meanwhile checks
 * what must hold at every moment. Confined to one thread.
 */
final class Stage {
    static final long SECOND = 1_000 * MILLI;
    static final long STEP = 20 * MILLI;

    /** The limit for steps that only prepare the run. */
    static final long SETUP = 120 * SECOND;

    static final int SNAPSHOT_EVERY = 60;

    private static final int BATCH_BYTES = 256 << 10;

    final Conditions conditions;
    final Hardware hardware = new Hardware();
    final SimCluster cluster;
    final FaultInjector faults;
    final Clients clients;
    final Readers readers;
    /** The oracles that were excused in this run. */
    final Set<String> excused = new TreeSet<>();
    /** The total time that each goal has taken. */
    final Map<String, Long> waitNanos = new TreeMap<>();

    Limits limits;
    int lastElected;

    /** How much longer everything may take, because the majority includes a member that has to catch up first. */
    long catchUpNanos;

    /** Whether the ensemble has a leader that it has no reason to replace. */
    boolean isStable;

    boolean isPausing;

    /** The member whose links were full, so that no commit could count on it; 0 for none. */
    int behindFullLink;

    /** If the lease was lost during an upload, how long that upload could queue on the links of the other members; otherwise 0. */
    long queueingAtLossNanos;

    /** For each election during recurring pauses, the leader that it deposed. */
    final List<Integer> deposedDuringPauses = new ArrayList<>();

    private long pauseNanos;

    Stage(long seed, Conditions conditions, @Nullable Consumer<String> story) {
        this.conditions = conditions;
        hardware.setMinSessionMillis(conditions.minSessionMillis());
        conditions.applyDistances(hardware);
        if (conditions.isSlowFromStart()) {
            conditions.applyThrottles(hardware);
        }
        // A member that needs the log must find it, and the leader must read it from the disk.
        int snapshotEvery = conditions.incident().needsLog() ? 100_000 : SNAPSHOT_EVERY;
        EnsembleSetup setup = new EnsembleSetup(
                conditions.voters(), 0, BATCH_BYTES, 4 << 20, 32 << 20, 3L << 30, snapshotEvery, 1, 4 << 20, 500, 0);
        this.cluster = SimCluster.on(hardware, seed, setup.withTurnLimitOf(seed));
        this.faults = new FaultInjector(cluster);
        this.clients = new Clients(cluster);
        this.readers = new Readers(cluster);
        this.limits = new Limits(hardware, cluster.members(), cluster.members());
        if (story != null) {
            cluster.narrate(story);
        }
        cluster.onNextElection(this::onElected);
    }

    /** From now on, only these members count for the limits. */
    void limitTo(List<Integer> usable) {
        limits = new Limits(hardware, cluster.members(), usable);
    }

    /** Throttles the hardware, and gives a leader with a slow disk the time to hand over. */
    void slowDown(List<Integer> usable) {
        conditions.applyThrottles(hardware);
        limitTo(usable);
        if (limits.isSlowLeader(leader())) {
            AsyncClient client =
                    clients.connect(usable, Clients.DEFAULT_SESSION).async();
            long end = cluster.nowNanos() + 4 * limits.slowestFsync() + limits.recovery();
            for (int i = 0; cluster.nowNanos() < end; i++) {
                var _ = Clients.store(client, "/early" + i + "-", 1, 0);
                pass(2 * Clients.WRITE_INTERVAL);
            }
            await("LeaderElected", "complete a handover", limits.recovery(), this::isServed);
        }
    }

    /** Waits until the writes that piled up are answered. From then on, the leader has to stay. */
    void settle() {
        int leader;
        do {
            leader = lastElected;
            long now = cluster.nowNanos();
            await("CommitRate", "answer the waiting writes", limits.recovery(), () -> clients.hasWrittenSince(now));
            isStable = true;
        } while (leader != lastElected); // more writes have piled up during a handover
    }

    void keepOnly(List<Integer> core, List<Integer> others, Consumer<Integer> fault) {
        // The leader may just have handed over, or have begun to.
        boolean mayHandOver = !core.contains(leader()) || limits.isSlowLeader(leader());
        limitTo(core);
        others.forEach(fault);
        isStable = catchUpNanos == 0 && !mayHandOver;
        settle();
    }

    int leader() {
        return cluster.view().leader().orElse(lastElected);
    }

    boolean isServed() {
        return cluster.view().leader().isPresent() && cluster.view().isServing(leader());
    }

    void pass(long nanos) {
        cluster.run(cluster.nowNanos() + nanos);
        long messageBytes = conditions.incident() == Incident.LARGE_WRITES ? Survival.LARGE_BYTES : BATCH_BYTES;
        for (int member : cluster.members()) {
            Readers.Staleness staleness = readers.takeMaxStaleness(member);
            long limit = staleness.nanos() == 0 ? 0 : limits.staleness(member, messageBytes);
            if (staleness.nanos() > limit) {
                require(
                        "Timeliness",
                        false,
                        staleness.withoutPausesNanos() <= limit,
                        "member " + member + " kept a client that lacked a write for " + staleness.nanos() / MILLI
                                + " ms");
            }
        }
    }

    void await(String check, String goal, long usualLimitNanos, BooleanSupplier isReached) {
        long begun = cluster.nowNanos();
        long limitNanos = usualLimitNanos + catchUpNanos;
        while (!isReached.getAsBoolean()) {
            if (cluster.nowNanos() - begun > limitNanos) {
                fail(check, "the members do not " + goal + " within " + limitNanos / MILLI + " ms");
            }
            pass(STEP);
        }
        waitNanos.merge(goal, cluster.nowNanos() - begun, Long::sum);
        cluster.say("the members " + goal + " in " + (cluster.nowNanos() - begun) / MILLI + " of " + limitNanos / MILLI
                + " ms");
    }

    void require(String check, boolean holds, String problem) {
        if (!holds) {
            fail(check, problem);
        }
    }

    /** Like {@link #require(String, boolean, String)}, but only counts a violation that the circumstances excuse. */
    void require(String check, boolean holds, boolean isExcused, String problem) {
        require(check, holds || isExcused, problem);
        if (!holds) {
            excused.add(check);
        }
    }

    /** Pauses a member, which can neither serve its clients nor send them away meanwhile. */
    void pause(int member, long nanos) {
        pauseNanos = nanos;
        faults.pause(member, nanos);
        readers.onPause(member, nanos);
    }

    private void fail(String check, String problem) {
        throw new Violation(
                check, problem + " (" + conditions + ")" + cluster.view().describe());
    }

    private void onElected(int member) {
        int former = lastElected;
        lastElected = member;
        cluster.onNextElection(this::onElected);
        if (isPausing) {
            deposedDuringPauses.add(former);
        }
        require(
                "LeaderKept",
                deposedDuringPauses.size() <= limits.electionsUntilBackoff(),
                "the pauses deposed the leaders " + deposedDuringPauses);
        boolean wasAdapting = isPausing
                && Collections.frequency(deposedDuringPauses, former) <= Limits.electionsToAdaptTo(pauseNanos);
        require(
                "LeaderKept",
                !isStable,
                wasAdapting || limits.with(member).isSlowLeader(former),
                "member " + member + " was elected although member " + former + " was healthy");
    }
}

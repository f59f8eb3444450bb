package io.pinfold.simulator.liveness;

import static io.pinfold.testing.sim.SimCluster.MILLI;

import io.pinfold.client.AsyncClient;
import io.pinfold.testing.sim.EnsembleSetup;
import io.pinfold.testing.sim.FaultInjector;
import io.pinfold.testing.sim.Hardware;
import io.pinfold.testing.sim.SimCluster;
import io.pinfold.testing.sim.oracle.Violation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One run of the liveness mode. Confined to one thread. */
final class LivenessRun {
    private static final long SECOND = 1_000 * MILLI;
    private static final long STEP = 20 * MILLI;
    /** The limit for steps that only prepare the run. */
    private static final long SETUP = 120 * SECOND;

    private static final int SNAPSHOT_EVERY = 60;
    private static final int LARGE_BYTES = 1_000_000;
    private static final int STORED_ZNODES = 400;
    private static final int STORED_BYTES = 50_000;
    /** A leader and its followers learn from a few pauses each. */
    private static final int PAUSES_TO_ADAPT = 12;

    private final Conditions conditions;
    private final Hardware hardware = new Hardware();
    private final SimCluster cluster;
    private final FaultInjector faults;
    private final Clients clients;
    private Limits limits;

    private int lastElected;
    /** Whether the ensemble has a leader that it has no reason to replace. */
    private boolean isStable;

    private boolean isPausing;
    /** Pauses about as long as the timeout may cause their first election late, and only then does the timeout grow. */
    private int electionsDuringPauses;

    LivenessRun(long seed, Conditions conditions, @Nullable Consumer<String> story) {
        this.conditions = conditions;
        conditions.applyDistances(hardware);
        if (conditions.isSlowFromStart()) {
            conditions.applyThrottles(hardware);
        }
        // A member that needs the log must find it, and the leader must read it from the disk.
        int snapshotEvery = conditions.incident() == Incident.LONG_ABSENCE ? 100_000 : SNAPSHOT_EVERY;
        EnsembleSetup setup = new EnsembleSetup(
                conditions.voters(), 0, 256 << 10, 4 << 20, 32 << 20, 3L << 30, snapshotEvery, 1, 4 << 20, 500, 0);
        this.cluster = SimCluster.on(hardware, seed, setup);
        this.faults = new FaultInjector(cluster);
        this.clients = new Clients(cluster);
        this.limits = new Limits(hardware, cluster.members(), cluster.members());
        if (story != null) {
            cluster.narrate(story);
        }
        cluster.onNextElection(this::onElected);
    }

    /** Fails with a {@link Violation} if the ensemble makes too little progress. {@return the ensemble at the end} */
    SimCluster run() {
        cluster.say(conditions.toString());
        await("LeaderElected", "found the ensemble", 4 * limits.slowestFsync() + 2 * limits.election(), this::isServed);
        await(
                "CatchUp",
                "give each founder its vote",
                SETUP,
                () -> cluster.members().stream().allMatch(cluster.view()::isReady));
        isStable = true;
        if (conditions.incident().needsCatchUp()) {
            catchUp();
        } else {
            survive();
        }
        requireSteadyProgress();
        requireEqualAtTheEnd();
        return cluster;
    }

    // ---- incidents ----

    private void survive() {
        CompletableFuture<?> lease = clients.hold(cluster.members());
        await("ClientConnects", "grant a lease", SETUP, lease::isDone);
        slowDown(cluster.members());
        List<Integer> core = chooseCore();
        CompletableFuture<?> writer = clients.startWriting(core);
        await("ClientConnects", "serve a writer", limits.connect() + limits.recovery(), writer::isDone);
        pass(2 * limits.write());
        List<Integer> others = new ArrayList<>(cluster.members());
        others.removeAll(core);
        cluster.say("the core is " + core + ": " + conditions.incident());
        switch (conditions.incident()) {
            case LEADER_KILLED -> loseLeader(core, () -> others.forEach(faults::kill));
            case LEADER_POWERED_OFF -> loseLeader(core, () -> others.forEach(faults::powerOff));
            case LEADER_PAUSED -> loseLeader(cluster.members(), () -> faults.pause(leader(), 1_500 * MILLI));
            case LEADER_CUT_OFF -> loseLeader(core, () -> others.forEach(member -> cutOff(member, true)));
            case MINORITY_FAILS -> loseMinority(core, others);
            case REPEATED_PAUSES -> pauseRepeatedly(core, others);
            case DISKS_STALL -> stallDisks();
            case LARGE_WRITES -> writeLargeValues(core, others);
            default -> connectLate();
        }
    }

    /** Throttles the hardware, and gives a leader with a slow disk the time to hand over. */
    private void slowDown(List<Integer> usable) {
        conditions.applyThrottles(hardware);
        limits = new Limits(hardware, cluster.members(), usable);
        if (limits.isSlowLeader(leader())) {
            AsyncClient client =
                    clients.connect(usable, Clients.DEFAULT_SESSION).async();
            long end = cluster.nowNanos() + 4 * limits.slowestFsync() + limits.recovery();
            for (int i = 0; cluster.nowNanos() < end; i++) {
                var unused = Clients.store(client, "/early" + i + "-", 1, 0);
                pass(2 * Clients.WRITE_INTERVAL);
            }
            await("LeaderElected", "complete a handover", limits.recovery(), this::isServed);
        }
    }

    private List<Integer> chooseCore() {
        List<Integer> core = new ArrayList<>(cluster.members());
        core.remove(Integer.valueOf(leader()));
        int followers = conditions.voters() / 2 + (conditions.incident().replacesLeader ? 1 : 0);
        while (core.size() > followers) {
            core.remove(cluster.below("core", core.size()));
        }
        if (!conditions.incident().replacesLeader) {
            core.add(leader());
        }
        return core;
    }

    private void loseLeader(List<Integer> usable, Runnable fault) {
        isStable = false;
        limits = new Limits(hardware, cluster.members(), usable);
        long begun = cluster.nowNanos();
        int former = leader();
        fault.run();
        await("LeaderElected", "elect a leader", limits.election(), () -> isServed() && usable.contains(leader()));
        cluster.say("member " + leader() + " follows member " + former + " as the leader");
        await("CommitRate", "commit a write", limits.recovery(), () -> clients.hasWrittenSince(begun + SECOND));
        settle();
    }

    /** Waits until the writes that piled up are answered. From then on, the leader has to stay. */
    private void settle() {
        int leader;
        do {
            leader = lastElected;
            long now = cluster.nowNanos();
            await("CommitRate", "answer the waiting writes", limits.recovery(), () -> clients.hasWrittenSince(now));
            isStable = true;
        } while (leader != lastElected); // more writes have piled up during a handover
    }

    /** @param isComplete whether each link loses at least one direction */
    private void cutOff(int member, boolean isComplete) {
        for (int other : cluster.members()) {
            int directions = isComplete ? 1 + cluster.below("cut", 3) : cluster.below("cut", 4);
            if ((directions & 1) != 0) {
                faults.cut(member, other, 100 * SETUP);
            }
            if ((directions & 2) != 0) {
                faults.cut(other, member, 100 * SETUP);
            }
        }
    }

    /** The leader is in the core, so it has to stay. A client of a member that is cut off may be slow, but the writer is not one. */
    private void loseMinority(List<Integer> core, List<Integer> others) {
        keepOnly(core, others, member -> {
            switch (cluster.below("minority", 4)) {
                case 0 -> faults.powerOff(member);
                case 1 -> faults.pause(member);
                default -> cutOff(member, false);
            }
        });
    }

    private void keepOnly(List<Integer> core, List<Integer> others, Consumer<Integer> fault) {
        limits = new Limits(hardware, cluster.members(), core);
        others.forEach(fault);
        isStable = core.contains(leader()); // it may just have handed over
        settle();
    }

    private void pauseRepeatedly(List<Integer> core, List<Integer> others) {
        keepOnly(core, others, faults::kill);
        isStable = false;
        isPausing = true;
        int member = core.get(cluster.below("pause", core.size()));
        long length = (200 + cluster.below("pause", 1_300)) * MILLI;
        long period = length + (1_000 + cluster.below("pause", 2_000)) * MILLI;
        cluster.say("member " + member + " is paused for " + length / MILLI + " ms every " + period / MILLI + " ms");
        pause(member, length, period);
        pass(PAUSES_TO_ADAPT * period + limits.election());
        settle();
    }

    private void pause(int member, long length, long period) {
        if (isPausing) {
            faults.pause(member, length);
            cluster.after(period, () -> pause(member, length, period));
        }
    }

    private void stallDisks() {
        long stall = (3 + cluster.below("stall", 40)) * SECOND;
        long failures = clients.failures();
        boolean mayHandOver = limits.isSlowLeader(leader());
        hardware.stallDisksUntil(cluster.nowNanos() + stall);
        pass(stall);
        long end = cluster.nowNanos();
        long limit = 2 * limits.write() + (mayHandOver ? limits.election() : 0);
        await("CommitRate", "write after a stall", limit, () -> clients.hasWrittenSince(end));
        require("ConnectionKept", mayHandOver || clients.failures() == failures, "a write failed during the stall");
    }

    private void writeLargeValues(List<Integer> core, List<Integer> others) {
        keepOnly(core, others, faults::kill);
        int member = core.get(cluster.below("large", core.size()));
        int count = 3 + cluster.below("large", 14);
        AsyncClient bulk =
                clients.connect(List.of(member), Clients.DEFAULT_SESSION).async();
        AsyncClient bystander =
                clients.connect(List.of(member), Clients.DEFAULT_SESSION).async();
        CompletableFuture<?> ready = CompletableFuture.allOf(bulk.sync("/"), bystander.sync("/"));
        await("ClientConnects", "open a session", limits.connect(), ready::isDone);
        CompletableFuture<?> stored = Clients.store(bulk, "/large", count, LARGE_BYTES);
        // The values cross two links if the member forwards them, and a window of 4 MB waits for each fsync.
        long end =
                cluster.nowNanos() + 2 * limits.transmit((long) count * LARGE_BYTES) + (2 + count / 2) * limits.write();
        pass(Clients.WRITE_INTERVAL);
        CompletableFuture<?> small = Clients.store(bystander, "/small", 1, 0);
        long behind = limits.transmit(8L * LARGE_BYTES) + 4 * limits.write();
        if (member != leader()) {
            await("BusyPeer", "commit a small write beside large ones", behind, small::isDone);
        }
        await("BusyPeer", "commit large writes", end - cluster.nowNanos(), stored::isDone);
        require("BusyPeer", !stored.isCompletedExceptionally(), "a large write failed");
        for (int i = 0; i < count; i++) { // or each further snapshot would cost as much as all else in the run
            var unused = bulk.set("/large" + i, new byte[0], -1);
        }
        settle();
    }

    private void connectLate() {
        AsyncClient client =
                clients.connect(cluster.members(), Duration.ofSeconds(10)).async();
        CompletableFuture<?> opened = client.exists("/", null);
        await("ClientConnects", "open a session of 10 s", limits.connect() + limits.election(), opened::isDone);
    }

    private void catchUp() {
        List<Integer> usable = new ArrayList<>(cluster.members());
        usable.remove(Integer.valueOf(leader()));
        int absent = usable.remove(cluster.below("absent", usable.size()));
        usable.add(leader());
        faults.kill(absent);
        AsyncClient loader =
                clients.connect(List.of(leader()), Clients.DEFAULT_SESSION).async();
        CompletableFuture<?> stored = Clients.store(loader, "/stored", STORED_ZNODES, STORED_BYTES);
        await("CommitRate", "store the data", SETUP, stored::isDone);
        if (conditions.incident() == Incident.NEW_DISK) {
            int before = cluster.view().snapshots(leader());
            for (int i = 0; i < 2 * STORED_ZNODES; i++) {
                var unused = loader.set("/", new byte[0], -1);
            }
            await("LogSize", "take a snapshot", SETUP, () -> cluster.view().snapshots(leader()) > before);
            pass(SECOND + 4 * limits.roundTrip());
            faults.wipeDisk(absent);
        }
        pass(SECOND + 2 * limits.roundTrip());
        slowDown(usable);
        CompletableFuture<?> writer = clients.startWriting(usable);
        await("ClientConnects", "serve a writer", limits.connect() + limits.recovery(), writer::isDone);
        long applied = cluster.view().applied().get(leader() - 1);
        long limit = limits.catchUp(absent, leader(), (long) STORED_ZNODES * STORED_BYTES);
        cluster.say("member " + absent + " comes back: " + conditions.incident());
        faults.start(absent);
        limits = new Limits(hardware, cluster.members(), cluster.members());
        await(
                "CatchUp",
                "bring member " + absent + " up to date",
                limit,
                () -> cluster.view().isVoting(absent)
                        && cluster.view().applied().get(absent - 1) >= applied);
        pass(16
                * hardware.fsyncNanos(
                        absent)); // it applies entries before it has stored them, and speeds up no commit until then
        settle();
    }

    // ---- checks ----

    private void requireSteadyProgress() {
        List<Integer> before =
                cluster.members().stream().map(cluster.view()::snapshots).toList();
        long writes = clients.writes();
        long duration = 10 * SECOND + 10 * limits.slowestFsync() + 2 * limits.write();
        long end = cluster.nowNanos() + duration;
        long longest = 0;
        int elections = electionsDuringPauses;
        boolean mayHandOver = false;
        while (cluster.nowNanos() < end) {
            mayHandOver |= limits.isSlowLeader(lastElected) || electionsDuringPauses > elections;
            longest = Math.max(longest, clients.longestWaitNanos());
            pass(STEP);
        }
        long limit =
                limits.write() + (isPausing ? 2 * SECOND + limits.write() : 0) + (mayHandOver ? limits.election() : 0);
        require("CommitRate", longest <= limit, "a write waited for " + longest / MILLI + " ms, not " + limit / MILLI);
        long expected = (duration - limit) / Clients.WRITE_INTERVAL;
        require("CommitRate", clients.writes() - writes >= expected, "fewer than " + expected + " writes succeeded");
        for (int member : limits.usable()) {
            boolean hasTaken = cluster.view().snapshots(member) > before.get(member - 1);
            // With so many znodes, a snapshot is not due yet.
            require("LogSize", hasTaken || !isSnapshotDue(expected), "member " + member + " takes no snapshot");
        }
        int inARow = isPausing ? 2 : 1; // a leader doubles its timeout twice until it outlasts the longest pause
        require("LeaseKept", !clients.hasLostLease() || !limits.allowsLeases(inARow), "a client lost its lease");
    }

    private boolean isSnapshotDue(long writes) {
        return !conditions.incident().needsCatchUp()
                && writes >= 2L * Math.max(SNAPSHOT_EVERY, cluster.view().znodes());
    }

    private void requireEqualAtTheEnd() {
        isStable = false;
        isPausing = false;
        clients.stopWriting();
        faults.heal();
        pass(SECOND);
        for (long waited = 0;
                !isServed() || cluster.view().applied().stream().distinct().count() > 1;
                waited += SECOND) {
            require("CatchUp", waited < SETUP, "the members do not become equal");
            pass(SECOND);
        }
        String difference = cluster.view().difference();
        require("Equality", difference == null, String.valueOf(difference));
    }

    private void onElected(int member) {
        int former = lastElected;
        lastElected = member;
        cluster.onNextElection(this::onElected);
        electionsDuringPauses += isPausing ? 1 : 0;
        require(
                "LeaderKept",
                !isStable || (isPausing && electionsDuringPauses == 1) || limits.isSlowLeader(former),
                "member " + member + " was elected although member " + former + " was healthy");
    }

    private int leader() {
        return cluster.view().leader().orElse(lastElected);
    }

    private boolean isServed() {
        return cluster.view().leader().isPresent() && cluster.view().isServing(leader());
    }

    private void pass(long nanos) {
        cluster.run(cluster.nowNanos() + nanos);
    }

    private void await(String check, String goal, long limitNanos, BooleanSupplier isReached) {
        long begun = cluster.nowNanos();
        while (!isReached.getAsBoolean()) {
            require(
                    check,
                    cluster.nowNanos() - begun <= limitNanos,
                    "the members do not " + goal + " within " + limitNanos / MILLI + " ms");
            pass(STEP);
        }
        cluster.say("the members " + goal + " in " + (cluster.nowNanos() - begun) / MILLI + " of " + limitNanos / MILLI
                + " ms");
    }

    private void require(String check, boolean holds, String problem) {
        if (!holds) {
            throw new Violation(
                    check, problem + " (" + conditions + ")" + cluster.view().describe());
        }
    }
}

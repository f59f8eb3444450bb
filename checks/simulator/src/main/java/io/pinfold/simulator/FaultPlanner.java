package io.pinfold.simulator;

import io.pinfold.simulator.Fault.Kind;
import io.pinfold.testing.sim.EnsembleSetup;
import io.pinfold.testing.sim.SimCluster;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Creates the plan of a seed: an ensemble, and faults of a few kinds with a random frequency. A plan does not contain
 * all kinds, because some faults hide the effects of others. Confined to the thread that uses it.
 */
public final class FaultPlanner {
    private static final long FIRST_MILLIS = 1500;
    private static final long LAST_MILLIS = 13_000;
    /** Kinds that are not part of the random faults. */
    private static final Set<Kind> APART =
            EnumSet.of(Kind.DISASTER, Kind.RECONFIGURE, Kind.BAD_SECTOR, Kind.FORMER_DISK);

    private static final List<Kind> TASKS = Arrays.stream(Kind.values())
            .filter(kind -> kind.isTask() && !kind.isEdit())
            .toList();

    private static final List<Kind> EDITS =
            Arrays.stream(Kind.values()).filter(Kind::isEdit).toList();
    /** Faults that do not happen by chance while operators replace disks and members, or too many disks could be lost at once. */
    private static final Set<Kind> OPERATED =
            EnumSet.of(Kind.DISASTER, Kind.RECONFIGURE, Kind.BAD_SECTOR, Kind.FORMER_DISK, Kind.WIPE, Kind.ROT);

    /** Members whose disks may be damaged or emptied; a minority, so that all data survives on the others. */
    private final List<Integer> victims = new ArrayList<>();

    private final long seed;
    private EnsembleSetup setup;
    private final List<Fault> faults = new ArrayList<>();
    private long counter;

    private FaultPlanner(long seed, boolean small) {
        this.seed = seed;
        this.setup = small ? setup().withThreeAndTwo() : setup();
        int first = 1 + below(setup.voters());
        for (int i = 0; i < (setup.voters() - 1) / 2; i++) {
            victims.add(1 + (first + i) % setup.voters());
        }
    }

    /**
     * {@return the plan of a seed}
     *
     * @param seed the seed
     */
    public static FaultPlan of(long seed) {
        FaultPlanner planner = new FaultPlanner(seed, false);
        planner.scatter();
        planner.stage();
        planner.wearDisks();
        planner.operate();
        planner.faults.sort(Comparator.comparingLong(Fault::atMillis));
        return new FaultPlan(seed, planner.setup, planner.faults);
    }

    /**
     * {@return a plan that repeats one scenario, with three voters and two spare members}
     *
     * @param seed the seed
     * @param scenario the scenario
     */
    static FaultPlan insisting(long seed, FaultScenario scenario) {
        FaultPlanner planner = new FaultPlanner(seed, true);
        planner.insist(scenario);
        planner.faults.sort(Comparator.comparingLong(Fault::atMillis));
        return new FaultPlan(seed, planner.setup, planner.faults);
    }

    private int below(int bound) {
        return (int) Long.remainderUnsigned(SimCluster.mix(seed, "plan", counter++), bound);
    }

    private boolean oneIn(int many) {
        return below(many) == 0;
    }

    private EnsembleSetup setup() {
        int voters = oneIn(8) ? 1 : oneIn(4) ? 5 : 3;
        int spares = voters > 1 && oneIn(4) ? 2 : 0;
        boolean tiny = oneIn(3);
        return new EnsembleSetup(
                        voters,
                        spares,
                        tiny ? 1 : oneIn(2) ? 4000 : 100_000,
                        tiny ? 1 : 20_000,
                        oneIn(2) ? 2000 : 20_000,
                        oneIn(4) ? 50 : 3L << 30,
                        20 << below(5),
                        1 + below(3),
                        16 << 10 + below(3),
                        oneIn(2) ? 0 : 1000,
                        lateMicros())
                .withTurnLimitOf(seed);
    }

    /** A third of the seeds have delayed callbacks; drawn independently of the rest. */
    private int lateMicros() {
        long drawn = SimCluster.mix(seed, "late", 0);
        return Long.remainderUnsigned(drawn, 3) == 0 ? 100 << Long.remainderUnsigned(drawn >>> 8, 8) : 0;
    }

    /** Adds random faults. */
    private void scatter() {
        List<Kind> kinds = new ArrayList<>();
        for (Kind kind : Kind.values()) {
            if (!APART.contains(kind) && !kind.isTask() && oneIn(3)) {
                kinds.add(kind);
            }
        }
        int everyMillis = 200 << below(5);
        for (long at = FIRST_MILLIS; at < LAST_MILLIS && !kinds.isEmpty(); at += everyMillis / 2 + below(everyMillis)) {
            Fault fault = fault(at, kinds.get(below(kinds.size())));
            if (isAllowed(fault)) {
                faults.add(fault);
            }
        }
        if (setup.spares() > 0) {
            for (long at = FIRST_MILLIS + below(3000); at < LAST_MILLIS; at += 1000 + below(5000)) {
                faults.add(reconfiguration(at));
            }
        }
    }

    private Fault fault(long at, Kind kind) {
        int member = oneIn(3) ? -below(2) : 1 + below(setup.members());
        long millis = 1L << below(12);
        int detail = switch (kind) {
            case SLOW_NET -> 5 << below(4);
            case WALL -> below(2 * 1440) - 1440;
            case POWER_IN_CALL -> below(40);
            default -> member == Fault.NEXT_LEADER ? below(60) : below(1000);
        };
        if (kind == Kind.WIPE || kind == Kind.ROT) {
            member = victims.isEmpty() ? 0 : victims.get(below(victims.size()));
        }
        return new Fault(at, kind, member, 1 + below(setup.members()), millis, detail);
    }

    /** The disk of a single server stays intact, because nothing could restore its data. */
    private boolean isAllowed(Fault fault) {
        return fault.kind() != Kind.WIPE && fault.kind() != Kind.ROT || !victims.isEmpty();
    }

    /** The members with emptied disks are never half of the voters: that would be a disaster. */
    private Fault reconfiguration(long at) {
        int bits = 0;
        int count = 0;
        int emptied = 0;
        for (int id = 1; id <= setup.members(); id++) {
            if (below(2) == 0) {
                bits |= 1 << id;
                count++;
                emptied += victims.contains(id) ? 1 : 0;
            }
        }
        if (count < 3 || emptied * 2 >= count) {
            bits = (1 << 1 + setup.voters()) - 2;
        }
        return new Fault(at, Kind.RECONFIGURE, Fault.LEADER, 0, 0, bits);
    }

    /**
     * A quarter of the seeds have unreadable sectors, or disks that alternate with former ones; drawn independently of
     * the rest.
     */
    private void wearDisks() {
        if (victims.isEmpty() || fromDisks(0, 4) != 0 || faults.stream().anyMatch(f -> f.kind() == Kind.DISASTER)) {
            return;
        }
        int count = 1 + fromDisks(1, 8);
        for (int i = 1; i <= count; i++) {
            int victim = victims.get(fromDisks(3 * i, victims.size()));
            long at = FIRST_MILLIS + fromDisks(3 * i + 1, (int) (LAST_MILLIS - FIRST_MILLIS));
            int detail = fromDisks(3 * i + 2, 1000);
            if (detail % 4 == 0) {
                faults.add(new Fault(at, Kind.WIPE, victim, 0, detail / 4, 0));
                faults.add(new Fault(at + 2 * detail, Kind.FORMER_DISK, victim, 0, detail / 8, 0));
            } else {
                faults.add(new Fault(at, Kind.BAD_SECTOR, victim, 0, 0, detail));
            }
        }
    }

    private int fromDisks(int number, int bound) {
        return (int) Long.remainderUnsigned(SimCluster.mix(seed, "disks", number), bound);
    }

    /**
     * A third of the seeds have operators, and half of these no other faults; drawn independently of the rest. A single server grows
     * without other faults: if it begins with an empty disk while no other member can be reached, it begins anew.
     */
    private void operate() {
        if (fromOperators(0, 3) != 0) {
            return;
        }
        if (setup.voters() == 1 || fromOperators(1, 2) == 0) {
            faults.clear();
        }
        faults.removeIf(fault -> OPERATED.contains(fault.kind()));
        setup = setup.withSpares(setup.voters() == 5 ? 0 : 2);
        int number = 2;
        for (long at = FIRST_MILLIS; at < LAST_MILLIS - 1000; at += 200 + fromOperators(number++, 1500)) {
            Kind kind = task(number++);
            int member = 1 + fromOperators(number++, setup.members());
            int other = 1 + fromOperators(number++, setup.members());
            long down = 1L << fromOperators(number++, 11);
            faults.add(new Fault(at, kind, member, other, down, fromOperators(number++, 1000)));
        }
    }

    /** In half of the seeds with operators, a third of the tasks edit the files; drawn independently of the rest. */
    private Kind task(int number) {
        boolean isEdit = fromOperators(-1, 2) == 0 && fromOperators(-2 * number, 3) == 0;
        return isEdit
                ? EDITS.get(fromOperators(-2 * number - 1, EDITS.size()))
                : TASKS.get(fromOperators(number, TASKS.size()));
    }

    private int fromOperators(int number, int bound) {
        return (int) Long.remainderUnsigned(SimCluster.mix(seed, "operators", number), bound);
    }

    /** Adds scenarios that random faults would rarely produce. */
    private void stage() {
        if (setup.voters() == 1) {
            return;
        }
        if (oneIn(6)) {
            insist(FaultScenario.values()[below(FaultScenario.values().length)]);
        }
        int scenes = below(4);
        for (int i = 0; i < scenes; i++) {
            play(
                    FaultScenario.values()[below(FaultScenario.values().length)],
                    FIRST_MILLIS + below((int) LAST_MILLIS - 5500));
        }
        if (oneIn(25)) {
            faults.removeIf(fault ->
                    fault.kind() == Kind.WIPE || fault.kind() == Kind.ROT); // some members must keep their data
            faults.add(new Fault(5000 + below(4000), Kind.DISASTER, 1 + below(setup.voters()), 0, 4000, 0));
        }
    }

    /** Repeats a scenario until the end of the run. */
    private void insist(FaultScenario scenario) {
        for (long at = FIRST_MILLIS; at < LAST_MILLIS - 3000; at += 2500 + below(2000)) {
            play(scenario, at);
        }
    }

    private void play(FaultScenario scenario, long at) {
        FaultScenario.Score score = new FaultScenario.Score(setup, victims, at, this::below);
        scenario.play(score);
        faults.addAll(score.faults());
    }
}

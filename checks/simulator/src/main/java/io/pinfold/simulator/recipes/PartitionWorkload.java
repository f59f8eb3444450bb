package io.pinfold.simulator.recipes;

import io.pinfold.groups.Partition;
import io.pinfold.groups.Partitioner;
import io.pinfold.simulator.Holders.Claim;
import io.pinfold.testing.sim.SimContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Programs that divide resources among them, join and leave, and release resources slowly. Confined to the simulation
 * thread.
 */
final class PartitionWorkload implements RecipeWorkload {
    static final String ALL_OWNED = "PartitionsAllOwned";
    static final String BALANCED = "PartitionsBalanced";
    static final String TOLD_IN_TURN = "PartitionsToldInTurn";
    private static final String PATH = "/partitions/orders";
    private static final int PROGRAMS = 3;
    private static final int COMINGS = 60;
    private static final int LATE = 300;
    private static final Duration SETTLE = Duration.ofMillis(300);

    private final WorkloadContext context;
    private final SimContext simContext;
    private final Set<String> resources = new TreeSet<>();
    private final ProgramGroup programs = new ProgramGroup();
    private final TreeMap<String, Partitioner> partitioners = new TreeMap<>();
    /** How many of four processes are balanced on average. Between none and all, restarts act as deployments. */
    private final int balancedOfFour;

    private final Set<String> unbalanced = new TreeSet<>();
    private int comings;
    private int assigned;

    PartitionWorkload(WorkloadContext context) {
        this.context = context;
        this.simContext = context.environment();
        // The names decide how uneven the default distribution is.
        for (int i = 5 + simContext.below("partition.resources", 4); i > 0; i--) {
            resources.add("r" + simContext.below("partition.name", 1000));
        }
        this.balancedOfFour = List.of(0, 3, 4).get(simContext.below("partition.balanced", 3));
        for (int i = 0; i < PROGRAMS; i++) {
            programs.add(new Program(simContext, "owner" + i, this::join));
        }
    }

    private void join(ProgramRun run) {
        partitioners.remove(run.name());
        Map<String, Partition> mine = new HashMap<>();
        Partitioner.Builder builder = Partitioner.builder(run.client(), PATH);
        if (run.below("balanced", 4) < balancedOfFour) {
            builder.balanced();
            unbalanced.remove(run.name());
        } else {
            unbalanced.add(run.name());
        }
        builder.resources(resources)
                .settleFor(SETTLE)
                .onAssigned(partition -> assigned(run, mine, partition))
                .onRevoking(partition -> revoking(run, mine, partition))
                .joinAsync(run.name())
                .whenComplete((partitioner, failure) -> {
                    if (partitioner == null) {
                        run.after(100, () -> join(run)); // an earlier process is still a member
                    } else {
                        partitioners.put(run.name(), partitioner);
                        run.within("stay", 4000, () -> act(run, partitioner));
                    }
                });
    }

    private void assigned(ProgramRun run, Map<String, Partition> mine, Partition partition) {
        assigned++;
        String resource = partition.resource();
        if (mine.put(resource, partition) != null) {
            simContext.violated(TOLD_IN_TURN, run.holder() + " was assigned " + resource + " again");
        }
        context.holders().gained("partition " + resource, run.holder(), partition.fencingToken(), () -> {
            boolean returned = !partition.equals(mine.get(resource));
            if (context.has(Mistake.USED_AFTER_REVOKING)) {
                return run.isOver() || returned ? Claim.OVER : Claim.HELD;
            }
            return returned ? Claim.OVER : LeaseClaims.of(run, partition.lease().state());
        });
        RandomCrash.survived(run);
    }

    private void revoking(ProgramRun run, Map<String, Partition> mine, Partition partition) {
        if (!partition.equals(mine.get(partition.resource()))) {
            simContext.violated(TOLD_IN_TURN, run.holder() + " must release " + partition + ", which it does not own");
        }
        if (!run.isCalm() && run.oneIn("slow", 4)) {
            run.holdUp(run.below("closing", 500)); // the callback returns only after this
        }
        run.after(context.has(Mistake.USED_AFTER_REVOKING) ? LATE : 0, () -> {
            mine.remove(partition.resource(), partition);
            context.holders().poll();
        });
    }

    private void act(ProgramRun run, Partitioner partitioner) {
        if (!RandomCrash.survived(run) || run.isCalm() || ++comings > COMINGS) {
            return;
        }
        if (run.oneIn("leave", 2)) {
            partitioners.remove(run.name());
            partitioner.closeAsync().whenComplete((left, failure) -> run.within("away", 2000, () -> join(run)));
        } else {
            run.within("stay", 4000, () -> act(run, partitioner));
        }
    }

    @Override
    public ProgramGroup programs() {
        return programs;
    }

    @Override
    public void requireDone() {
        List<String> owned = new ArrayList<>();
        partitioners.values().forEach(partitioner -> owned.addAll(partitioner.owned()));
        owned.sort(null);
        if (!owned.equals(List.copyOf(resources))) {
            simContext.violated(ALL_OWNED, "at the end " + partitioners.values() + " own " + owned);
        }
        var shares = partitioners.values().stream()
                .mapToInt(member -> member.owned().size())
                .summaryStatistics();
        if (unbalanced.isEmpty() && shares.getMax() - shares.getMin() > 1) {
            simContext.violated(BALANCED, "at the end the shares are " + partitioners.values());
        }
    }

    @Override
    public long successes() {
        return assigned;
    }
}

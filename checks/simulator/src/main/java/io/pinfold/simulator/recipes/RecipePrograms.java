package io.pinfold.simulator.recipes;

import io.pinfold.simulator.Holders;
import io.pinfold.simulator.MixedClients;
import io.pinfold.simulator.Workload;
import io.pinfold.testing.sim.SimContext;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Programs of a few random families, sometimes with other clients. Confined to the simulation thread. */
public final class RecipePrograms implements Workload {
    private static final long MILLI = 1_000_000;
    private static final long POLL_INTERVAL = 20 * MILLI;
    private static final int MOST_FAMILIES = 2;
    private static final int OTHERS_ONE_IN = 8;

    private final SimContext context;
    private final Holders holders;
    private final TreeMap<RecipeFamily, RecipeWorkload> families = new TreeMap<>();
    private final List<Workload> others = new ArrayList<>();

    private RecipePrograms(SimContext context, Set<RecipeFamily> among, @Nullable Mistake mistake) {
        this.context = context;
        this.holders = new Holders(context);
        WorkloadContext workloadContext = new WorkloadContext(context, holders, mistake);
        for (RecipeFamily family : mistake == null ? chosen(context, among) : EnumSet.of(mistake.family())) {
            families.put(family, family.in(workloadContext));
        }
        if (context.below("others", OTHERS_ONE_IN) == 0) {
            others.add(new MixedClients(context));
        }
    }

    /**
     * {@return a factory for programs of a few families}
     *
     * @param among the families from which the seed chooses
     */
    public static Workload.Maker of(Set<RecipeFamily> among) {
        return context -> in(context, among);
    }

    /**
     * {@return a factory for programs with a mistake}
     *
     * @param mistake the mistake
     */
    public static Workload.Maker with(Mistake mistake) {
        return context -> new RecipePrograms(context, Set.of(), mistake);
    }

    /**
     * {@return programs of a few families, not started yet}
     *
     * @param context the simulation
     * @param among the families from which the seed chooses
     */
    public static RecipePrograms in(SimContext context, Set<RecipeFamily> among) {
        return new RecipePrograms(context, among, null);
    }

    /** Each family is chosen independently, so that another set of families changes little. */
    private static Set<RecipeFamily> chosen(SimContext context, Set<RecipeFamily> among) {
        List<RecipeFamily> order = new ArrayList<>(EnumSet.copyOf(among));
        TreeMap<RecipeFamily, Long> draws = new TreeMap<>();
        order.forEach(family -> draws.put(family, context.draw("family." + family)));
        order.sort(Comparator.comparing(draws::get));
        int many = 1 + context.below("families", MOST_FAMILIES);
        return EnumSet.copyOf(order.subList(0, Math.min(many, order.size())));
    }

    /** {@return the number of successful operations, by family} */
    public TreeMap<RecipeFamily, Long> successes() {
        TreeMap<RecipeFamily, Long> successes = new TreeMap<>();
        families.forEach((family, workload) -> successes.put(family, workload.successes()));
        return successes;
    }

    @Override
    public void start() {
        others.forEach(Workload::start);
        families.values().forEach(RecipeWorkload::start);
        pollHolders();
    }

    private void pollHolders() {
        holders.poll();
        context.after(POLL_INTERVAL, this::pollHolders);
    }

    @Override
    public void calm() {
        others.forEach(Workload::calm);
        families.values().forEach(RecipeWorkload::calm);
    }

    @Override
    public void requireDone() {
        others.forEach(Workload::requireDone);
        families.values().forEach(RecipeWorkload::requireDone);
    }

    @Override
    public void end() {
        families.values().forEach(RecipeWorkload::end);
    }
}

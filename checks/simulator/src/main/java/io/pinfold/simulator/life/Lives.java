package io.pinfold.simulator.life;

import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lives with one seed after the other, each of which counts the objects of the whole process. Confined to one thread.
 *
 * @param days how long each life lasts
 * @param keepsGoing whether to go on with the next seed when a promise was broken
 * @param story receives what happens; null for nobody
 */
public record Lives(int days, boolean keepsGoing, @Nullable Consumer<String> story) {
    /**
     * Runs seeds, and prints the result of each. With even ones, some processes use a released library. Blocks.
     *
     * @param out receives the results
     * @param first the first seed
     * @param goesOn whether to begin another one; not asked before the first
     * @return whether all promises were kept
     */
    public boolean run(PrintWriter out, long first, BooleanSupplier goesOn) {
        boolean kept = true;
        long seed = first;
        do {
            List<BrokenPromise> broken = live(seed);
            if (broken.isEmpty()) {
                out.println(String.format(Locale.ROOT, "seed %d: all promises were kept, days: %d", seed, days));
            } else {
                kept = false;
                out.println("seed " + seed + ": broken promises, the first one first");
                broken.forEach(promise -> out.println("  " + promise));
                out.println("again: ./pinfold sim --days " + days + " --seed " + seed + " --story");
            }
            seed++;
        } while ((kept || keepsGoing) && goesOn.getAsBoolean());
        return kept;
    }

    private List<BrokenPromise> live(long seed) {
        try {
            ReleasedLibrary released = seed % 2 == 0 ? ReleasedLibrary.load() : null;
            return Life.live(seed, days, released, story == null ? line -> {} : story);
        } catch (Exception | AssertionError e) { // whatever the failure is, it is the result of this seed
            return List.of(new BrokenPromise("The simulation ends", LifeWorld.trace(e)));
        }
    }
}

package io.pinfold.simulator.liveness;

import io.pinfold.simulator.SeedRunner;
import io.pinfold.testing.sim.SimCluster;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Runs of the liveness mode, whose conditions are created from seeds. Thread-safe. */
public final class LivenessRuns implements SeedRunner.Trial {
    private final LongFunction<String> again;
    private final Excuses excuses = new Excuses();

    /**
     * Prepares the runs.
     *
     * @param again returns the command that repeats a seed
     */
    public LivenessRuns(LongFunction<String> again) {
        this.again = again;
    }

    /** {@return a line that says in how many of the successful runs each oracle was excused} */
    public String excuses() {
        return excuses.toString();
    }

    @Override
    public SimCluster run(long seed) {
        return run(seed, null);
    }

    /**
     * Performs a run, and reports its events line by line.
     *
     * @param seed the seed
     * @param story receives the lines; null for none
     * @return the simulated ensemble at the end
     */
    public SimCluster run(long seed, @Nullable Consumer<String> story) {
        LivenessRun run = new LivenessRun(seed, Conditions.of(seed), story);
        SimCluster cluster = run.run();
        excuses.addRun(run.excused());
        return cluster;
    }

    @Override
    public String explain(long seed, Throwable problem) {
        return "seed " + seed + ": " + problem + "\nat " + problem.getStackTrace()[0] + "\nagain: " + again.apply(seed);
    }
}

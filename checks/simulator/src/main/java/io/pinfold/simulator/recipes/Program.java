package io.pinfold.simulator.recipes;

import io.pinfold.testing.sim.SimContext;
import java.util.concurrent.TimeUnit;

/**
 * A program that runs, is killed and restarted, each time in a new process with a new client. Confined to the
 * simulation thread.
 */
final class Program implements ProgramGroup.Actor {
    private static final int RESTARTED_WITHIN = 500;
    private static final int CLOCK_STEP_WITHIN = 10_000;
    private static final int LARGEST_STEP_MINUTES = 120;

    /** The code of a program for one process. */
    @FunctionalInterface
    interface Script {
        /**
         * Starts; called in the process.
         *
         * @param run the process and its client
         */
        void begin(ProgramRun run);
    }

    private final SimContext context;
    private final String name;
    private final Script script;
    private int lives;
    private boolean calm;
    private ProgramRun run;

    Program(SimContext context, String name, Script script) {
        this.context = context;
        this.name = name;
        this.script = script;
        this.run = nextLife();
    }

    private ProgramRun nextLife() {
        return new ProgramRun(this, context, name, ++lives);
    }

    /** Starts the first process. */
    @Override
    public void start() {
        ProgramRun first = run;
        first.run(() -> script.begin(first));
        stepClockLater(first);
    }

    /** Sets the wall clock of a process forward or back from time to time. */
    private void stepClockLater(ProgramRun process) {
        process.within("clock.time", CLOCK_STEP_WITHIN, () -> {
            if (!calm) {
                int minutes = process.below("clock.step", 2 * LARGEST_STEP_MINUTES) - LARGEST_STEP_MINUTES;
                process.simClientEnvironment().setWallClockForward(TimeUnit.MINUTES.toMillis(minutes));
                stepClockLater(process);
            }
        });
    }

    /** Ends the creation of new work; scripts check {@link ProgramRun#isCalm}. */
    @Override
    public void calm() {
        calm = true;
    }

    boolean isCalm() {
        return calm;
    }

    /** {@return the present run} */
    ProgramRun run() {
        return run;
    }

    /** Kills the process, and starts a new one after a short pause. */
    void killAndRestart() {
        run.simClientEnvironment().kill();
        long pause = context.below(name + ".restart", RESTARTED_WITHIN) * ProgramRun.MILLI;
        context.after(pause, () -> {
            run = nextLife();
            start();
        });
    }
}

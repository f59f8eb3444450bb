package io.pinfold.simulator.recipes;

/**
 * A program that begins many acquisitions at once, and at the same time as the other crowds. Its acquisitions share
 * their listings, and the queue is longer than a partial listing. Confined to the simulation thread.
 *
 * @param <L> the type of the grant
 */
final class CrowdProgram<L> implements ProgramGroup.Actor {
    private static final int PERIOD_MILLIS = 2000;
    private static final int MIN_SIZE = 3;
    private static final int MAX_SIZE = 20;

    private final Program program;
    private final AcquiringProgram.AcquisitionFactory<L> acquisitions;
    private int unfinished;
    private int grants;

    CrowdProgram(WorkloadContext context, String name, AcquiringProgram.AcquisitionFactory<L> acquisitions) {
        this.acquisitions = acquisitions;
        this.program = new Program(context.environment(), name, this::awaitNextPeriod);
    }

    private void awaitNextPeriod(ProgramRun run) {
        unfinished = 0;
        long millis = run.simClientEnvironment().nanoTime() / ProgramRun.MILLI;
        run.after(PERIOD_MILLIS - (int) (millis % PERIOD_MILLIS), () -> askAtOnce(run));
    }

    private void askAtOnce(ProgramRun run) {
        if (run.isCalm()) {
            return;
        }
        unfinished = MIN_SIZE + run.below("size", MAX_SIZE - MIN_SIZE + 1);
        for (int i = unfinished; i > 0; i--) {
            AcquiringProgram.Acquisition<L> acquisition = acquisitions.next(run);
            var _ = acquisition.ask().whenComplete((given, failure) -> {
                if (given == null) {
                    finished(run);
                } else {
                    hold(run, acquisition, given);
                }
            });
        }
        run.within("crash", 200, () -> RandomCrash.survived(run));
    }

    private void hold(ProgramRun run, AcquiringProgram.Acquisition<L> acquisition, L given) {
        grants++;
        acquisition.granted(given);
        run.within("hold", 10, () -> {
            acquisition.release(given);
            finished(run);
        });
    }

    private void finished(ProgramRun run) {
        if (--unfinished == 0) {
            awaitNextPeriod(run);
        }
    }

    @Override
    public void start() {
        program.start();
    }

    @Override
    public void calm() {
        program.calm();
    }

    @Override
    public int grants() {
        return grants;
    }

    @Override
    public void requireDone() {
        if (unfinished > 0) {
            throw new AssertionError(program.run().holder() + " still waits for " + unfinished + " grants");
        }
    }
}

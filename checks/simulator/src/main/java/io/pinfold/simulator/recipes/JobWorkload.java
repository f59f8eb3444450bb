package io.pinfold.simulator.recipes;

import io.pinfold.locks.JobGuard;
import io.pinfold.locks.JobRun;
import io.pinfold.testing.sim.oracle.CommittedZnode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** Programs that run a periodic job, each with its own clock; some runs fail or hang. Confined to the simulation thread. */
final class JobWorkload implements RecipeWorkload {
    private static final String PATH = "/jobs/one";
    private static final String PROMISE = "once in a period";
    private static final Duration PERIOD = Duration.ofMillis(250);
    /** It is shorter than some of the runs that do not hang. */
    private static final Duration MAX_HOLD = Duration.ofMillis(50);

    private static final int PROGRAMS = 4;
    private static final int SKEW = 1000;

    private final WorkloadContext context;
    private final ProgramGroup programs = new ProgramGroup();
    private final boolean atMostOnce;
    private final boolean isLimited;
    private final Set<Long> begun = new HashSet<>();
    private final Set<Long> completed = new HashSet<>();
    private long lastSlot = Long.MIN_VALUE;

    JobWorkload(WorkloadContext context) {
        this.context = context;
        this.atMostOnce = context.mistake() == null && context.environment().below("jobs.once", 2) == 0;
        this.isLimited = context.mistake() == null && context.environment().below("jobs.limited", 2) == 0;
        for (int i = 0; i < PROGRAMS; i++) {
            programs.add(new Program(context.environment(), "cron" + i, this::live));
        }
        context.environment().onCommit(this::checkRecord);
    }

    private void checkRecord() {
        CommittedZnode record = context.environment().committed(PATH);
        if (record != null && !record.data().isEmpty()) {
            long slot = Long.parseLong(record.data().split(" ")[0]);
            boolean isTakenBack = atMostOnce && !begun.contains(lastSlot); // recorded at the start, but nobody began
            if (slot < lastSlot && !isTakenBack && context.mistake() == null) {
                context.environment().violated(PROMISE, "slot " + slot + " is recorded after slot " + lastSlot);
            }
            lastSlot = slot;
        }
    }

    private void live(ProgramRun programRun) {
        int skew = programRun.below("skew", SKEW);
        JobGuard.Builder builder = JobGuard.builder(programRun.client(), PATH)
                .period(PERIOD)
                .catchUp(programRun.below("missed", 2))
                // Larger steps permit repetitions, so ClockStepsTest checks them.
                .clock(() -> Instant.ofEpochMilli(context.environment().nowNanos() / ProgramRun.MILLI + skew));
        if (isLimited) {
            builder.maxHold(MAX_HOLD);
        }
        attempt(programRun, (atMostOnce ? builder.atMostOnce() : builder).build());
    }

    private void attempt(ProgramRun programRun, JobGuard guard) {
        if (programRun.isCalm()) {
            return;
        }
        guard.tryBeginAsync().whenComplete((run, failure) -> {
            Optional<JobRun> due = run == null ? Optional.empty() : run;
            due.ifPresent(each -> work(programRun, each));
            programRun.within("try", 150, () -> attempt(programRun, guard));
        });
    }

    private void work(ProgramRun programRun, JobRun run) {
        context.holders()
                .gained(
                        PATH,
                        programRun.holder(),
                        run.fencingToken(),
                        () -> LeaseClaims.of(programRun, run.lease().state()));
        if (!begun.add(run.slot()) && atMostOnce) {
            context.environment().violated(PROMISE, "slot " + run.slot() + " is started again");
        }
        switch (programRun.below("fate", 20)) {
            case 0 -> programRun.killAndRestart();
            case 1, 2 -> programRun.holdUp(programRun.below("pause", 4000));
            default -> {}
        }
        long startNanos = context.environment().nowNanos();
        boolean hangs = isLimited && programRun.oneIn("hangs", 10);
        if (hangs && programRun.oneIn("hangs for ever", 2)) {
            return; // only the limit can remove its lock node
        }
        programRun.within("work", hangs ? 4000 : 60, () -> end(programRun, run, startNanos));
    }

    private void end(ProgramRun programRun, JobRun run, long startNanos) {
        // The margin allows for the drift of the program's clock.
        boolean isLate = isLimited && context.environment().nowNanos() - startNanos > 2 * MAX_HOLD.toNanos();
        if (programRun.oneIn("fails", 6)) {
            run.close();
        } else if (context.has(Mistake.RECORDED_WHEN_OVER)) {
            run.close();
            byte[] data = (run.slot() + " 0 nobody").getBytes(StandardCharsets.UTF_8);
            programRun.client().async().set(PATH, data, -1).thenRun(() -> completed(run));
        } else {
            run.completeAsync().whenComplete((done, failure) -> {
                if (failure == null) {
                    if (isLate && !atMostOnce) {
                        context.environment().violated(PROMISE, "slot " + run.slot() + " is completed after maxHold");
                    }
                    completed(run);
                }
                run.close();
            });
        }
    }

    private void completed(JobRun run) {
        if (!completed.add(run.slot())) {
            context.environment().violated(PROMISE, "slot " + run.slot() + " is completed twice");
        }
    }

    @Override
    public ProgramGroup programs() {
        return programs;
    }

    @Override
    public void requireDone() {
        Queues.requireEmpty(context.environment(), PATH + "/running");
    }

    @Override
    public long successes() {
        return completed.size();
    }
}

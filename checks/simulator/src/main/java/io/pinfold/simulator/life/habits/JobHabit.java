package io.pinfold.simulator.life.habits;

import io.pinfold.locks.JobGuard;
import io.pinfold.locks.JobRun;
import io.pinfold.simulator.life.Exclusive;
import io.pinfold.simulator.life.LifeWorld;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** A job for each minute, which all processes try to run. */
final class JobHabit implements Habit {
    static final String PATH = "/app/job";
    private static final Duration PERIOD = Duration.ofMinutes(1);

    private final LifeWorld world;
    private final Exclusive running;
    private final Set<Long> completed;

    JobHabit(LifeWorld world) {
        this.world = world;
        this.running = Exclusive.of(world, "A job runs in one process at a time", PATH, "job");
        this.completed = world.shared("job.completed", HashSet::new);
    }

    private JobGuard guard(LifeProcess process) {
        return JobGuard.builder(process.client(), PATH)
                .period(PERIOD)
                .clock(() -> java.time.Instant.ofEpochMilli(1_750_000_000_000L + world.nowNanos() / 1_000_000))
                .build();
    }

    @Override
    public void begin(LifeProcess process) {
        JobGuard guard = guard(process);
        process.repeat("job", () -> {
            long[] slot = {-1};
            boolean[] finished = {false};
            boolean ran = guard.runIfDue(run -> {
                slot[0] = run.slot();
                finished[0] = run(process, run);
            });
            if (ran) {
                Promises.require(
                        world, "A job that stopped early is not completed", finished[0], () -> "period " + slot[0]);
                Promises.require(
                        world, "A job is completed once per period", completed.add(slot[0]), () -> "period " + slot[0]);
            }
            world.pauseUpTo("job.pause", Duration.ofSeconds(20));
        });
    }

    /** {@return whether the job did all its work} */
    private boolean run(LifeProcess process, JobRun run) throws InterruptedException {
        Promises.require(
                world,
                "A job begins while its process has the right to run it",
                !run.lease().isOver(),
                run::lease);
        try (Exclusive.Stay stay =
                running.enter(process.name(), () -> run.lease().isHeld())) {
            for (int i = world.below("job.time", 40); i >= 0; i--) {
                if (run.lease().isOver()) {
                    return false;
                }
                world.pause(Duration.ofSeconds(1));
                stay.look();
            }
        }
        return true;
    }

    @Override
    public void requireWork(List<LifeProcess> processes) throws InterruptedException {
        for (LifeProcess process : processes) {
            JobGuard guard = guard(process);
            boolean ran = false;
            for (int i = 0; i < 20 && !ran; i++) {
                ran = guard.runIfDue(run -> {});
                world.pause(Duration.ofSeconds(10));
            }
            Promises.require(world, "A job that is due runs", ran, guard::inspect);
        }
    }
}

package io.pinfold.simulator.recipes;

import io.pinfold.locks.DistributedRateLimiter;
import io.pinfold.locks.format.RatePaths;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Programs that ask a rate limiter for more permits than it has, and are paused and killed during their calls. Some calls
 * use a new name, which starts a sweep. Each program has a limiter with a fixed limit, and one whose function gives a lower
 * limit. Confined to the simulation thread.
 */
final class RateLimiterWorkload implements RecipeWorkload {
    private static final String PATH = "/limits/partner";
    /** The limit and the period of a small run. A large run has more grants in a period than the log has entries. */
    private static final int LIMIT = 8;

    private static final Duration PERIOD = Duration.ofMillis(500);
    private static final int LARGE_SCALE = 7;
    private static final int PROGRAMS = 3;
    private static final int CALLERS = 2;

    private final WorkloadContext context;
    private final RateChecker checker;
    private final ProgramGroup programs = new ProgramGroup();
    private final Set<Call> unfinished = new LinkedHashSet<>();
    /** Whether callers wait for permits. Only short calls show exactly when a permit was granted. */
    private final boolean waits;

    private final int limit;
    private final Duration period;

    private int names;

    private record Call(ProgramRun run, CompletableFuture<?> result) {}

    RateLimiterWorkload(WorkloadContext context) {
        this.context = context;
        int scale = context.environment().below("rate.large", 3) == 0 ? LARGE_SCALE : 1;
        this.limit = LIMIT * scale;
        this.period = PERIOD.multipliedBy(scale);
        this.checker =
                new RateChecker(context.environment(), RatePaths.directory(PATH, period.toMillis()), period.toMillis());
        this.waits = context.environment().below("rate.waits", 2) == 0;
        for (int i = 0; i < PROGRAMS; i++) {
            programs.add(new Program(context.environment(), "caller" + i, this::begin));
        }
    }

    private void begin(ProgramRun run) {
        DistributedRateLimiter fixed = DistributedRateLimiter.at(run.client(), PATH, limit, period);
        for (int i = 0; i < CALLERS; i++) {
            call(run, fixed, limit);
        }
        int lower = limit * 3 / 4;
        call(run, DistributedRateLimiter.at(run.client(), PATH, _ -> lower, period), lower);
    }

    private void call(ProgramRun run, DistributedRateLimiter limiter, int ownLimit) {
        if (run.isCalm()) {
            return;
        }
        if (run.oneIn("new name", 50)) {
            var _ = limiter.named("name-" + names++).tryAcquireAsync(Duration.ZERO);
        }
        int permits = run.oneIn("several", 4) ? 2 : 1;
        int begun = checker.writes();
        CompletableFuture<?> result = ask(run, limiter, context.has(Mistake.PERMITS_UNDERSTATED) ? 1 : permits);
        Call call = new Call(run, result);
        unfinished.add(call);
        var _ = result.whenComplete((answer, failure) -> {
            unfinished.remove(call);
            if (failure == null && !Boolean.FALSE.equals(answer)) {
                checker.granted(run.holder(), begun, permits, ownLimit);
            }
            run.within("rest", 150, () -> call(run, limiter, ownLimit));
        });
        disturb(run, result);
    }

    private CompletableFuture<?> ask(ProgramRun run, DistributedRateLimiter limiter, int permits) {
        return switch (waits ? run.below("how", 3) : 0) {
            case 0 -> limiter.tryAcquireAsync(permits, Duration.ZERO);
            case 1 -> limiter.tryAcquireAsync(permits, Duration.ofMillis(run.below("timeout", 1000)));
            default -> limiter.acquireAsync(permits);
        };
    }

    private static void disturb(ProgramRun run, CompletableFuture<?> result) {
        if (run.oneIn("cancel", 30)) {
            run.within("cancel.time", 20, () -> result.cancel(false));
        } else if (run.oneIn("pause", 100)) {
            run.within("pause.time", 20, () -> run.holdUp(run.below("pause.length", 1500)));
        } else if (run.oneIn("kill", 150)) {
            run.within("kill.time", 20, run::killAndRestart);
        }
    }

    @Override
    public ProgramGroup programs() {
        return programs;
    }

    @Override
    public void requireDone() {
        for (Call call : unfinished) {
            if (!call.run().isOver()) {
                throw new AssertionError(call.run().holder() + " still waits for a permit of " + PATH);
            }
        }
    }

    @Override
    public long successes() {
        return checker.grants();
    }
}

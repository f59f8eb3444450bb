package io.pinfold.simulator.load;

import io.pinfold.locks.DistributedRateLimiter;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The {@linkplain Load loads} on a rate limiter. Each participant asks for the next permit as soon as it has one. */
final class RateLoads {
    private RateLoads() {}

    /** Processes that stay far below the limit, and compete only for the write. */
    static void processes(LoadRun run, int processes) {
        for (int i = 0; i < processes; i++) {
            acquire(run, i, limiter(run, i, 1_000_000));
        }
    }

    /** Processes that want more than the limit. */
    static void overload(LoadRun run, int processes) {
        for (int i = 0; i < processes; i++) {
            acquire(run, i, limiter(run, i, 200));
        }
    }

    /** Callers in two processes. */
    static void callers(LoadRun run, int callers) {
        for (int i = 0; i < callers; i++) {
            acquire(run, i, limiter(run, i % 2, 1_000_000));
        }
    }

    private static DistributedRateLimiter limiter(LoadRun run, int process, int limit) {
        return DistributedRateLimiter.at(run.client(process), "/limit", limit, Duration.ofSeconds(1));
    }

    private static void acquire(LoadRun run, int participant, DistributedRateLimiter limiter) {
        run.repeat(participant, limiter::acquireAsync, CompletableFuture::completedFuture);
    }
}

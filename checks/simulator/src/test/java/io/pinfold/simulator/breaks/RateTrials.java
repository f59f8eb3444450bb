package io.pinfold.simulator.breaks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.Node;
import io.pinfold.client.PinfoldClient;
import io.pinfold.locks.DistributedRateLimiter;
import io.pinfold.locks.format.RateLog;
import io.pinfold.locks.format.RatePaths;
import io.pinfold.simulator.breaks.Cancellation.Script;
import io.pinfold.simulator.breaks.Trial.Told;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** Uses of a rate limiter. A disturbance may cost the permits of its call, but adds none. */
final class RateTrials {
    private static final int LIMIT = 10;
    private static final Duration PERIOD = Duration.ofHours(1);

    private RateTrials() {}

    static void addTo(Map<String, Supplier<Trial>> all) {
        all.put("rate limiter", () -> acquisition(_ -> null, 0));
        all.put("rate limiter in use", () -> acquisition(other -> limiter(other).tryAcquire(), 1));
        all.put(
                "sequence: rate limiter",
                () -> new Sequence<>(RateTrials::limiter, (_, other) -> used(other))
                        .changes(each -> each.acquire(1), each -> each.acquire(2), each -> each.acquire(4))
                        .applied("3", "7")
                        .notApplied("1", "5")
                        // The call asks again after a lost reply, and both of its requests count.
                        .orAfter(disturbance -> disturbance != Disturbance.DISK_FULL, "5", "9"));
    }

    private static Trial acquisition(Use.Step<?> preparation, int usedBefore) {
        Use.Call call = (client, _) -> {
            limiter(client).acquire(3);
            return null;
        };
        return new Use(preparation, call, (told, other) -> assertRest(told, other, LIMIT - usedBefore))
                .outlastingOutages()
                .orAsync(client -> limiter(client).acquireAsync(3));
    }

    private static void assertRest(Told told, PinfoldClient other, int before) throws InterruptedException {
        int rest = 0;
        while (rest <= LIMIT && limiter(other).tryAcquire()) {
            rest++;
        }
        assertTrue(
                rest == before - 3 || rest == (told.isDone() ? before - 6 : before),
                rest + " of " + before + " permits are left, told " + told);
    }

    static void addCancellationsTo(Map<String, Script> rows) {
        Duration timeout = PERIOD.multipliedBy(2);
        rows.put("DistributedRateLimiter.acquireAsync", run -> cancel(run, DistributedRateLimiter::acquireAsync));
        rows.put("DistributedRateLimiter.tryAcquireAsync", run -> cancel(run, each -> each.tryAcquireAsync(timeout)));
        rows.put("DistributedRateLimiter.decideAsync", run -> cancel(run, each -> each.decideAsync(1, timeout)));
    }

    /** A call that was cancelled while it waited uses no permit when one becomes free. */
    private static void cancel(Cancellation run, Function<DistributedRateLimiter, CompletableFuture<?>> method)
            throws Exception {
        Duration period = Duration.ofSeconds(5);
        DistributedRateLimiter limiter = DistributedRateLimiter.at(run.client, "/recipe", 1, period);
        limiter.acquire();
        run.start(() -> method.apply(limiter));
        boolean isWithdrawn = run.isCancelled();
        run.ensemble.advance(period);
        run.finish();

        assertEquals(isWithdrawn, limiter.tryAcquire());
        assertFalse(limiter.tryAcquire());
    }

    private static DistributedRateLimiter limiter(PinfoldClient client) {
        return DistributedRateLimiter.at(client, "/recipe", LIMIT, PERIOD);
    }

    private static int used(PinfoldClient client) {
        String name = RatePaths.name(RatePaths.directory("/recipe", PERIOD.toMillis()), "");
        Node log = client.get(name + "/" + client.children(name).getFirst());
        return RateLog.read(log.path(), log.data(), log.stat().mtime(), PERIOD.toMillis())
                .used();
    }
}

package io.pinfold.benchmarks;

import io.pinfold.client.PinfoldClient;
import io.pinfold.locks.DistributedRateLimiter;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.redisson.Redisson;
import org.redisson.api.RRateLimiter;
import org.redisson.api.RateType;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/**
 * Threads of one client that call {@code tryAcquire()} of a rate limiter in a loop. Measures the total time for a thousand
 * calls, because the results are whole microseconds and a refusal takes less.
 */
final class RateLimiterTrial implements Trial {
    private static final Duration ROUND = Duration.ofSeconds(3);
    private static final long CALLS_PER_OPERATION = 1_000;

    /** The limit of a row, and whether it grants or refuses all measured calls. */
    private enum Outcome {
        GRANTED(100_000_000, Duration.ofSeconds(1)),
        REFUSED(1, Duration.ofHours(1));

        private final int limit;
        private final Duration period;

        Outcome(int limit, Duration period) {
            this.limit = limit;
            this.period = period;
        }
    }

    /** A client, with the call for each name. */
    private record Client(Function<String, Callable<Boolean>> limiters, Runnable close) {}

    private final Client client;
    private final Outcome outcome;
    private final List<Callable<Boolean>> callers = new ArrayList<>();

    private RateLimiterTrial(Client client, Outcome outcome, int threads, int names) throws Exception {
        this.client = client;
        this.outcome = outcome;
        for (int i = 0; i < threads; i++) {
            callers.add(client.limiters().apply("name-" + i % names));
            var _ = callers.getLast().call(); // creates the name, and uses up a limit of 1
        }
    }

    static void measure(Comparison comparison) throws IOException, InterruptedException {
        measure(comparison, "refused, 16 callers", Outcome.REFUSED, 16, 1);
        measure(comparison, "granted, 256 callers", Outcome.GRANTED, 256, 1);
        measure(comparison, "granted, 16 callers", Outcome.GRANTED, 16, 1);
        measure(comparison, "granted, one caller", Outcome.GRANTED, 1, 1);
        measure(comparison, "granted, a name for each of 256 callers", Outcome.GRANTED, 256, 256);
    }

    private static void measure(Comparison comparison, String row, Outcome outcome, int threads, int names)
            throws IOException, InterruptedException {
        comparison.row(
                "rate limiter: 1,000 calls, " + row,
                Map.of(
                        Library.PINFOLD,
                        (servers, path) ->
                                new RateLimiterTrial(pinfold(servers, path, outcome), outcome, threads, names),
                        Library.REDISSON,
                        (servers, path) ->
                                new RateLimiterTrial(redisson(servers, path, outcome), outcome, threads, names)));
    }

    private static Client pinfold(String servers, String path, Outcome outcome) {
        PinfoldClient client = Connected.pinfold(servers);
        DistributedRateLimiter limiter = DistributedRateLimiter.at(client, path, outcome.limit, outcome.period);
        return new Client(name -> limiter.named(name)::tryAcquire, client::close);
    }

    private static Client redisson(String servers, String path, Outcome outcome) {
        Config config = new Config();
        config.useSingleServer().setAddress("redis://" + servers);
        RedissonClient client = Redisson.create(config);
        return new Client(
                name -> {
                    RRateLimiter limiter = client.getRateLimiter(path + "/" + name);
                    limiter.trySetRate(RateType.OVERALL, outcome.limit, outcome.period);
                    return limiter::tryAcquire;
                },
                () -> client.shutdown(0, 1, TimeUnit.SECONDS));
    }

    @Override
    public void run(Round round) throws Exception {
        long start = System.nanoTime();
        List<Callable<Long>> loops = callers.stream()
                .<Callable<Long>>map(caller -> () -> loop(caller, start + ROUND.toNanos()))
                .toList();
        try (ExecutorService pool = Executors.newFixedThreadPool(loops.size())) {
            long calls = 0;
            for (Future<Long> loop : pool.invokeAll(loops)) {
                calls += loop.get();
            }
            // The last thousand is rounded up, and the time with it.
            long operations = Math.ceilDiv(calls, CALLS_PER_OPERATION);
            double nanosPerCall = (double) (System.nanoTime() - start) / calls;
            round.record(Math.round(nanosPerCall * CALLS_PER_OPERATION * operations), operations);
        }
    }

    private long loop(Callable<Boolean> caller, long end) throws Exception {
        long calls = 0;
        do {
            if (caller.call() != (outcome == Outcome.GRANTED)) {
                throw new IllegalStateException("A call was not " + outcome);
            }
            calls++;
        } while (System.nanoTime() - end < 0);
        return calls;
    }

    @Override
    public void close() {
        client.close().run();
    }
}

package io.pinfold.locks;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.ClientObserver;
import io.pinfold.client.PinfoldClient;
import io.pinfold.locks.format.RatePaths;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Simulated processes that share a rate limiter, with their permits and requests. Confined to the simulation. */
final class RateFleet {
    static final String PATH = "/limits/partner";
    static final Duration SECOND = Duration.ofSeconds(1);
    static final Duration MINUTE = Duration.ofMinutes(1);

    /** The limit of each name, which a test may change. */
    int limit;

    private final SimulatedEnsemble ensemble;
    private final Duration period;
    private final List<Instance> processes = new ArrayList<>();

    RateFleet(SimulatedEnsemble ensemble, int limit, Duration period) {
        this.ensemble = ensemble;
        this.limit = limit;
        this.period = period;
    }

    /** A client with its limiter. */
    final class Instance {
        final PinfoldClient client;
        final DistributedRateLimiter limiter;
        int permits;
        int requests;

        private Instance(String name) {
            client = ensemble.client(
                    name,
                    builder -> builder.observer(new ClientObserver() {
                        @Override
                        public void called(Call call) {
                            requests++;
                        }
                    }));
            client.awaitConnected(MINUTE);
            limiter = DistributedRateLimiter.at(client, PATH, _ -> limit, period);
        }

        /** Starts a caller that asks for the next permit as soon as it has one. */
        void keepAcquiring() {
            CompletableFuture<Void> _ = limiter.acquireAsync().thenRun(() -> {
                permits++;
                keepAcquiring();
            });
        }

        /** From now on, the process runs only once in this time, like one that is throttled or far away. */
        void slowDown(Duration time) {
            ensemble.start("throttle", () -> {
                while (true) {
                    ensemble.faults().pause(client, time);
                    ensemble.advance(time.plusNanos(50_000));
                }
            });
        }

        /** Starts a call in each interval, whether or not the earlier ones have ended. */
        void keepTrying(Duration interval, Duration timeout) {
            var _ = limiter.tryAcquireAsync(timeout).thenAccept(isGranted -> permits += isGranted ? 1 : 0);
            client.runtime().schedule(interval, () -> keepTrying(interval, timeout));
        }
    }

    Instance start() {
        processes.add(new Instance("process-" + processes.size()));
        return processes.getLast();
    }

    /** {@return the permits of all processes in the coming time} The counts of each process begin again. */
    int permitsIn(Duration time) throws InterruptedException {
        for (Instance process : processes) {
            process.permits = 0;
            process.requests = 0;
        }
        ensemble.advance(time);
        return processes.stream().mapToInt(process -> process.permits).sum();
    }

    /** {@return the znode of a name} */
    String pathOf(String name) {
        return RatePaths.name(RatePaths.directory(PATH, period.toMillis()), name);
    }

    /** {@return the znode with the log of a name} */
    String logOf(PinfoldClient client, String name) {
        client.sync(PATH);
        return pathOf(name) + "/" + client.children(pathOf(name)).getFirst();
    }

    /** {@return how many of so many calls, one after another, get a permit} */
    static int take(DistributedRateLimiter limiter, int calls) throws InterruptedException {
        int granted = 0;
        for (int i = 0; i < calls; i++) {
            granted += limiter.tryAcquire() ? 1 : 0;
        }
        return granted;
    }

    static void assertBetween(long minimum, long maximum, long actual) {
        assertTrue(minimum <= actual && actual <= maximum, actual + " is not between " + minimum + " and " + maximum);
    }
}

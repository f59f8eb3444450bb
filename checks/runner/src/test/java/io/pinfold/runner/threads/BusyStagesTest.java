package io.pinfold.runner.threads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pinfold.client.PinfoldClient;
import io.pinfold.config.DistributedCounter;
import io.pinfold.framework.Codec;
import io.pinfold.framework.Lease;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.DistributedRateLimiter;
import io.pinfold.queue.WorkQueue;
import io.pinfold.testing.junit.PinfoldTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** A holder learns of its loss while the stages of other calls occupy every thread that they can get. */
@PinfoldTest
@Isolated
@Tag("slow")
class BusyStagesTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final int MOST_THREADS = 256;

    @Test
    void stagesOfARateLimiter(PinfoldClient client) throws Exception {
        DistributedRateLimiter limiter = DistributedRateLimiter.at(client, "/limit", 100_000, Duration.ofSeconds(1));
        assertLossIsNoticed(client, _ -> limiter.acquireAsync());
    }

    @Test
    void stagesOfWorkUnderLocks(PinfoldClient client) throws Exception {
        assertLossIsNoticed(
                client,
                i -> DistributedLock.at(client, "/work/" + i).withLockAsync(_ -> CompletableFuture.completedFuture(i)));
    }

    @Test
    void stagesOfReleases(PinfoldClient client) throws Exception {
        List<Lease> leases = new ArrayList<>();
        for (int i = 0; i < 4 * MOST_THREADS; i++) {
            leases.add(DistributedLock.at(client, "/released/" + i).acquire());
        }
        assertLossIsNoticed(client, i -> leases.get(i).closeAsync());
    }

    @Test
    void stagesOfPuts(PinfoldClient client) throws Exception {
        WorkQueue<String> queue = WorkQueue.at(client, "/queue", Codec.TEXT);
        assertLossIsNoticed(client, i -> queue.putAsync("item " + i));
    }

    @Test
    void stagesOfACounter(PinfoldClient client) throws Exception {
        DistributedCounter counter = DistributedCounter.at(client, "/counter");
        assertLossIsNoticed(client, _ -> counter.addAsync(1));
    }

    private static void assertLossIsNoticed(PinfoldClient client, IntFunction<CompletableFuture<?>> call)
            throws Exception {
        Thread test = Thread.currentThread();
        CompletableFuture<Void> end = new CompletableFuture<>();
        AtomicInteger busy = new AtomicInteger();
        List<CompletableFuture<Void>> stages = new ArrayList<>();
        try (Lease lease = DistributedLock.at(client, "/held").acquire()) {
            for (int i = 0; stages.size() <= MOST_THREADS; i++) {
                CompletableFuture<Void> stage = call.apply(i).thenRun(() -> {
                    if (!Thread.currentThread().equals(test)) {
                        busy.incrementAndGet();
                        end.join();
                    }
                });
                if (!stage.isDone()) {
                    stages.add(stage);
                }
            }
            await().atMost(LONG).until(() -> busy.get() >= MOST_THREADS);

            client.delete(lease.path());

            assertThat(lease.lost()).succeedsWithin(LONG);
        } finally {
            end.complete(null);
        }
        assertThat(stages).allSatisfy(stage -> assertThat(stage).succeedsWithin(LONG));
    }
}

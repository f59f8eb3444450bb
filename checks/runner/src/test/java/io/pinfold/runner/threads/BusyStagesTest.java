package io.pinfold.runner.threads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pinfold.client.PinfoldClient;
import io.pinfold.election.LeaderElection;
import io.pinfold.election.Leadership;
import io.pinfold.framework.Codec;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.DistributedSemaphore;
import io.pinfold.locks.JobGuard;
import io.pinfold.locks.LockSet;
import io.pinfold.queue.WorkQueue;
import io.pinfold.testing.junit.PinfoldTest;
import io.pinfold.testing.kit.TestEnsemble;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Holders learn that their time is over while the stages of other calls occupy all callback threads. */
@PinfoldTest
@Isolated
@Tag("slow")
class BusyStagesTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final int CALLBACK_THREADS = 256;

    @Test
    void everyKindOfHolderLearnsOfItsLoss(TestEnsemble ensemble, PinfoldClient other) throws Exception {
        PinfoldClient client = ensemble.client("holder", builder -> builder.sessionTimeout(Duration.ofSeconds(8)));
        WorkQueue<String> queue = WorkQueue.at(client, "/queue", Codec.TEXT);
        queue.put("item");
        Leadership leadership = LeaderElection.at(client, "/leader").campaign();
        Map<String, CompletableFuture<?>> notices = Map.of(
                "lock", DistributedLock.at(client, "/lock").acquire().lost(),
                "limited lock",
                        DistributedLock.builder(client, "/limited")
                                .maxHold(Duration.ofHours(1))
                                .build()
                                .acquire()
                                .lost(),
                "local hand-off",
                        DistributedLock.builder(client, "/local")
                                .localHandOff(2)
                                .build()
                                .acquire()
                                .lost(),
                "lock set", LockSet.of(client, "/a", "/b").acquire().lost(),
                "permits",
                        DistributedSemaphore.builder(client, "/permits")
                                .permits(3)
                                .build()
                                .acquire(2)
                                .lost(),
                "job",
                        JobGuard.builder(client, "/job")
                                .period(Duration.ofDays(1))
                                .build()
                                .tryBegin()
                                .orElseThrow()
                                .lease()
                                .lost(),
                "delivery", queue.take().lost(),
                "leadership", leadership.lost(),
                "term", leadership.ended());

        CompletableFuture<Void> end = new CompletableFuture<>();
        try {
            occupyCallbackThreads(other, end);
            ensemble.faults().isolate(client);

            notices.forEach((kind, notice) -> assertThat(notice).as(kind).succeedsWithin(LONG));
        } finally {
            end.complete(null);
            ensemble.faults().restore(client);
        }
    }

    private static void occupyCallbackThreads(PinfoldClient client, CompletableFuture<Void> end) {
        AtomicInteger busy = new AtomicInteger();
        for (int i = 0; i < CALLBACK_THREADS; i++) {
            client.runtime().callbackExecutor().execute(() -> {
                busy.incrementAndGet();
                end.join();
            });
        }
        await().atMost(LONG).until(() -> busy.get() == CALLBACK_THREADS);
    }
}

package io.pinfold.runner;

import static org.assertj.core.api.Assertions.assertThat;

import io.pinfold.client.PinfoldClient;
import io.pinfold.internal.lease.LeaseRunner;
import io.pinfold.internal.lease.LeasedWork;
import io.pinfold.locks.DistributedLock;
import io.pinfold.testing.junit.PinfoldTest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@PinfoldTest
@Timeout(180)
class NestedWorkTest {
    /** As when a job calls a method of the leader, and the session of both is lost. */
    @Test
    void callIsInterruptedAlthoughAnotherOneWithinTookTheInterrupt(PinfoldClient client) throws Exception {
        LeaseRunner runner = new LeaseRunner(client.runtime());
        LeasedWork job = runner.begin(DistributedLock.at(client, "/job").acquire());
        LeasedWork leader = runner.begin(DistributedLock.at(client, "/leader").acquire());
        CountDownLatch began = new CountDownLatch(1);
        CountDownLatch bothAreOver = new CountDownLatch(1);
        CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
        LeasedWork.Task<Exception> step = () -> {
            began.countDown();
            while (bothAreOver.getCount() > 0) {
                Thread.onSpinWait();
            }
        };
        LeasedWork.Task<Exception> steps = () -> {
            leader.tryRun(step);
            interrupted.complete(Thread.currentThread().isInterrupted());
        };
        CompletableFuture<Boolean> isInterruptedAfterwards = CompletableFuture.supplyAsync(
                () -> {
                    try {
                        job.tryRun(steps);
                    } catch (Exception e) {
                        throw new IllegalStateException(e);
                    }
                    return Thread.currentThread().isInterrupted();
                },
                task -> new Thread(task).start());

        began.await();
        for (LeasedWork work : List.of(job, leader)) {
            work.interrupt();
            work.close();
        }
        CompletableFuture<Void> ended = CompletableFuture.allOf(job.ended(), leader.ended());
        bothAreOver.countDown();

        assertThat(interrupted).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(true);
        assertThat(isInterruptedAfterwards)
                .succeedsWithin(Duration.ofSeconds(30))
                .isEqualTo(false);
        assertThat(ended).succeedsWithin(Duration.ofSeconds(30));
    }
}

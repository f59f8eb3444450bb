package io.pinfold.runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pinfold.ClientClosedException;
import io.pinfold.client.ClientObserver;
import io.pinfold.client.PinfoldClient;
import io.pinfold.client.SessionState;
import io.pinfold.election.LeaderElection;
import io.pinfold.framework.Codec;
import io.pinfold.framework.Lease;
import io.pinfold.internal.lease.LeaseRunner;
import io.pinfold.internal.shutdown.Phase;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.JobGuard;
import io.pinfold.locks.JobRun;
import io.pinfold.queue.Consumption;
import io.pinfold.queue.Delivery;
import io.pinfold.queue.WorkQueue;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The grace period of {@code closeAtShutdown}, in simulated time. */
class JvmShutdownTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration GRACE = Duration.ofSeconds(30);

    @SimulatedTest(members = 1)
    void takeWaitsUntilTheClientHasClosedAndDoesNotDelayTheExit(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        WorkQueue<String> mails = mails(client);
        mails.put("before");
        Delivery<String> running = mails.take();
        CompletableFuture<SessionState> stateAtTheEnd = new CompletableFuture<>();
        ensemble.start(client, "main", () -> {
            assertThatThrownBy(mails::take).isInstanceOf(ClientClosedException.class);
            stateAtTheEnd.complete(client.sessionState());
        });
        ensemble.advance(SECOND);

        CompletableFuture<Duration> exit = signal(ensemble, client);
        mails.put("after");
        var later = mails.takeAsync();
        var timed = mails.takeAsync(Duration.ZERO);
        ensemble.advance(SECOND.multipliedBy(20));
        assertThat(timed).isNotDone();
        assertThat(stateAtTheEnd).isNotDone();
        running.ack();

        assertThat(ensemble.await(exit)).isLessThan(SECOND.multipliedBy(22));
        assertThat(ensemble.await(stateAtTheEnd)).isEqualTo(SessionState.CLOSED);
        assertThatThrownBy(() -> ensemble.await(later)).isInstanceOf(ClientClosedException.class);
        assertThatThrownBy(() -> ensemble.await(timed)).isInstanceOf(ClientClosedException.class);
        Delivery<String> left = mails(ensemble.client("next")).take();
        assertThat(left.item()).isEqualTo("after");
        assertThat(left.count()).isEqualTo(1);
    }

    @SimulatedTest(members = 1)
    void closingTheQueueEndsATakeInTheGracePeriod(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> mails = mails(client);
        DistributedLock.at(client, "/lock").acquire();
        CompletableFuture<Duration> exit = signal(ensemble, client);
        var take = mails.takeAsync();
        ensemble.advance(SECOND);
        assertThat(take).isNotDone();

        mails.close();

        assertThatThrownBy(() -> ensemble.await(take)).isInstanceOf(ClientClosedException.class);
        assertThat(exit).isNotDone();
    }

    @SimulatedTest(members = 1)
    void anyThreadMayLockWhileEarlierWorkRemains(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        List<String> done = new ArrayList<>();
        work(ensemble, client, "job", SECOND.multipliedBy(5), done);
        ensemble.advance(SECOND);

        CompletableFuture<Duration> exit = signal(ensemble, client);
        work(ensemble, client, "helper", SECOND.multipliedBy(20), done);
        ensemble.advance(SECOND.multipliedBy(10));
        assertThatThrownBy(() -> DistributedLock.at(client, "/late").withLock(lease -> done.add("late")))
                .isInstanceOf(ClientClosedException.class);

        assertThat(ensemble.await(exit)).isLessThan(SECOND.multipliedBy(22));
        assertThat(done).containsExactly("job", "helper");
    }

    @SimulatedTest(members = 1)
    void workThatALeadershipAdmitsLateGetsASecondPeriod(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        LeaderElection.at(client, "/leader").campaign();
        List<String> done = new ArrayList<>();
        CompletableFuture<Duration> exit = signal(ensemble, client);

        ensemble.advance(GRACE.minusSeconds(1));
        work(ensemble, client, "late", SECOND.multipliedBy(5), done);

        assertThat(ensemble.await(exit)).isLessThan(GRACE.plusSeconds(6));
        assertThat(done).containsExactly("late");
    }

    @SimulatedTest(members = 1)
    void workThatOutlastsTheGracePeriodLosesItsLease(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        var result = DistributedLock.at(client, "/lock").withLockAsync(lease -> lease.lost());
        ensemble.advance(SECOND);

        assertThat(ensemble.await(signal(ensemble, client))).isBetween(GRACE, GRACE.plusSeconds(1));

        ensemble.until(result::isCompletedExceptionally);
    }

    @SimulatedTest(members = 1)
    void workersReportTheClientOnceItHasStopped(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        Consumption workers = mails(client).consume(8, mail -> {});
        Consumption closed = mails(client).consume(1, mail -> {});
        Lease lease = DistributedLock.at(client, "/lock").acquire();
        CompletableFuture<Duration> exit = signal(ensemble, client);
        closed.close();
        ensemble.advance(SECOND);
        assertThat(workers.isClosed()).isTrue();
        assertThat(workers.failure()).isEmpty();

        lease.close();

        assertThat(ensemble.await(exit)).isLessThan(SECOND.multipliedBy(2));
        assertThat(workers.failure()).containsInstanceOf(ClientClosedException.class);
        assertThat(closed.failure()).isEmpty();
    }

    /** The queue has never been listed, and the work from before the signal has ended. */
    @SimulatedTest(members = 1)
    void emptyQueueIsReportedUntilTheLastLeaseEnds(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        Lease earlier = DistributedLock.at(client, "/earlier").acquire();
        CompletableFuture<Duration> exit = signal(ensemble, client);
        assertThat(mails(client).tryTake()).isEmpty();

        DistributedLock.at(client, "/later").acquire();
        earlier.close();
        ensemble.advance(SECOND);

        assertThat(mails(client).take(SECOND)).isEmpty();
        assertThat(exit).isNotDone();
    }

    @SimulatedTest(members = 1)
    void waitingTakeReturnsWhenOtherConsumersHaveEmptiedTheQueue(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        DistributedLock.at(client, "/lock").acquire();
        mails(client).put("mail");
        var _ = signal(ensemble, client);
        var take = mails(client).takeAsync(SECOND);
        ensemble.advance(SECOND.multipliedBy(5));
        assertThat(take).isNotDone();

        mails(ensemble.client("other")).take().ack();

        assertThat(ensemble.await(take)).isEmpty();
    }

    @SimulatedTest(members = 1)
    void batchThatHasItsFirstItemDoesNotWaitForMore(SimulatedEnsemble ensemble) throws Exception {
        CompletableFuture<Void> firstClaim = new CompletableFuture<>();
        PinfoldClient client = ensemble.client(
                "worker",
                builder -> builder.observer(new ClientObserver() {
                    @Override
                    public void leaseBegan(String path, long fencingToken) {
                        firstClaim.complete(null);
                    }
                }));
        var _ = firstClaim.thenRun(() -> LeaseRunner.shutdown(client.runtime()).advanceTo(Phase.GRACE));
        mails(client).putAll(List.of("first", "second"));
        List<Delivery<String>> batch = new ArrayList<>();

        ensemble.start("main", () -> batch.addAll(mails(client).take(5, SECOND)));
        ensemble.advance(SECOND);

        assertThat(batch).extracting(Delivery::item).containsExactly("first");
    }

    /** With the default grace period of 2 s, the handlers of a leader rely on this. */
    @SimulatedTest(members = 1)
    void earlierWorkSharesTheSecondPeriodOfALeadership(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        LeaderElection.at(client, "/leader").campaign();
        List<String> done = new ArrayList<>();
        work(ensemble, client, "earlier", GRACE.plusSeconds(5), done);
        ensemble.advance(SECOND);

        assertThat(ensemble.await(signal(ensemble, client))).isLessThan(GRACE.plusSeconds(5));

        assertThat(done).containsExactly("earlier");
    }

    @SimulatedTest(members = 1)
    void ownHookThatStartsFirstBeginsTheGracePeriod(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        LeaseRunner.shutdown(client.runtime()).expectSignal(GRACE.toNanos(), () -> true);
        WorkQueue<String> mails = mails(client);
        mails.put("mail");
        Delivery<String> mail = mails.take();
        ensemble.start("pool", () -> {
            ensemble.advance(SECOND.multipliedBy(5));
            mails.put("receipt");
            ensemble.advance(SECOND.multipliedBy(20));
            mail.ack();
        });

        mails.close();
        client.close();

        assertThat(mails(ensemble.client("next")).take().item()).isEqualTo("receipt");
    }

    @SimulatedTest(members = 1)
    void closeWaitsForAnAtMostOnceJobWhosePeriodIsUsedUp(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        LeaseRunner.shutdown(client.runtime()).expectSignal(GRACE.toNanos(), () -> true);
        JobGuard job = JobGuard.builder(client, "/job")
                .period(Duration.ofDays(1))
                .atMostOnce()
                .build();
        JobRun run = job.tryBegin().orElseThrow();
        ensemble.start("hook", client::close);

        ensemble.advance(SECOND.multipliedBy(20));

        assertThat(run.lease().isOver()).isFalse();
        run.close();
        ensemble.advance(SECOND);
        assertThat(client.sessionState()).isEqualTo(SessionState.CLOSED);
    }

    @SimulatedTest(members = 1)
    void closedQueueServesATakenItemButDoesNotLetItWaitForCapacity(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        WorkQueue<String> mails = mails(client);
        WorkQueue<String> full =
                WorkQueue.builder(client, "/full", Codec.TEXT).maxItems(1).build();
        mails.put("taken");
        full.put("fills it");
        Delivery<String> taken = mails.take();
        var blocked = full.putAsync("waits");
        ensemble.advance(SECOND);
        ensemble.faults().pause(1);
        CompletableFuture<Duration> exit = signal(ensemble, client);

        mails.close();
        full.close();

        assertThatThrownBy(() -> ensemble.await(blocked)).isInstanceOf(ClientClosedException.class);
        ensemble.faults().resume(1);
        assertThatThrownBy(() -> full.put("later")).isInstanceOf(ClientClosedException.class);
        mails.put("checkpoint");
        taken.ack();
        assertThat(ensemble.await(exit)).isLessThan(SECOND);
    }

    /** {@return the time that the shutdown hook takes} */
    private static CompletableFuture<Duration> signal(SimulatedEnsemble ensemble, PinfoldClient client)
            throws InterruptedException {
        CompletableFuture<Duration> exit = new CompletableFuture<>();
        Duration start = ensemble.elapsed();
        ensemble.start("hook", () -> {
            LeaseRunner.shutdown(client.runtime()).closeAfterGrace(GRACE.toNanos());
            exit.complete(ensemble.elapsed().minus(start));
        });
        ensemble.advance(Duration.ofMillis(1));
        return exit;
    }

    private static void work(
            SimulatedEnsemble ensemble, PinfoldClient client, String name, Duration time, List<String> done) {
        ensemble.start(name, () -> {
            DistributedLock.at(client, "/" + name).withLock(lease -> ensemble.advance(time));
            done.add(name);
        });
    }

    private static WorkQueue<String> mails(PinfoldClient client) {
        return WorkQueue.at(client, "/mails", Codec.TEXT);
    }
}

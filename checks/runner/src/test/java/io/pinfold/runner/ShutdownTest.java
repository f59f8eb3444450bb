package io.pinfold.runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pinfold.ClientClosedException;
import io.pinfold.Op;
import io.pinfold.client.PinfoldClient;
import io.pinfold.config.ConfigTree;
import io.pinfold.config.DistributedCounter;
import io.pinfold.config.IdGenerator;
import io.pinfold.election.LeaderElection;
import io.pinfold.election.LeaderObserver;
import io.pinfold.election.Leadership;
import io.pinfold.framework.Codec;
import io.pinfold.groups.Group;
import io.pinfold.internal.lease.LeaseRunner;
import io.pinfold.internal.shutdown.ActiveWork;
import io.pinfold.internal.shutdown.Phase;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.DistributedRateLimiter;
import io.pinfold.queue.Delivery;
import io.pinfold.queue.WorkQueue;
import io.pinfold.testing.OpType;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** What running work can rely on while its application shuts down. */
class ShutdownTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    @SimulatedTest
    void runningWorkCanUseRecipesThatWereClosed(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        DistributedCounter counter = DistributedCounter.at(client, "/counter");
        IdGenerator ids = IdGenerator.blocksOf(10, client, "/ids");
        DistributedRateLimiter limiter = DistributedRateLimiter.at(client, "/rate", 1, SECOND);
        ConfigTree config = ConfigTree.at(client, "/config");
        Group<String> group = Group.at(client, "/group", Codec.TEXT);
        LeaderObserver observer = LeaderObserver.at(client, "/election");
        config.update("limit", Codec.INT, 0, old -> 7);
        CompletableFuture<Void> done = new CompletableFuture<>();
        ensemble.start(
                "work",
                () -> DistributedLock.at(client, "/lock").withLock(lease -> {
                    ensemble.advance(SECOND.multipliedBy(3));
                    assertThat(counter.incrementAndGet()).isEqualTo(1);
                    assertThat(ids.next()).isZero();
                    limiter.acquire();
                    limiter.acquire(); // it waits for a second
                    assertThat(config.value("limit", Codec.INT, 0).get()).isEqualTo(7);
                    config.update("limit", Codec.INT, 0, old -> old + 1);
                    group.join("member", "").close();
                    assertThat(observer.candidates()).isEmpty();
                    done.complete(null);
                }));
        ensemble.advance(SECOND);

        for (AutoCloseable resource : List.of(counter, ids, config, group, observer, client)) {
            resource.close();
        }

        assertThat(done).isDone();
        PinfoldClient other = ensemble.client("other");
        other.sync("/");
        assertThat(other.children("/counter")).as("markers of writers").isEmpty();
    }

    @SimulatedTest(members = 1)
    void closedQueueEndsAProducerUnderALockAfterTheGracePeriod(SimulatedEnsemble ensemble) throws Exception {
        for (int grace : List.of(2, 30)) {
            PinfoldClient client =
                    ensemble.client("service-" + grace, builder -> builder.closeAtShutdown(Duration.ofSeconds(grace)));
            WorkQueue<String> rows = WorkQueue.at(client, "/rows", Codec.TEXT);
            CompletableFuture<Duration> ended = new CompletableFuture<>();
            ensemble.start("relay", () -> {
                assertThatThrownBy(() -> DistributedLock.at(client, "/relay").withLock(lease -> {
                            while (true) {
                                rows.put("row");
                                ensemble.advance(SECOND);
                            }
                        }))
                        .isInstanceOf(ClientClosedException.class);
                ended.complete(ensemble.elapsed());
            });
            ensemble.advance(SECOND);
            Duration limit = ensemble.elapsed().plusSeconds(Math.max(10, grace));

            rows.close();

            assertThat(ensemble.await(ended)).isBetween(limit, limit.plusSeconds(2));
        }
    }

    @SimulatedTest(members = 1)
    void queueHandlerCanUseAClosedRecipeWithoutALimit(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        DistributedCounter counter = DistributedCounter.at(client, "/counter");
        WorkQueue<String> orders = WorkQueue.at(client, "/orders", Codec.TEXT);
        CompletableFuture<Long> counted = new CompletableFuture<>();
        orders.put("42");
        orders.consume(1, task -> ensemble.start(client, "handler", task::run), order -> {
            ensemble.advance(Duration.ofMinutes(1));
            counted.complete(counter.incrementAndGet());
        });
        ensemble.advance(SECOND);

        counter.close();

        assertThat(ensemble.await(counted)).isEqualTo(1);
        ensemble.advance(SECOND);
        assertThatThrownBy(counter::incrementAndGet).isInstanceOf(ClientClosedException.class);
    }

    @SimulatedTest
    void leaderStopsAfterTheRunningWorkAndSavesItsState(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        LeaderElection election = LeaderElection.at(client, "/election");
        CompletableFuture<Void> run = election.runAsync(leadership -> leadership
                .lost()
                .thenCompose(why -> client.async()
                        .multi(List.of(
                                leadership.checkOp(),
                                Op.create(
                                        "/state", Codec.TEXT.encode(why.reason().name()))))));
        ensemble.until(election::hasLeadership);
        ensemble.start(
                "work",
                () -> DistributedLock.at(client, "/lock").withLock(lease -> {
                    ensemble.advance(SECOND.multipliedBy(2));
                    assertThat(election.hasLeadership()).isTrue();
                }));
        ensemble.advance(SECOND);
        Duration start = ensemble.elapsed();

        client.close();

        assertThat(ensemble.elapsed().minus(start)).isLessThan(SECOND.multipliedBy(3));
        assertThat(ensemble.read("/state", Codec.TEXT)).contains("CLIENT_CLOSED");
        assertThatThrownBy(() -> ensemble.await(run)).isInstanceOf(ClientClosedException.class);
    }

    @SimulatedTest
    void candidateOfAClosingClientPassesItsTurnOn(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        LeaderElection other = LeaderElection.at(ensemble.client("other"), "/election");
        Leadership first = other.campaign();
        LeaderElection election = LeaderElection.at(client, "/election");
        CompletableFuture<Void> run = election.start();
        ensemble.advance(SECOND);

        LeaseRunner.shutdown(client.runtime()).advanceTo(Phase.FINISHING);
        first.close();

        assertThat(other.tryCampaign(SECOND.multipliedBy(5))).isPresent();
        election.close();
        assertThat(ensemble.await(run)).isNull();
    }

    /** Many large items can take all the time of closing, which would leave none for the leader's last writes. */
    @SimulatedTest(members = 1)
    void termsEndWhileRetryDelaysAreStillBeingStored(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        WorkQueue<String> queue = WorkQueue.at(ensemble.client("producer"), "/queue", Codec.TEXT);
        for (int i = 0; i < 3; i++) {
            queue.put("x".repeat(140_000));
        }
        CompletableFuture<Void> termEnded = new CompletableFuture<>();
        var _ = LeaderElection.at(client, "/election")
                .runAsync(term -> term.ended().thenRun(() -> termEnded.complete(null)));
        List<Delivery<String>> items =
                WorkQueue.at(client, "/queue", Codec.TEXT).take(3, SECOND);
        ensemble.advance(SECOND);
        // Each item takes two transactions.
        CompletableFuture<Boolean> hadEndedAtLastItem =
                ensemble.faults().onRequest(client, OpType.MULTI, 5).thenApply(sent -> termEnded.isDone());

        items.forEach(item -> item.nack(Duration.ofHours(1)));
        client.close();

        assertThat(hadEndedAtLastItem).isCompletedWithValue(true);
        assertThat(queue.inspect().delayed()).isEqualTo(3);
    }

    @SimulatedTest
    void clientWaitsForRequestsThatBeginWhileItCloses(SimulatedEnsemble ensemble, PinfoldClient client) {
        client.sync("/"); // a client without a session waits for no requests
        ActiveWork active = LeaseRunner.activeWork(client.runtime());
        ActiveWork.Entry claim = active.addRequests("/queue");
        ensemble.start("recipe", () -> {
            ensemble.advance(SECOND);
            ActiveWork.Entry giveBack = active.addRequests("/queue");
            claim.remove();
            ensemble.advance(SECOND);
            client.create("/returned", new byte[0]);
            giveBack.remove();
        });

        client.close();

        assertThat(ensemble.read("/returned")).isPresent();
    }
}

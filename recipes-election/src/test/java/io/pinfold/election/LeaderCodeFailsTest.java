package io.pinfold.election;

import static io.pinfold.testlog.TestThreads.NEW_THREAD;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.ClientClosedException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.LeaseState;
import io.pinfold.testing.scene.OnServers;
import io.pinfold.testing.scene.Servers;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A candidate continues after any exception of users' code, whenever that code calls back. */
@OnServers({Servers.Kind.PINFOLD})
@Tag("slow")
class LeaderCodeFailsTest extends ElectionScene {
    @Test
    void candidateCampaignsAgainAfterAnyExceptionOfItsBody() throws Exception {
        Throwable[] thrown = {new IllegalStateException(), new NoClassDefFoundError(), new IOException()};
        AtomicInteger terms = new AtomicInteger();
        LeaderElection election = candidate(client, "a").build();

        CompletableFuture<Void> ended = run(election, leadership -> {
            int term = terms.getAndIncrement();
            if (term < thrown.length) {
                throwIt(thrown[term]);
            }
            new CountDownLatch(1).await();
        });
        await().until(() -> terms.get() > thrown.length);

        assertSame(thrown[thrown.length - 1], election.failure().orElseThrow());
        election.close();
        ended.get(60, TimeUnit.SECONDS);
    }

    @Test
    void candidateCampaignsAgainAfterABodyThatRestoresAndThrowsItsInterrupt() throws Exception {
        AtomicInteger terms = new AtomicInteger();
        LeaderElection election = candidate(client, "a").build();
        CompletableFuture<Void> ended = run(election, leadership -> {
            terms.incrementAndGet();
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw e;
            }
        });
        await().until(() -> terms.get() == 1);

        election.resign();

        await().failFast(ended::isDone).until(() -> terms.get() == 2);
        election.close();
        ended.get(60, TimeUnit.SECONDS);
    }

    @Test
    void bodyThatClosesItsLeadershipIsNotInterrupted() throws Exception {
        AtomicInteger terms = new AtomicInteger();
        AtomicBoolean interrupted = new AtomicBoolean();
        LeaderElection election = candidate(client, "a").build();

        CompletableFuture<Void> ended = run(election, leadership -> {
            CompletableFuture<Void> announced = leadership.ended().thenRun(() -> {});
            leadership.close();
            announced.join();
            interrupted.compareAndSet(false, Thread.interrupted());
            if (terms.incrementAndGet() == 200) {
                election.close();
            }
        });

        ended.get(60, TimeUnit.SECONDS);
        assertFalse(interrupted.get());
    }

    @Test
    void candidateCampaignsAgainAfterAnyExceptionOfItsTask() throws Exception {
        AtomicInteger terms = new AtomicInteger();
        LeaderElection election = candidate(client, "a").build();

        CompletableFuture<Void> ended = election.runAsync(leadership -> {
            if (terms.getAndIncrement() == 0) {
                throwIt(new NoClassDefFoundError());
            }
            return leadership.ended();
        });
        await().until(() -> terms.get() == 2);

        election.close();
        ended.get(60, TimeUnit.SECONDS);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shutdownOfThePoolWhileTheLeaderCleansUpEndsTheRun(boolean throwsAgain) throws Exception {
        LeaderElection election = candidate(client, "a").build();
        ExecutorService pool = Executors.newSingleThreadExecutor();
        CountDownLatch cleansUp = new CountDownLatch(1);
        Future<?> run = pool.submit(() -> {
            election.run(leadership -> {
                try {
                    new CountDownLatch(1).await();
                } catch (InterruptedException termEnded) {
                    cleansUp.countDown();
                    while (!Thread.currentThread().isInterrupted()) {
                        Thread.onSpinWait();
                    }
                    if (throwsAgain) {
                        throw termEnded;
                    }
                }
            });
            return null;
        });
        await().until(() -> election.state() == ElectionState.LEADING);
        other.delete(path + '/' + other.children(path).get(0));
        assertTrue(cleansUp.await(60, TimeUnit.SECONDS));

        pool.shutdownNow();

        assertTrue(pool.awaitTermination(10, TimeUnit.SECONDS));
        assertInstanceOf(
                InterruptedException.class,
                assertThrows(ExecutionException.class, run::get).getCause());
        awaitCandidates(0);
    }

    @Test
    void shutdownOfThePoolEndsTheRunOfALeaderThatCatchesTheInterrupt() throws Exception {
        LeaderElection election = candidate(client, "a").build();
        ExecutorService pool = Executors.newSingleThreadExecutor();
        CountDownLatch leads = new CountDownLatch(1);
        pool.submit(() -> {
            election.run(leadership -> {
                leads.countDown();
                try {
                    new CountDownLatch(1).await();
                } catch (InterruptedException e) {
                    assertFalse(Thread.currentThread().isInterrupted());
                }
            });
            return null;
        });
        assertTrue(leads.await(60, TimeUnit.SECONDS));

        pool.shutdownNow();

        assertTrue(pool.awaitTermination(10, TimeUnit.SECONDS));
    }

    @Test
    void interruptBetweenTwoTermsEndsTheRunAndWithdrawsTheCandidate() throws Exception {
        LeaderElection election = candidate(client, "a").build();
        ExecutorService pool = Executors.newSingleThreadExecutor();
        Future<?> run = pool.submit(() -> {
            election.run(leadership -> {});
            return null;
        });
        await().pollInterval(Duration.ofMillis(5))
                .atMost(Duration.ofMinutes(1))
                .until(() -> election.stats().terms() >= 2);

        pool.shutdownNow();

        assertInstanceOf(
                InterruptedException.class,
                assertThrows(ExecutionException.class, () -> run.get(60, TimeUnit.SECONDS))
                        .getCause());
        awaitCandidates(0);
    }

    @Test
    void leaderThatRestoresTheInterruptFlagAfterItsTermLeadsAgain() throws Exception {
        LeaderElection election = candidate(client, "a").build();
        AtomicInteger terms = new AtomicInteger();
        CompletableFuture<Void> ended = run(election, leadership -> {
            terms.incrementAndGet();
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException termEnded) {
                Thread.currentThread().interrupt();
            }
        });
        await().until(() -> election.state() == ElectionState.LEADING);

        other.delete(path + '/' + other.children(path).get(0));

        await().until(() -> terms.get() == 2);
        election.close();
        ended.get(60, TimeUnit.SECONDS);
    }

    @Test
    void failingHealthCheckMeansUnhealthyUntilItRecovers() {
        AtomicBoolean broken = new AtomicBoolean(true);
        LeaderElection election = open(candidate(client, "a")
                .whileHealthy(
                        () -> {
                            if (broken.get()) {
                                throwIt(new NoClassDefFoundError());
                            }
                            return true;
                        },
                        Duration.ofMillis(10))
                .build());
        election.runAsync(Leadership::ended);
        await().until(() -> election.state() == ElectionState.UNHEALTHY);

        broken.set(false);

        await().until(() -> election.state() == ElectionState.LEADING);
    }

    @Test
    void taskThatWorksWithinItsCallLearnsOfTheResignation() throws Exception {
        LeaderElection election = candidate(client, "a").build();
        CountDownLatch leads = new CountDownLatch(1);
        CompletableFuture<TermEnd> heard = new CompletableFuture<>();
        election.runAsync(leadership -> {
            leads.countDown();
            heard.complete(leadership.ended().join());
            return CompletableFuture.completedFuture(null);
        });
        assertTrue(leads.await(60, TimeUnit.SECONDS));

        election.resign();

        assertEquals(TermEnd.Reason.RESIGNED, heard.get(60, TimeUnit.SECONDS).reason());
        election.close();
    }

    @Test
    void electionMayBeClosedInItsFailureListener() throws Exception {
        AtomicReference<LeaderElection> itself = new AtomicReference<>();
        CompletableFuture<Duration> closing = new CompletableFuture<>();
        itself.set(candidate(client, "a")
                .onFailure(failure -> {
                    long begun = System.nanoTime();
                    itself.get().close();
                    closing.complete(Duration.ofNanos(System.nanoTime() - begun));
                })
                .build());

        CompletableFuture<Void> ended = run(itself.get(), leadership -> throwIt(new IllegalStateException()));

        ended.get(9, TimeUnit.SECONDS); // it must not wait for itself
        assertTrue(closing.get(9, TimeUnit.SECONDS).toSeconds() < 9);
        awaitCandidates(0);
    }

    @Test
    void electionClosedAtItsStartLeavesNoCandidate() throws Exception {
        for (int i = 0; i < 50; i++) {
            LeaderElection election = candidate(client, "a").build();
            CompletableFuture<Void> closed = CompletableFuture.runAsync(election::close, NEW_THREAD);
            try {
                election.runAsync(Leadership::ended).get(9, TimeUnit.SECONDS);
            } catch (IllegalStateException e) {
                assertTrue(e.getMessage().contains(" is closed"), e.getMessage());
            }
            closed.get(9, TimeUnit.SECONDS);
            election.closeAsync().get(9, TimeUnit.SECONDS);
        }
        awaitCandidates(0);
    }

    @Test
    void campaignWithZeroTimeoutLeadsIfThereIsNoLeader() throws Exception {
        Leadership leadership =
                candidate(client, "a").build().tryCampaign(Duration.ZERO).orElseThrow();

        assertEquals(Optional.empty(), candidate(other, "b").build().tryCampaign(Duration.ZERO));
        try (LeaderObserver observer = LeaderObserver.at(other, path);
                LeaderObserver nobody = LeaderObserver.at(other, path + "-nobody")) {
            assertEquals("a", observer.awaitLeader(Duration.ZERO).orElseThrow().id());
            assertEquals(Optional.empty(), nobody.awaitLeader(Duration.ZERO));
        }
        leadership.close();
    }

    @Test
    void awaitLeaderReportsAClosedClient() {
        PinfoldClient brief = connect("127.0.0.1:" + port);
        LeaderObserver observer = LeaderObserver.at(brief, path);
        brief.close();

        assertThrows(ClientClosedException.class, () -> observer.awaitLeader(Duration.ofSeconds(10)));
        assertThrows(ClientClosedException.class, () -> observer.awaitLeader(Duration.ofSeconds(10)));
    }

    @Test
    void lostConnectionDoesNotEndTheLoopOfALeader() throws Exception {
        Leadership leadership = candidate(client, "a").build().campaign();

        network.isolate();
        await().until(() -> !leadership.isHeld());

        assertEquals(LeaseState.UNCERTAIN, leadership.state());
        assertFalse(leadership.isOver());
        network.restore();
        await().until(leadership::isHeld);
        leadership.close();
        assertTrue(leadership.isOver());
    }

    /** Throws a checked exception from a method that declares none, like Kotlin. */
    @SuppressWarnings("unchecked")
    private static <E extends Throwable> void throwIt(Throwable thrown) throws E {
        throw (E) thrown;
    }
}

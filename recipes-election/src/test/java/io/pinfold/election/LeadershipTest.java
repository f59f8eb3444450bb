package io.pinfold.election;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.CreateMode;
import io.pinfold.LeaseLostException;
import io.pinfold.client.CreateOptions;
import io.pinfold.framework.LeaseState;
import io.pinfold.testing.scene.OnServers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The operations of a leader, on both servers. */
@OnServers
class LeadershipTest extends ElectionScene {
    private static final int SET_DATA = 5;
    private static final Duration LONG = Duration.ofSeconds(20);

    @Test
    void observersSeeTheLeadersDataAndChanges() throws Exception {
        LeaderObserver observer = open(LeaderObserver.at(other, path));
        Leadership leadership =
                candidate(client, "a").metadata("10.0.0.1:9000").build().campaign();
        await().until(() -> observer.leader()
                .map(Leader::metadata)
                .filter("10.0.0.1:9000"::equals)
                .isPresent());

        leadership.proclaim("10.0.0.1:9001");

        await().until(() -> observer.leader()
                .map(Leader::metadata)
                .filter("10.0.0.1:9001"::equals)
                .isPresent());
        assertEquals("10.0.0.1:9001", leadership.metadata());
        assertEquals("a", observer.leader().orElseThrow().id());
        assertEquals(leadership.term(), observer.leader().orElseThrow().term());
        assertEquals("10.0.0.1:9001", observer.candidates().get(0).metadata());
    }

    @Test
    void candidateWithoutMetadataWritesCuratorsFormat() throws Exception {
        Leadership leadership = candidate(client, "a").build().campaign();
        leadership.proclaim("something");

        leadership.proclaim("");

        assertArrayEquals("a".getBytes(UTF_8), other.get(leadership.path()).data());
    }

    @Test
    void proclamationsTakeEffectInOrderDespiteLostReplies() throws Exception {
        Leadership leadership = candidate(client, "a").build().campaign();
        network.loseReply(SET_DATA, 1);
        CompletableFuture<Void> first = leadership.proclaimAsync("one");
        CompletableFuture<Void> second = leadership.proclaimAsync("two");

        first.get(60, TimeUnit.SECONDS);
        second.get(60, TimeUnit.SECONDS);

        assertEquals("two", leadership.metadata());
        assertEquals(2, other.get(leadership.path()).version());
        network.loseRequest(SET_DATA, 1);
        leadership.proclaim("three");
        assertEquals(3, other.get(leadership.path()).version());
    }

    @Test
    void leaderThatIsDeposedWhileItsRequestIsLostGetsLeaseLost() throws Exception {
        Leadership leadership = candidate(client, "a").build().campaign();
        network.refuse(true);
        CompletableFuture<Void> lost = network.loseRequest(SET_DATA, 1);
        CompletableFuture<Void> late = leadership.proclaimAsync("late");
        get(lost);
        other.delete(leadership.path());
        network.restore();

        ExecutionException failed = assertThrows(ExecutionException.class, () -> late.get(60, TimeUnit.SECONDS));
        assertEquals(LeaseLostException.class, failed.getCause().getClass());
    }

    @Test
    void completionMayWaitForAnotherProclamation() throws Exception {
        Leadership leadership = candidate(client, "a").build().campaign();

        get(leadership.proclaimAsync("one").thenRun(() -> leadership.proclaim("two")));

        assertEquals("two", leadership.metadata());
    }

    @Test
    void formerLeaderCannotProclaim() throws Exception {
        Leadership resigned = candidate(client, "a").build().campaign();
        resigned.resign();
        assertThrows(LeaseLostException.class, () -> resigned.proclaim("late"));
        Leadership deposed = candidate(client, "a").build().campaign();
        other.delete(deposed.path());

        assertThrows(LeaseLostException.class, () -> deposed.proclaim("late"));
    }

    /** See also {@code ElectionBesideCuratorInteropTest}. */
    @Test
    void leadershipIsTransferredPastOtherCandidates() throws Exception {
        Leadership a = candidate(client, "a").build().campaign();
        CompletableFuture<Leadership> b = candidate(other, "b").build().campaignAsync();
        awaitCandidates(2);
        CompletableFuture<Leadership> c = candidate(client, "c").build().campaignAsync();
        awaitCandidates(3);
        CompletableFuture<Leadership> d = candidate(other, "d").build().campaignAsync();
        awaitCandidates(4);

        assertTrue(a.transferTo("d", LONG));

        Leadership chosen = d.get(60, TimeUnit.SECONDS);
        assertTrue(chosen.term() > a.term());
        assertEquals(LeaseState.RELEASED, a.state());
        assertEquals(
                TermEnd.Reason.TRANSFERRED, a.ended().get(60, TimeUnit.SECONDS).reason());
        assertFalse(b.isDone() || c.isDone());
        chosen.resign();
        Leadership next = (Leadership)
                CompletableFuture.anyOf(b, c).get(60, TimeUnit.SECONDS); // the others are still in the queue
        assertTrue(next.term() > chosen.term());
    }

    @Test
    void leadershipIsTransferredAtOnceToTheNextCandidate() throws Exception {
        Leadership a = candidate(client, "a").build().campaign();
        CompletableFuture<Leadership> b = candidate(other, "b").build().campaignAsync();
        awaitCandidates(2);

        assertTrue(a.transferToAsync("b", LONG).get(60, TimeUnit.SECONDS));

        assertTrue(b.get(60, TimeUnit.SECONDS).isHeld());
    }

    @Test
    void leaderContinuesIfTheSuccessorDoesNotExist() throws Exception {
        Leadership a = candidate(client, "a").build().campaign();
        CompletableFuture<Leadership> b = candidate(other, "b").build().campaignAsync();
        awaitCandidates(2);

        assertFalse(a.transferTo("nobody", LONG));

        assertTrue(a.isHeld());
        assertFalse(a.ended().isDone());
        assertFalse(b.isDone());
        assertEquals(0, other.get(a.path()).version());
    }

    @Test
    void leaderContinuesIfACandidateKeepsItsPlace() throws Exception {
        Leadership a = candidate(client, "a").build().campaign();
        other.create(
                path + "/_c_00000000-0000-8000-8000-000000000000-latch-",
                "stubborn".getBytes(UTF_8),
                CreateOptions.of(CreateMode.EPHEMERAL_SEQUENTIAL));
        CompletableFuture<Leadership> c = candidate(other, "c").build().campaignAsync();
        awaitCandidates(3);

        assertFalse(a.transferTo("c", Duration.ofMillis(300)));

        assertTrue(a.isHeld());
        assertFalse(c.isDone());
        await().until(() -> new String(other.get(a.path()).data(), UTF_8).equals("a"));
    }

    @Test
    void leaderContinuesAfterACancelledTransfer() throws Exception {
        Leadership a = candidate(client, "a").build().campaign();
        other.create(
                path + "/_c_00000000-0000-8000-8000-000000000000-latch-",
                null,
                CreateOptions.of(CreateMode.EPHEMERAL_SEQUENTIAL));
        candidate(other, "c").build().campaignAsync();
        awaitCandidates(3);
        CompletableFuture<Boolean> transfer = a.transferToAsync("c", LONG);
        await().until(() -> other.get(a.path()).version() == 1);

        transfer.cancel(false);

        await().until(() -> new String(other.get(a.path()).data(), UTF_8).equals("a"));
        assertTrue(a.isHeld());
    }

    @Test
    void termOfARunIsTransferredAfterItsBodyReturned() throws Exception {
        LeaderElection first = candidate(client, "a").build();
        CountDownLatch interrupted = new CountDownLatch(1);
        CountDownLatch mayReturn = new CountDownLatch(1);
        AtomicInteger terms = new AtomicInteger();
        run(first, leadership -> {
            terms.incrementAndGet();
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                interrupted.countDown();
                mayReturn.await();
            }
        });
        await().until(() -> first.state() == ElectionState.LEADING);
        CompletableFuture<Leadership> b = candidate(other, "b").build().campaignAsync();
        awaitCandidates(2);
        CompletableFuture<Leadership> c = candidate(other, "c").build().campaignAsync();
        awaitCandidates(3);

        assertTrue(first.transferTo("c", LONG).get(60, TimeUnit.SECONDS));

        assertTrue(interrupted.await(60, TimeUnit.SECONDS));
        assertEquals(ElectionState.REVOKED, first.state());
        assertFalse(c.isDone());
        awaitCandidates(3); // b is in the queue again, before this one
        mayReturn.countDown();
        Leadership chosen = c.get(60, TimeUnit.SECONDS);
        await().until(() -> first.state() == ElectionState.CAMPAIGNING);
        assertFalse(b.isDone());
        chosen.resign();
        b.get(60, TimeUnit.SECONDS).resign();
        await().until(() -> terms.get() == 2);
        assertEquals(
                List.of(TermEnd.Reason.TRANSFERRED),
                List.copyOf(first.stats().ends().keySet()));
        first.close();
    }

    @Test
    void callbackOfATransferMayWaitForTheEndOfTheElection() throws Exception {
        LeaderElection first = candidate(client, "a").build();
        run(first, leadership -> new CountDownLatch(1).await());
        await().until(() -> first.state() == ElectionState.LEADING);
        CompletableFuture<Leadership> b = candidate(other, "b").build().campaignAsync();
        awaitCandidates(2);

        get(first.transferTo("b", LONG).thenAccept(done -> first.closeAsync().join()));

        get(b).resign();
    }

    @Test
    @Tag("slow")
    void resignationEndsTheTermOfARun() throws Exception {
        LeaderElection first = candidate(client, "a").build();
        run(first, leadership -> new CountDownLatch(1).await());
        await().until(() -> first.state() == ElectionState.LEADING);
        CompletableFuture<Leadership> b = candidate(other, "b").build().campaignAsync();
        awaitCandidates(2);

        first.resign();

        assertTrue(b.get(60, TimeUnit.SECONDS).isHeld());
        await().until(() -> first.state() == ElectionState.CAMPAIGNING);
        first.close();
    }
}

package io.pinfold.framework;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.ClientClosedException;
import io.pinfold.ConnectionLostException;
import io.pinfold.ErrorCode;
import io.pinfold.NoAuthException;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.PinfoldException;
import io.pinfold.QuotaExceededException;
import io.pinfold.client.SessionState;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class ContentionTest {
    private static final PlaceTerms OPTIONS = PlaceTerms.exclusive("/q", new PlaceNames("lock-"));

    private final FakeClient client = new FakeClient();

    @Test
    void lossIsReportedInTimeWhenAServerShortensTheSession() {
        CompletableFuture<Optional<Lease>> answer = enter(OPTIONS);
        client.answerAll();
        Lease lease = answer.join().orElseThrow();
        client.become(SessionState.SUSPENDED);
        client.session.life = Duration.ofSeconds(2);
        client.become(SessionState.CONNECTED);

        client.time.advance(Duration.ofSeconds(3));

        assertTrue(lease.lost().isDone());
    }

    @Test
    void waiterGetsItsLeaseOnlyWhenItsSessionIsProven() {
        String before = client.put("/q/lock-", 1);
        CompletableFuture<Optional<Lease>> answer = enter(OPTIONS);
        client.answerAll();
        client.session.lacksProof = true;

        client.remove(before);
        assertFalse(answer.isDone());

        client.session.lacksProof = false;
        client.answerAll();
        assertTrue(answer.join().orElseThrow().isHeld());
    }

    @Test
    void freePlaceIsRequestedInOneFlushAndGrantedToTheCallerFirst() {
        CompletableFuture<Optional<Lease>> answer = enter(OPTIONS);
        assertEquals(List.of("create /q/_c_guid1-lock-", "children /q"), client.asked());

        client.answerNext();
        client.answerNext();

        Lease lease = answer.join().orElseThrow();
        assertEquals(LeaseState.HELD, lease.state());
        assertEquals("/q/_c_guid1-lock-0000000000", lease.path());
        assertEquals(List.of("get /q/_c_guid1-lock-0000000000"), client.asked());
    }

    @Test
    void leaseIsHeldOneEventAfterTheOnlyPredecessorIsDeleted() {
        String before = client.put("/q/lock-", 1);
        CompletableFuture<Optional<Lease>> answer = enter(OPTIONS);
        client.answerAll();
        assertFalse(answer.isDone());

        client.remove(before);

        assertTrue(answer.join().orElseThrow().isHeld());
        assertEquals(List.of(), client.asked());
    }

    @Test
    void holderLearnsOfTheDeletionAlthoughTheServerRefusedItsWatch() {
        CompletableFuture<Optional<Lease>> answer = enter(OPTIONS);
        client.answerNext();
        client.answerNext();
        Lease lease = answer.join().orElseThrow();
        client.failNext(new QuotaExceededException(lease.path(), "The limit of watches is reached"));

        client.time.advance(Duration.ofSeconds(2));
        client.answerAll();
        client.remove(lease.path());

        assertEquals(LeaseState.LOST, lease.state());
    }

    @Test
    void waitersOfOneClientGetThePlaceInTurnWithoutAnotherListing() {
        List<CompletableFuture<Optional<Lease>>> answers = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            answers.add(enter(OPTIONS));
            client.answerAll();
        }

        for (int i = 0; i < 4; i++) {
            answers.get(i).join().orElseThrow().close();
            while (!client.asked().isEmpty()) {
                assertFalse(client.asked().stream().anyMatch(call -> call.startsWith("children")), "turn " + i);
                client.answerNext();
            }
            assertTrue(answers.get(i + 1).isDone(), "turn " + i);
        }
    }

    @Test
    void persistentZnodeNamedLikeAPlaceDoesNotBlockTheQueue() {
        client.put("/q/lock-", 0); // persistent: another lock, whose directory has this name
        CompletableFuture<Optional<Lease>> answer = enter(OPTIONS);

        client.answerAll();

        assertTrue(answer.join().isPresent());
        assertEquals(2, client.nodes.size());
    }

    @Test
    void persistentZnodeNamedLikeAPlaceRefusesNoAttempt() {
        client.put("/q/lock-", 0);
        CompletableFuture<Optional<Lease>> impatient =
                Contention.enterWithoutWaiting(client, OPTIONS).toFuture(lease -> lease);
        client.answerAll();
        impatient.join().orElseThrow().close();
        client.answerAll();

        CompletableFuture<Optional<Lease>> withoutTime = tryFor(Duration.ZERO);
        client.answerAll();

        assertTrue(withoutTime.join().isPresent());
    }

    @Test
    void waiterGetsItsTurnAlthoughTheServerRefusedItsWatch() {
        String before = client.put("/q/lock-", 1);
        CompletableFuture<Optional<Lease>> answer = enter(OPTIONS);
        client.answerNext(); // the creation
        client.answerNext(); // the listing
        client.answerNext(); // the watch on its own znode
        client.failNext(new QuotaExceededException(before, "The limit of watches is reached"));
        client.remove(before);

        client.time.advance(Duration.ofSeconds(2));
        client.answerAll();

        assertTrue(answer.join().isPresent());
    }

    @Test
    void predecessorDeletedBeforeTheWatchWasSetIsNoticed() {
        String before = client.put("/q/lock-", 1);
        CompletableFuture<Optional<Lease>> answer = enter(OPTIONS);
        client.answerNext();
        client.answerNext();

        client.remove(before);
        client.answerAll();

        assertTrue(answer.join().isPresent());
    }

    @Test
    void listenerGetsThePredecessorsDataAtFirstAndAfterEachChange() {
        String before = client.put("/q/lock-", 1);
        List<String> said = new ArrayList<>();
        enter(OPTIONS.withOnPredecessorRead(data -> said.add(new String(data, UTF_8))));
        client.answerAll();
        assertEquals(List.of(""), said);

        client.change(before, "wait".getBytes(UTF_8));
        client.answerAll();

        assertEquals(List.of("", "wait"), said);
    }

    @Test
    void changedPredecessorIsWatchedAgain() {
        String before = client.put("/q/lock-", 1);
        CompletableFuture<Optional<Lease>> answer = enter(OPTIONS);
        client.answerAll();

        client.change(before, new byte[] {1});
        assertEquals(List.of("get " + before), client.asked());
        client.answerAll();
        client.remove(before);

        assertTrue(answer.join().isPresent());
    }

    @Test
    void cancellationDeletesTheZnodeAndRemovesTheWatch() {
        String before = client.put("/q/lock-", 1);
        CompletableFuture<Optional<Lease>> answer = enter(OPTIONS);
        client.answerAll();

        answer.cancel(false);

        assertEquals(List.of("delete /q/_c_guid1-lock-0000000001"), client.asked());
        assertEquals(List.of(), client.watchers.get(before));
        client.answerAll();
        assertEquals(1, client.nodes.size());
        assertEquals(List.of(), client.listeners);
    }

    @Test
    void cancellationAtTheMomentOfTheGrantReleasesThePlace() {
        CompletableFuture<Optional<Lease>> answer = enter(OPTIONS);
        client.answerNext();

        answer.cancel(false);
        client.answerAll();

        assertEquals(0, client.nodes.size());
    }

    @Test
    void releaseIsSentBeforeCloseReturns() {
        List<String> askedByThen = new ArrayList<>();
        CompletableFuture<Optional<Lease>> answer = enter(OPTIONS.withOnDataChanged((lease, data) -> {
            lease.close(); // the attempt is executing this call, so it cannot process the close now
            askedByThen.addAll(client.asked());
        }));
        client.answerAll();
        String place = answer.join().orElseThrow().path();

        client.change(place, new byte[] {1});
        client.answerAll();

        assertEquals(List.of("delete " + place), askedByThen);
        assertEquals(List.of(), client.asked());
        assertEquals(0, client.nodes.size());
    }

    @Test
    void interruptAtTheMomentOfTheGrantReleasesThePlace() {
        Contention contention = Contention.enter(client, OPTIONS);
        client.answerNext();
        client.answerNext();

        Thread.currentThread().interrupt(); // the grant arrived first
        assertThrows(InterruptedException.class, contention::await);
        client.answerAll();

        assertEquals(0, client.nodes.size());
        assertTrue(contention.deleted().isDone());
    }

    @Test
    void lostReplyIsResolvedBeforeAnythingElse() {
        CompletableFuture<Optional<Lease>> answer = enter(OPTIONS);

        String place = client.put("/q/_c_guid1-lock-", client.session().id());
        client.failNext(new OutcomeUnknownException("/q", "lost"));
        client.failNext(new ConnectionLostException("/q", "lost"));
        assertEquals(List.of("sync /q"), client.asked());
        client.answerNext();
        assertEquals(List.of("children /q"), client.asked());
        client.answerAll();

        assertEquals(place, answer.join().orElseThrow().path());
        assertEquals(1, client.nodes.size());
    }

    @Test
    void znodeOfAnOlderSessionIsNotTakenForTheOwnPlace() {
        enter(OPTIONS);
        client.put("/q/_c_guid1-lock-", 7);
        client.failNext(new OutcomeUnknownException("/q", "lost"));
        client.become(SessionState.EXPIRED);
        client.failNext(new ConnectionLostException("/q", "lost"));
        client.session = new FakeSession(client.time, 8);

        client.answerAll();

        assertEquals(List.of("/q/_c_guid2-lock-0000000001"), List.copyOf(client.nodes.keySet()));
    }

    @Test
    void grantIsDoubtedWhileNothingProvesThatTheSessionIsAlive() {
        String before = client.put("/q/lock-", 1);
        CompletableFuture<Optional<Lease>> answer = enter(OPTIONS);
        client.answerAll();
        client.time.advance(FakeSession.LIFE.plusSeconds(1)); // the process was suspended this long

        client.remove(before);
        assertFalse(answer.isDone());
        client.session.prove();
        client.answerAll();

        assertTrue(answer.join().orElseThrow().isHeld());
    }

    @Test
    void doubtedGrantsLeadToGrowingPauses() {
        CompletableFuture<Optional<Lease>> answer = enter(OPTIONS);
        client.time.advance(FakeSession.LIFE.plusSeconds(1)); // and nothing ever proves that the session is alive
        int listings = 0;

        for (int millis = 0; millis < 10_000; millis += 10) {
            while (!client.asked().isEmpty() && listings < 1000) {
                listings += client.asked().get(0).startsWith("children") ? 1 : 0;
                client.answerNext();
            }
            client.time.advance(Duration.ofMillis(10));
        }

        assertFalse(answer.isDone());
        assertTrue(listings <= 15, "listed " + listings + " times in ten seconds");
        client.session.prove();
        client.time.advance(Duration.ofSeconds(2));
        client.answerAll();
        assertTrue(answer.join().orElseThrow().isHeld());
    }

    @Test
    void expiredSessionEndsTheLeaseWithoutADeletion() {
        CompletableFuture<Optional<Lease>> answer = enter(OPTIONS);
        client.answerAll();
        Lease lease = answer.join().orElseThrow();
        List<LeaseLost> lost = new ArrayList<>();
        lease.lost().thenAccept(lost::add);

        client.become(SessionState.EXPIRED);

        assertEquals(LeaseLost.Reason.SESSION_EXPIRED, lost.get(0).reason());
        assertEquals(List.of(), client.asked());
        assertEquals(List.of(), client.listeners);
    }

    @Test
    void znodeOfALeaseThatTimedOutIsDeletedAfterTheMargin() {
        CompletableFuture<Optional<Lease>> answer = enter(OPTIONS);
        client.answerAll();
        Lease lease = answer.join().orElseThrow();

        client.time.advance(FakeSession.LIFE);
        assertEquals(LeaseState.LOST, lease.state());
        assertEquals(List.of(), client.asked());
        client.time.advance(client.session.timeout().dividedBy(2));

        assertEquals(List.of("delete " + lease.path()), client.asked());
    }

    @Test
    void lostLeaseBlocksTheQueueUntilItIsClosedAfterAReconnection() {
        CompletableFuture<Optional<Lease>> answer = enter(OPTIONS);
        client.answerAll();
        Lease lease = answer.join().orElseThrow();
        client.become(SessionState.SUSPENDED);
        client.time.advance(FakeSession.LIFE);
        assertTrue(lease.lost().isDone());

        client.session.prove();
        client.become(SessionState.CONNECTED);
        client.answerAll();
        assertEquals(1, client.nodes.size());
        CompletableFuture<Void> closed = lease.closeAsync();
        client.answerAll();

        assertEquals(LeaseState.LOST, lease.state());
        assertEquals(0, client.nodes.size());
        assertTrue(closed.isDone());
        assertEquals(0, client.time.timers());
    }

    @Test
    void closedLeaseReportsTheDeletionOfItsZnode() {
        CompletableFuture<Optional<Lease>> answer = enter(OPTIONS);
        client.answerAll();
        Lease lease = answer.join().orElseThrow();

        CompletableFuture<Void> closed = lease.closeAsync();

        assertFalse(closed.isDone());
        client.answerAll();
        assertTrue(closed.isDone());
        assertEquals(0, client.time.timers());
    }

    @Test
    void zeroTimeoutGrantsAFreePlace() {
        CompletableFuture<Optional<Lease>> answer = tryFor(Duration.ZERO);

        client.answerAll();

        assertTrue(answer.join().isPresent());
    }

    @Test
    void zeroTimeoutIsRefusedWhenTheServerShowsAHolder() {
        client.put("/q/lock-", 1);
        CompletableFuture<Optional<Lease>> answer = tryFor(Duration.ZERO);
        assertFalse(answer.isDone(), "no request was sent");

        client.answerAll();

        assertEquals(Optional.empty(), answer.join());
        assertEquals(1, client.nodes.size());
    }

    @Test
    void timeoutEndsTheWaitForTheCallersTurn() {
        client.put("/q/lock-", 1);
        CompletableFuture<Optional<Lease>> answer = tryFor(Duration.ofSeconds(1));
        client.answerAll();
        assertFalse(answer.isDone());

        client.time.advance(Duration.ofSeconds(1));
        client.answerAll();

        assertEquals(Optional.empty(), answer.join());
        assertEquals(1, client.nodes.size());
        assertEquals(0, client.time.timers());
    }

    @Test
    void attemptWithoutAServerFailsAfterTheOperationTimeout() {
        CompletableFuture<Optional<Lease>> answer = tryFor(Duration.ofSeconds(1));
        client.time.advance(client.time.operationTimeout().minusMillis(1));
        assertFalse(answer.isDone());

        client.time.advance(Duration.ofMillis(1));

        assertInstanceOf(
                ConnectionLostException.class,
                assertThrows(CompletionException.class, answer::join).getCause());
        client.answerAll();
        assertEquals(0, client.nodes.size());
    }

    @Test
    void outageBeforeThePlaceIsKnownDoesNotFailAnAttemptThatAServerHasAnswered() {
        client.put("/q/lock-", 1);
        CompletableFuture<Optional<Lease>> answer = tryFor(Duration.ofSeconds(3));
        client.answerNext(); // the creation
        client.session.state = SessionState.SUSPENDED;

        client.time.advance(Duration.ofSeconds(3));

        assertEquals(Optional.empty(), answer.join());
    }

    @Test
    void attemptWithoutAConnectionFailsAfterItsTimeout() {
        client.session.state = SessionState.SUSPENDED;
        CompletableFuture<Optional<Lease>> brief = tryFor(Duration.ZERO);
        CompletableFuture<Optional<Lease>> longer = tryFor(Duration.ofSeconds(3));

        client.time.advance(Duration.ofMillis(999));
        assertFalse(brief.isDone(), "no time to connect");
        client.time.advance(Duration.ofMillis(1));
        assertTrue(brief.isCompletedExceptionally());
        assertFalse(longer.isDone());
        client.time.advance(Duration.ofSeconds(2));
        assertTrue(longer.isCompletedExceptionally());
    }

    @Test
    void attemptCanWaitWithoutALimit() throws InterruptedException {
        Duration forEver = ChronoUnit.FOREVER.getDuration();
        String before = client.put("/q/lock-", 1);
        Contention contention = Contention.enter(client, OPTIONS).within(forEver);
        client.answerAll();
        client.time.advance(Duration.ofDays(1000));
        client.session.prove();

        client.remove(before);
        client.answerAll();

        assertTrue(contention.await(forEver).orElseThrow().isHeld());
    }

    @Test
    void attemptThatDoesNotWaitIsRefused() {
        client.put("/q/lock-", 1);
        CompletableFuture<Optional<Lease>> answer =
                Contention.enterWithoutWaiting(client, OPTIONS).toFuture(lease -> lease);

        client.answerAll();

        assertEquals(Optional.empty(), answer.join());
        assertEquals(1, client.nodes.size());
    }

    @Test
    void refusalOfTheServerReachesTheCaller() {
        CompletableFuture<Optional<Lease>> answer = enter(OPTIONS);

        client.failNext(new NoAuthException("/q", "no"));

        assertInstanceOf(
                NoAuthException.class,
                assertThrows(CompletionException.class, answer::join).getCause());
    }

    @Test
    void attemptWaitsWhileTheServerAcceptsNoFurtherZnode() {
        Contention attempt = Contention.enter(client, OPTIONS);
        client.time.settle();

        client.failNext(PinfoldException.of(ErrorCode.NO_ROOM, "/q"));
        client.answerAll();

        assertTrue(attempt.result().join().isPresent());
    }

    @Test
    void closingTheClientEndsTheWait() {
        client.put("/q/lock-", 1);
        CompletableFuture<Optional<Lease>> answer = enter(OPTIONS);
        client.answerAll();

        client.become(SessionState.CLOSED);

        assertInstanceOf(
                ClientClosedException.class,
                assertThrows(CompletionException.class, answer::join).getCause());
    }

    @Test
    void closingTheClientAtTheMomentOfTheGrantEndsTheWait() {
        String before = client.put("/q/lock-", 1);
        CompletableFuture<Optional<Lease>> answer =
                enter(OPTIONS.withOnPredecessorRead(data -> grantAndEnd(before, SessionState.CLOSED)));
        client.answerAll();

        assertTrue(answer.isDone(), "the caller gets no answer");
        assertInstanceOf(
                ClientClosedException.class,
                assertThrows(CompletionException.class, answer::join).getCause());
    }

    @Test
    void contenderQueuesAgainWhenTheSessionExpiresAtTheMomentOfTheGrant() {
        String before = client.put("/q/lock-", 1);
        enter(OPTIONS.withOnPredecessorRead(data -> grantAndEnd(before, SessionState.EXPIRED)));
        client.answerAll();
        client.time.advance(Duration.ofSeconds(2));

        assertTrue(client.asked().stream().anyMatch(what -> what.startsWith("create")), "gave up: " + client.asked());
    }

    /** Both events arrive at the same moment: the grant first. */
    private void grantAndEnd(String before, SessionState end) {
        client.session.state = end;
        client.remove(before);
        client.become(end);
    }

    @Test
    void attemptIsRetriedThroughAnOutage() {
        CompletableFuture<Optional<Lease>> answer = enter(OPTIONS);
        for (int i = 0; i < 20; i++) {
            while (!client.asked().isEmpty()) {
                client.failNext(new ConnectionLostException("/q", "lost"));
            }
            client.time.advance(Duration.ofSeconds(2));
            assertFalse(client.asked().isEmpty(), "gave up after " + i);
        }

        client.session.prove();
        client.answerAll();

        assertTrue(answer.join().isPresent());
        assertEquals(1, client.nodes.size());
    }

    @Test
    void changesOfTheLeasesDataAreReported() {
        List<byte[]> seen = new ArrayList<>();
        CompletableFuture<Optional<Lease>> answer = enter(OPTIONS.withOnDataChanged((lease, data) -> seen.add(data)));
        client.answerAll();
        String path = answer.join().orElseThrow().path();

        client.change(path, new byte[] {1});
        client.answerAll();
        client.change(path, new byte[] {2});
        client.answerAll();

        assertEquals(2, seen.size());
        assertArrayEquals(new byte[] {2}, seen.get(1));
    }

    @Test
    void manyWaitersCreateTheirZnodesInOrderAndNotAllAtOnce() {
        int waiters = EntryLimiter.MOST + 50;
        List<CompletableFuture<Optional<Lease>>> answers = new ArrayList<>();
        for (int i = 0; i < waiters; i++) {
            answers.add(enter(OPTIONS));
        }
        assertEquals(EntryLimiter.MOST, creations());

        client.answerAll();

        List<String> places = List.copyOf(client.nodes.keySet());
        assertEquals(waiters, places.size());
        for (int i = 0; i < waiters; i++) {
            assertEquals("/q/_c_guid" + (i + 1) + "-lock-" + String.format("%010d", i), places.get(i));
        }
        assertTrue(answers.get(0).join().isPresent());
    }

    @Test
    void orderOfManyWaitersDoesNotDependOnTheThreadsOfTheCallbackExecutor() {
        for (int i = 0; i <= EntryLimiter.MOST; i++) {
            enter(OPTIONS);
        }

        client.answerNextWithoutCallbacks();

        assertEquals(EntryLimiter.MOST, creations(), "the next creation has replaced the answered one");
    }

    @Test
    void waiterCancelledBeforeItsTurnCreatesNoZnode() {
        for (int i = 0; i < EntryLimiter.MOST; i++) {
            enter(OPTIONS);
        }
        List<Contention> cancelled = new ArrayList<>();
        for (int i = 0; i < 5_000; i++) {
            cancelled.add(Contention.enter(client, OPTIONS));
        }
        CompletableFuture<Optional<Lease>> last = enter(OPTIONS);

        cancelled.forEach(Contention::withdraw);
        client.answerNext();

        assertEquals(EntryLimiter.MOST, creations());
        assertTrue(cancelled.stream().allMatch(each -> each.deleted().isDone()));
        assertFalse(last.isDone());
    }

    @Test
    void attemptWithoutWaitingIsNotDelayedByManyWaiters() {
        for (int i = 0; i <= EntryLimiter.MOST; i++) {
            enter(OPTIONS);
        }

        Contention.enterWithoutWaiting(client, OPTIONS);

        assertEquals(EntryLimiter.MOST + 1, creations());
    }

    private long creations() {
        return client.asked().stream().filter(call -> call.startsWith("create")).count();
    }

    private CompletableFuture<Optional<Lease>> tryFor(Duration timeout) {
        return Contention.enter(client, OPTIONS).within(timeout).toFuture(lease -> lease);
    }

    private CompletableFuture<Optional<Lease>> enter(PlaceTerms options) {
        return Contention.enter(client, options).toFuture(lease -> lease);
    }
}

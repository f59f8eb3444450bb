package io.pinfold.framework;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.LeaseLostException;
import io.pinfold.Op;
import io.pinfold.client.SessionState;
import io.pinfold.framework.LeaseLost.Reason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class HeldLeaseTest {
    private static final Duration MOMENT = Duration.ofMillis(1);

    private final VirtualTime time = new VirtualTime();
    private final FakeSession session = new FakeSession(time, 7);
    private final CompletableFuture<Void> gone = new CompletableFuture<>();
    private final List<LeaseLost> lost = new ArrayList<>();
    private int releases;
    private final HeldLease lease =
            new HeldLease("/q/_c_g-lock-0000000001", 42, session, time, time.observer(), () -> releases++, gone);

    HeldLeaseTest() {
        lease.lost().thenAccept(lost::add);
        lease.watchClock();
    }

    @Test
    void leaseIsHeldWhileTheSessionIsConnected() {
        assertEquals(LeaseState.HELD, lease.state());
        assertEquals(FakeSession.LIFE, lease.remaining());
        assertEquals(42, lease.fencingToken());
        assertEquals(Op.check("/q/_c_g-lock-0000000001"), lease.check());
    }

    @Test
    void leaseIsUncertainWhileTheConnectionIsLost() {
        session.state = SessionState.SUSPENDED;
        time.advance(FakeSession.LIFE.dividedBy(2));

        assertEquals(LeaseState.UNCERTAIN, lease.state());
        assertEquals(FakeSession.LIFE.dividedBy(2), lease.remaining());
        assertDoesNotThrow(lease::ensureHeld);
    }

    @Test
    void leaseIsHeldAgainAfterATimelyReconnection() {
        session.state = SessionState.SUSPENDED;
        time.advance(FakeSession.LIFE.minus(MOMENT));
        session.state = SessionState.CONNECTED;
        session.prove();
        time.advance(FakeSession.LIFE.minus(MOMENT));

        assertEquals(LeaseState.HELD, lease.state());
        assertEquals(List.of(), lost);
    }

    @Test
    void leaseReportsItsLossWhenItsTimeHasRunOut() {
        session.state = SessionState.SUSPENDED;

        time.advance(FakeSession.LIFE.minus(MOMENT));
        assertEquals(List.of(), lost);
        time.advance(MOMENT);

        assertEquals(List.of(new LeaseLost("/q/_c_g-lock-0000000001", 42, Reason.TIME_RAN_OUT)), lost);
    }

    @Test
    void lostLeaseKeepsItsZnodeUntilTheServerCouldHaveExpiredTheSession() {
        session.state = SessionState.SUSPENDED;
        time.advance(FakeSession.LIFE);
        assertEquals(1, lost.size());
        session.state = SessionState.CONNECTED;
        session.prove();

        time.advance(session.timeout().dividedBy(2).minus(MOMENT));
        assertEquals(0, releases);
        time.advance(MOMENT);

        assertEquals(1, releases);
    }

    @Test
    void closingALostLeaseDeletesItsZnodeOnce() {
        session.state = SessionState.SUSPENDED;
        time.advance(FakeSession.LIFE);
        assertEquals(0, releases);

        lease.close();
        assertEquals(1, releases);
        lease.close();
        time.advance(session.timeout());

        assertEquals(1, releases);
    }

    @Test
    void holderIsNotifiedBeforeTheZnodeIsDeleted() {
        List<Integer> releasesWhenTold = new ArrayList<>();
        lease.lost().thenAccept(why -> {
            releasesWhenTold.add(releases);
            lease.close();
        });

        time.advance(FakeSession.LIFE);

        assertEquals(List.of(0), releasesWhenTold);
        assertEquals(1, releases);
    }

    @Test
    void lostLeaseWithoutAZnodeLeavesNoTimer() {
        time.advance(FakeSession.LIFE);
        assertEquals(1, time.timers());

        gone.complete(null);

        assertEquals(0, time.timers());
    }

    @Test
    void leaseIsLostForASuspendedProcessBeforeAnyTimerRuns() {
        FakeSession stopped = new FakeSession(time, 8);
        HeldLease asleep = new HeldLease("/q/b", 43, stopped, time, time.observer(), () -> {}, gone);
        session.prove();
        time.advance(FakeSession.LIFE);

        assertEquals(LeaseState.LOST, asleep.state());
        assertThrows(LeaseLostException.class, asleep::ensureHeld);
        assertEquals(Duration.ZERO, asleep.remaining());
    }

    @Test
    void leaseGoesOnWhenTheServerConfirmsItAfterTheWallClockWasSetForward() {
        session.inDoubt = true;
        assertEquals(LeaseState.LOST, lease.state(), "nobody may act on it yet");
        assertEquals(Duration.ZERO, lease.remaining());

        time.advance(Duration.ofMillis(50));
        session.inDoubt = false;
        session.prove();
        time.advance(Duration.ofSeconds(4));

        assertEquals(LeaseState.HELD, lease.state());
        time.advance(Duration.ofSeconds(4));
        assertEquals(List.of(), lost);
        time.advance(FakeSession.LIFE);
        assertEquals(Reason.TIME_RAN_OUT, lost.get(0).reason(), "its clock is watched again");
    }

    @Test
    void leaseEndsIfTheHolderWasToldThatItIsLostAndNeverAsksAgain() {
        session.inDoubt = true;
        assertEquals(LeaseState.LOST, lease.state());
        session.inDoubt = false;

        time.advance(session.timeout().dividedBy(2));
        assertEquals(Reason.TIME_RAN_OUT, lost.get(0).reason());
        assertEquals(LeaseState.LOST, lease.state());

        time.advance(session.timeout().dividedBy(2));
        assertEquals(1, releases, "others get it");
    }

    @Test
    void leaseIsLostWhenNoServerConfirmsItAfterAJumpOfTheWallClock() {
        session.inDoubt = true;
        lease.state();

        time.advance(Duration.ofSeconds(1));

        assertEquals(Reason.TIME_RAN_OUT, lost.get(0).reason());
        session.inDoubt = false;
        assertEquals(LeaseState.LOST, lease.state());
    }

    @Test
    void leaseThatIsClosedInDoubtStaysReleased() {
        session.inDoubt = true;
        lease.close();
        session.inDoubt = false;

        assertEquals(LeaseState.RELEASED, lease.state());
        assertEquals(1, releases);
    }

    @Test
    void lostLeaseStaysLost() {
        session.state = SessionState.SUSPENDED;
        time.advance(FakeSession.LIFE);
        session.state = SessionState.CONNECTED;
        session.prove();

        assertEquals(LeaseState.LOST, lease.state());
        lease.close();
        assertEquals(LeaseState.LOST, lease.state());
    }

    @Test
    void leaseIsLostWhenTheSessionExpires() {
        session.state = SessionState.EXPIRED;

        assertEquals(LeaseState.LOST, lease.state());
        time.settle();
        assertEquals(Reason.SESSION_EXPIRED, lost.get(0).reason());
    }

    @Test
    void leaseIsLostWhenTheClientIsClosed() {
        session.state = SessionState.CLOSED;

        assertEquals(LeaseState.LOST, lease.state());
        time.settle();
        assertEquals(Reason.CLIENT_CLOSED, lost.get(0).reason());
    }

    @Test
    void leaseIsLostWhenItsZnodeIsDeleted() {
        lease.nodeDeleted();

        assertEquals(LeaseState.LOST, lease.state());
        time.settle();
        assertEquals(Reason.NODE_DELETED, lost.get(0).reason());
    }

    @Test
    void closedLeaseIsNeverLost() {
        lease.close();
        lease.close();
        session.state = SessionState.EXPIRED;
        lease.nodeDeleted();
        time.advance(FakeSession.LIFE.multipliedBy(3));

        assertEquals(LeaseState.RELEASED, lease.state());
        assertEquals(List.of(), lost);
        assertEquals(1, releases);
        assertEquals(Duration.ZERO, lease.remaining());
    }

    @Test
    void closedLeaseLeavesNoTimer() {
        assertEquals(1, time.timers());

        lease.close();

        assertEquals(0, time.timers());
    }

    @Test
    void closeCompletesWhenTheZnodeIsDeleted() {
        CompletableFuture<Void> closed = lease.closeAsync();

        assertFalse(closed.isDone());
        gone.complete(null);
        assertFalse(closed.isDone(), "the future may complete on the client's I/O thread");
        time.settle();
        assertTrue(closed.isDone());
    }

    @Test
    void callersCannotCompleteTheFuturesOfALease() {
        lease.lost().complete(new LeaseLost("/x", 1, Reason.NODE_DELETED));
        lease.closeAsync().complete(null);

        assertFalse(lease.lost().isDone());
        assertFalse(gone.isDone());
    }

    @Test
    void repeatedCallsForTheLossKeepNothing() {
        CompletableFuture<LeaseLost> first = lease.lost();
        int before = first.getNumberOfDependents();

        for (int i = 0; i < 1000; i++) {
            assertFalse(lease.lost().isDone());
        }

        assertEquals(before, first.getNumberOfDependents());
        assertSame(first, lease.lost());
    }

    @Test
    void timeoutOfOneCallerEndsNobodyElsesWait() {
        LeaseLost mine = new LeaseLost("/x", 1, Reason.TIME_RAN_OUT);
        CompletableFuture<LeaseLost> bounded = lease.lost().completeOnTimeout(mine, 0, TimeUnit.SECONDS);

        assertSame(mine, bounded.join());
        assertFalse(lease.lost().isDone());
    }

    @Test
    void lossIsReportedOnTheCallbackExecutor() {
        session.state = SessionState.EXPIRED;

        lease.state();

        assertEquals(List.of(), lost);
        time.settle();
        assertEquals(1, lost.size());
    }
}

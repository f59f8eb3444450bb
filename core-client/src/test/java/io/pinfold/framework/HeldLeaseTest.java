package io.pinfold.framework;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.LeaseLostException;
import io.pinfold.Op;
import io.pinfold.client.ClientObserver;
import io.pinfold.client.SessionState;
import io.pinfold.framework.LeaseLost.Reason;
import io.pinfold.internal.shutdown.ActiveWork;
import io.pinfold.internal.shutdown.Shutdown;
import io.pinfold.internal.shutdown.WorkHooks;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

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
        assertEquals(Op.check("/q/_c_g-lock-0000000001"), lease.checkOp());
    }

    @ParameterizedTest
    @EnumSource(names = {"SUSPENDED", "READ_ONLY"})
    void leaseIsUncertainWhileTheConnectionIsLost(SessionState state) {
        session.state = state;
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
        assertEquals(1, time.timersSet(), "it does not poll");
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
    void leaseThatIsClosedBeforeAnyoneNoticedItsLossIsLost() {
        session.state = SessionState.EXPIRED;

        lease.close();

        assertEquals(LeaseState.LOST, lease.state());
    }

    @Test
    void timeLimitEndsTheLeaseAlthoughItsSessionLives() {
        time.advance(Duration.ofSeconds(1));
        lease.limit(Duration.ofSeconds(1));
        lease.limit(Duration.ofSeconds(3));
        assertEquals(1, time.timers());

        time.advance(Duration.ofSeconds(3).minus(MOMENT));
        assertEquals(MOMENT, lease.remaining());
        time.advance(MOMENT);

        assertEquals(List.of(new LeaseLost(lease.path(), 42, Reason.TIME_RAN_OUT)), lost);
    }

    @Test
    void timeLimitDoesNotExtendTheLeaseBeyondItsSession() {
        lease.limit(Duration.ofHours(1));

        assertEquals(FakeSession.LIFE, lease.remaining());
    }

    @Test
    void timeLimitAlsoAppliesWhileTheSessionIsInDoubt() {
        time.advance(Duration.ofSeconds(1));
        lease.limit(Duration.ofMillis(500));
        session.reportDoubt(true);

        time.advance(Duration.ofMillis(499));
        assertEquals(List.of(), lost);
        time.advance(MOMENT);

        assertEquals(1, lost.size());
    }

    @Test
    void serverHasASecondToConfirmEachStepOfTheWallClock() {
        for (int step = 0; step < 3; step++) {
            time.advance(Duration.ofSeconds(2));
            session.reportDoubt(true);
            time.advance(Duration.ofMillis(999));
            lease.watchClock();
            session.prove();
            session.reportDoubt(false);
        }
        time.advance(Duration.ofSeconds(2));
        assertEquals(List.of(), lost);

        session.reportDoubt(true);
        time.advance(Duration.ofSeconds(1));

        assertEquals(1, lost.size(), "although the holder never asked");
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
    void workLearnsThatItsLeaseWasReportedAsLostDuringADoubt() {
        List<String> told = new ArrayList<>();
        Shutdown shutdown = time.shared(Shutdown.class, Shutdown::new);
        shutdown.leaseBegan(lease.path());
        shutdown.work().add((ActiveWork.Work) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ActiveWork.Work.class}, (proxy, method, arguments) -> {
                    told.add(method.getName());
                    return List.of(lease.path());
                }));
        told.clear();
        lease.state();
        assertEquals(List.of(), told);

        session.inDoubt = true;
        lease.state();

        assertEquals(List.of("lossReported"), told);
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
        assertEquals(1, releases, "the recipe need not wait for the holder");
    }

    @ParameterizedTest
    @EnumSource
    void observerAndHolderLearnTheSameReason(Reason reason) {
        List<String> observed = new ArrayList<>();
        ClientObserver observer = new ClientObserver() {
            @Override
            public void leaseEnded(Hold hold) {
                observed.add(hold.end().name() + " after " + hold.took().toMillis() + " ms");
            }
        };
        time.advance(Duration.ofSeconds(1));
        HeldLease other = new HeldLease("/q/b", 43, session, time, observer, () -> {}, gone);
        time.advance(MOMENT);

        switch (reason) {
            case TIME_RAN_OUT -> other.timeUp();
            case NODE_DELETED -> other.nodeDeleted();
            case SESSION_EXPIRED -> session.state = SessionState.EXPIRED;
            case CLIENT_CLOSED -> session.state = SessionState.CLOSED;
        }
        other.close();
        time.settle();

        assertEquals(new LeaseLost("/q/b", 43, reason), other.lost().getNow(null));
        assertEquals(List.of(reason + " after 1 ms"), observed);
    }

    @Test
    void hooksHearOnceOfTheReleaseOfALockThatWasStillHeld() {
        List<String> released = new ArrayList<>();
        time.shared(Shutdown.class, Shutdown::new).work().setHooks(new WorkHooks() {
            @Override
            public void released(String path) {
                released.add(path);
            }
        });
        HeldLease claim = new HeldLease("/claim", 43, session, time, time.observer(), () -> {}, gone);
        HeldLease deleted = new HeldLease("/deleted", 44, session, time, time.observer(), () -> {}, gone);
        lease.reportRelease();
        deleted.reportRelease();
        deleted.nodeDeleted();

        List.of(lease, lease, claim, deleted).forEach(HeldLease::close);

        assertEquals(List.of(lease.path()), released);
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
        assertEquals(List.of(), session.clockStepListeners);
    }

    @Test
    void closeCompletesWhenTheZnodeIsDeleted() {
        CompletableFuture<Void> closed = lease.closeAsync();

        assertEquals(1, releases);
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
    void stagesOfALossDoNotRunInTheThreadThatNoticesIt() {
        session.state = SessionState.EXPIRED;

        lease.state();

        assertEquals(List.of(), lost);
        time.settle();
        assertEquals(1, lost.size());
    }
}

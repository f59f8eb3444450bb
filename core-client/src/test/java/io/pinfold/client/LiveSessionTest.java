package io.pinfold.client;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.session.ServerAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The state and the remaining time of a session. */
class LiveSessionTest {
    private static final long SECOND = 1_000_000_000;
    private final VirtualEnvironment clock = new VirtualEnvironment();
    private int confirmations;

    private LiveSession session(int timeoutSeconds, @Nullable Duration margin) {
        LiveSession session = new LiveSession(clock, 7, timeoutSeconds * SECOND, margin, () -> confirmations++);
        session.attached(clock.now, timeoutSeconds * SECOND, new byte[16], SessionState.CONNECTED);
        session.heartbeatAnswered(proof());
        return session;
    }

    private LiveSession.Proof proof() {
        return new LiveSession.Proof(clock.now, clock.wallMillis());
    }

    @ParameterizedTest
    @CsvSource({"30, 10000", "60, 20000", "6, 2000", "3, 1000", "2, 1000", "1, 500"})
    void marginIsAThirdOrASecondButAtMostHalf(int timeoutSeconds, long marginMillis) {
        assertEquals(
                Duration.ofSeconds(timeoutSeconds).minusMillis(marginMillis),
                session(timeoutSeconds, null).remaining());
    }

    @ParameterizedTest
    @CsvSource({"6, 4", "60, 40"})
    void timeoutThatAnotherServerGrantsAtAReconnectionApplies(int grantedSeconds, int remainingSeconds) {
        LiveSession session = session(30, null);

        session.attached(clock.now, grantedSeconds * SECOND, new byte[16], SessionState.CONNECTED);

        assertEquals(Duration.ofSeconds(grantedSeconds), session.timeout());
        assertEquals(Duration.ofSeconds(remainingSeconds), session.remaining());
    }

    @Test
    void marginMayBeChosen() {
        assertEquals(Duration.ofSeconds(29), session(30, Duration.ofSeconds(1)).remaining());
    }

    @ParameterizedTest
    @CsvSource({"PT15.1S", "PT40S", "PT2562047788015H"})
    void marginOfMoreThanHalfIsCutSoThatLeasesCanBeHeld(Duration margin) {
        LiveSession session = session(30, margin);

        assertEquals(Duration.ofSeconds(15), session.remaining());
        assertTrue(session.cutsMargin());
        assertFalse(session(30, Duration.ofSeconds(15)).cutsMargin());
        assertFalse(session(30, null).cutsMargin());
    }

    @Test
    void remainingTimeCountsFromTheProofAndEndsAtZero() {
        LiveSession session = session(30, null);
        clock.now += 5 * SECOND;
        assertEquals(Duration.ofSeconds(15), session.remaining());

        session.heartbeatAnswered(new LiveSession.Proof(clock.now - SECOND, clock.wallMillis() - 1000));
        assertEquals(Duration.ofSeconds(19), session.remaining());

        clock.now += 25 * SECOND;
        assertEquals(Duration.ZERO, session.remaining());
    }

    @Test
    void machineSuspendedForLongerThanTheMarginHasNoTimeLeft() {
        LiveSession session = session(30, null);
        clock.now += 5 * SECOND;

        clock.wallAheadMillis += 10_000;
        assertEquals(Duration.ofSeconds(15), session.remaining());
        clock.wallAheadMillis += 1;
        assertEquals(Duration.ZERO, session.remaining());

        session.heartbeatAnswered(proof());
        assertEquals(Duration.ofSeconds(20), session.remaining());
    }

    @Test
    void serverIsAskedOnceWhetherTheWallClockWasSetOrTheMachineSuspended() {
        LiveSession session = session(30, null);
        clock.wallAheadMillis += 60_000;
        assertFalse(session.isInDoubt());

        session.remaining();
        session.remaining();
        assertTrue(session.isInDoubt());
        assertEquals(1, confirmations);

        session.heartbeatAnswered(proof());
        assertFalse(session.isInDoubt());
        assertEquals(Duration.ofSeconds(20), session.remaining());
    }

    @Test
    void doubtEndsWhenTheTimeRunsOutOrTheSessionEnds() {
        LiveSession silent = session(30, null);
        LiveSession expired = session(30, null);
        clock.wallAheadMillis += 60_000;
        silent.remaining();
        expired.remaining();

        expired.become(SessionState.EXPIRED);
        assertFalse(expired.isInDoubt());
        clock.now += 20 * SECOND - 1;
        assertTrue(silent.isInDoubt());
        clock.now += 1;
        assertFalse(silent.isInDoubt());
    }

    @Test
    void leasesHearOfAStepOfTheWallClockWithinASecondAndThenOfItsConfirmation() {
        LiveSession session = session(30, null);
        List<Boolean> doubts = new ArrayList<>();
        Runnable released = () -> doubts.add(false);
        session.addClockStepListener(() -> doubts.add(session.isInDoubt()));
        session.addClockStepListener(released);
        session.removeClockStepListener(released);
        session.heartbeatAnswered(proof());

        clock.wallAheadMillis += 60_000;
        clock.pass(SECOND);
        assertEquals(List.of(true), doubts);

        session.heartbeatAnswered(proof());
        session.heartbeatAnswered(proof());
        assertEquals(List.of(true, false), doubts);
    }

    @Test
    void clocksAreComparedUntilTheSessionEnds() {
        LiveSession session = session(30, null);
        session.addClockStepListener(() -> {});

        session.become(SessionState.SUSPENDED);
        assertEquals(1, clock.timers());
        session.become(SessionState.CLOSED);

        assertEquals(0, clock.timers());
    }

    @Test
    void wallClockThatIsSetBackChangesNothing() {
        LiveSession session = session(30, null);

        clock.wallAheadMillis -= 3_600_000;
        clock.now += SECOND;

        assertEquals(Duration.ofSeconds(19), session.remaining());
    }

    @Test
    void clocksNeedNotAgreeExactlyWithoutAMargin() {
        LiveSession session = session(30, Duration.ZERO);

        clock.wallAheadMillis += 100;
        assertEquals(Duration.ofSeconds(30), session.remaining());
        clock.wallAheadMillis += 1;
        assertEquals(Duration.ZERO, session.remaining());
    }

    @Test
    void answerToARequestFromBeforeTheSuspensionProvesNothing() {
        SessionNotifier sessionNotifier =
                new SessionNotifier(VirtualClient.builder().settings(), clock, ClientObserver.NONE, () -> {});
        sessionNotifier.heartbeatSent(clock.now);
        sessionNotifier.attached(new ServerAddress("server", 2181), 7, new byte[16], 6000, true, false);
        sessionNotifier.heartbeatAnswered(clock.now);
        assertEquals(Duration.ofSeconds(4), sessionNotifier.current().remaining());

        clock.now += SECOND;
        sessionNotifier.heartbeatSent(clock.now);
        clock.wallAheadMillis += 60_000;
        sessionNotifier.heartbeatAnswered(clock.now);
        assertEquals(Duration.ZERO, sessionNotifier.current().remaining());

        clock.now += SECOND;
        sessionNotifier.heartbeatSent(clock.now);
        sessionNotifier.heartbeatAnswered(clock.now);
        assertEquals(Duration.ofSeconds(4), sessionNotifier.current().remaining());
    }

    @Test
    void nextPingShowsWhetherTheSessionSurvivedTheSuspension() {
        VirtualClient client = new VirtualClient(VirtualClient.builder());
        Session session = client.core.currentSession();

        client.environment.wallAheadMillis += 60_000;
        assertEquals(Duration.ZERO, session.remaining());
        client.environment.pass(SECOND);

        assertEquals(Duration.ofSeconds(4), session.remaining());
        client.cut();
        client.environment.pass(30 * SECOND);
        assertTrue(session.remaining().compareTo(Duration.ofSeconds(3)) >= 0);
    }

    @ParameterizedTest
    @EnumSource(names = {"CONNECTED", "READ_ONLY"})
    void silenceForAThirdOfTheTimeoutSuspendsTheSession(SessionState state) {
        LiveSession session = session(30, null);
        session.become(state);

        clock.now += 10 * SECOND - 1;
        assertEquals(state, session.state());
        clock.now += 1;
        assertEquals(SessionState.SUSPENDED, session.state());
        assertEquals(Duration.ofSeconds(10), session.silence());
        session.bytesReceived(clock.now);

        assertEquals(state, session.state());
    }

    @Test
    void ageOfAStateCountsFromItsBeginning() {
        LiveSession session = session(30, null);
        clock.now += 4 * SECOND;
        assertEquals(Duration.ofSeconds(4), session.stateAge());

        session.become(SessionState.SUSPENDED);
        clock.now += 3 * SECOND;
        session.become(SessionState.SUSPENDED);
        assertEquals(Duration.ofSeconds(3), session.stateAge());

        session.attached(clock.now, 30 * SECOND, new byte[16], SessionState.CONNECTED);
        clock.now += 12 * SECOND; // silent for 10 s since 2 s ago
        assertEquals(Duration.ofSeconds(2), session.stateAge());
        session.bytesReceived(clock.now);
        assertEquals(Duration.ofSeconds(12), session.stateAge());
    }

    @Test
    void endedSessionHasNoTimeLeft() {
        LiveSession session = session(30, null);

        session.become(SessionState.EXPIRED);

        assertEquals(Duration.ZERO, session.remaining());
        assertEquals(SessionState.EXPIRED, session.state());
    }

    @ParameterizedTest
    @EnumSource(names = {"EXPIRED", "CLOSED"})
    void endOfASessionIsFinal(SessionState end) {
        LiveSession session = session(30, null);
        session.become(end);

        session.become(SessionState.CONNECTED);
        clock.now += 30 * SECOND;

        assertEquals(end, session.state());
    }

    @Test
    void sessionIsSharedOnceTheApplicationHasReadItsPassword() {
        LiveSession session = session(30, null);
        session.attached(clock.now, 30 * SECOND, new byte[] {1, 2}, SessionState.CONNECTED);

        session.passwordForClosing()[0] = 9;
        assertFalse(session.isShared());
        session.password()[1] = 9;

        assertTrue(session.isShared());
        assertArrayEquals(new byte[] {1, 2}, session.password());
    }

    @Test
    void firstSessionIsOpeningUnlessNoServerCanBeReached() {
        LiveSession placeholder = new LiveSession(clock, 0, 30 * SECOND, null, () -> {});
        assertTrue(placeholder.isOpening());
        assertFalse(session(30, null).isOpening());

        placeholder.setUnreachable(true);
        assertFalse(placeholder.isOpening());
        placeholder.setUnreachable(false);
        assertTrue(placeholder.isOpening());
    }

    @Test
    void listenersGetEachStateInOrderAndTheNewSession() {
        VirtualClient client = new VirtualClient(VirtualClient.builder());
        Session first = client.core.currentSession();
        assertEquals(SessionState.CONNECTED, first.state());
        assertNotEquals(0, first.id());
        List<String> heard = new ArrayList<>();
        client.core.addSessionListener(
                (session, state) -> heard.add((session == first ? "first " : "second ") + state),
                client.core.callbackExecutor());

        client.environment.server.plan(TinyServer.Fault.LOSE_REPLY, request -> true);
        client.environment.pass(2 * SECOND);
        client.environment.server.plan(TinyServer.Fault.LOSE_SESSION, request -> true);
        client.environment.pass(2 * SECOND);

        assertEquals(
                List.of("first SUSPENDED", "first CONNECTED", "first SUSPENDED", "first EXPIRED", "second CONNECTED"),
                heard);
        assertNotSame(first, client.core.currentSession());
    }

    @Test
    void placeholderBeforeTheFirstSessionHasNoIdAndNoTime() {
        ClientCore core = new ClientCore(VirtualClient.builder().settings(), clock);

        assertEquals(0, core.currentSession().id());
        assertEquals(SessionState.SUSPENDED, core.currentSession().state());
        assertEquals(Duration.ZERO, core.currentSession().remaining());
    }

    @Test
    void answeredPingsKeepTheRemainingTimeUp() {
        VirtualClient client = new VirtualClient(VirtualClient.builder());
        Session session = client.core.currentSession();

        for (int i = 0; i < 200; i++) {
            client.environment.pass(SECOND / 10);
            // timeout 6 s, margin 2 s, a ping every second
            assertTrue(session.remaining().compareTo(Duration.ofSeconds(3)) >= 0);
        }
    }
}

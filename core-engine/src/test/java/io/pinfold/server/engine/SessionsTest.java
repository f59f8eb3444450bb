package io.pinfold.server.engine;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.CreateMode;
import io.pinfold.server.engine.EngineHarness.Client;
import io.pinfold.server.engine.stats.Latencies;
import io.pinfold.wire.ConnectResponse;
import io.pinfold.wire.Request;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SessionsTest {
    private final EngineHarness harness = new EngineHarness();

    @Test
    void handshakeIsAnsweredOnlyWhenTheSessionIsDurable() {
        Client client = harness.connect();
        client.greet(0, 0, new byte[16], 5000);

        harness.turn();

        assertEquals(1, harness.log.size());
        harness.settle();
        assertEquals(5000, client.welcome().timeoutMillis());
    }

    @Test
    void timeoutsAreLimitedToTheServersRange() {
        assertEquals(EngineHarness.MIN_SESSION, harness.session(-1).timeoutMillis);
        assertEquals(EngineHarness.MAX_SESSION, harness.session(Integer.MAX_VALUE).timeoutMillis);
        assertEquals(7000, harness.session(7000).timeoutMillis);
    }

    /** A client that misses the reply would rely on a timeout that the server does not keep. */
    @Test
    void lowerMaximumDoesNotShortenAnExistingSession() {
        Client client = harness.session(EngineHarness.MAX_SESSION);
        EngineOptions lower = options(new byte[32], 7000);
        EngineHarness restarted = new EngineHarness(harness.tree, (harness.tree.lastZxid() >>> 32) + 1, lower);

        Client again = restarted.connect();
        again.greet(0, client.sessionId, client.password, EngineHarness.MAX_SESSION);
        restarted.settle();
        again.welcome();

        assertEquals(EngineHarness.MAX_SESSION, again.timeoutMillis);
    }

    @Test
    void requestsMayFollowTheHandshakeBeforeItsAnswer() {
        Client client = harness.connect();
        client.greet(0, 0, new byte[16], 5000);
        client.create("/a", CreateMode.EPHEMERAL);
        client.send(new Request.Exists("/a", false));

        harness.settle();

        client.welcome();
        assertEquals(List.of("1 0", "2 0"), client.received());
        assertEquals(client.sessionId, harness.tree.get("/a").ephemeralOwner());
    }

    @Test
    void pausedClientKeepsItsSession() {
        Client client = harness.session(EngineHarness.MIN_SESSION);
        for (int i = 0; i < 10; i++) {
            client.create("/a" + i);
        }
        assertFalse(client.reading);
        for (int second = 1; second <= 20; second++) {
            harness.at(second * 1000L);
            harness.turn();
        }
        harness.settle();

        assertEquals("", client.closedBecause);
        assertTrue(client.reading);
        assertEquals(10, client.received().size());
    }

    @Test
    void clientThatReadsALongReplyKeepsItsSession() {
        Client client = harness.session(EngineHarness.MIN_SESSION);
        for (int second = 1; second <= 20; second++) {
            harness.at(second * 1000L);
            harness.engine.onProgress(client.connection);
            harness.settle();
        }

        assertEquals("", client.closedBecause);
        harness.at(24_000);
        harness.settle();
        assertFalse(client.closedBecause.isEmpty());
    }

    @Test
    void sessionMovesToANewConnectionAndTheOldOneCloses() {
        Client old = harness.session();
        Client moved = harness.connect();

        moved.greet(0, old.sessionId, old.password, 4000);
        harness.turn();

        assertEquals(4000, moved.welcome().timeoutMillis());
        assertEquals(old.sessionId, moved.sessionId);
        assertFalse(old.closedBecause.isEmpty());
        old.create("/from-the-grave");
        harness.settle();
        assertNull(harness.tree.get("/from-the-grave"));
    }

    @Test
    void wrongPasswordGetsTheAnswerForAnUnknownSession() {
        Client owner = harness.session();
        Client thief = harness.connect();
        Client lost = harness.connect();

        thief.greet(0, owner.sessionId, new byte[16], 4000);
        lost.greet(0, 4711, new byte[16], 4000);
        harness.turn();

        ConnectResponse refused = thief.welcome();
        assertEquals(0, refused.sessionId());
        assertEquals(0, refused.timeoutMillis());
        assertArrayEquals(new byte[16], refused.password());
        assertEquals(0, lost.welcome().sessionId());
        assertFalse(thief.closedBecause.isEmpty());
        assertEquals("", owner.closedBecause);
    }

    @Test
    void connectionAboveTheSessionLimitIsClosed() {
        EngineHarness small = new EngineHarness(new io.pinfold.server.tree.DataTree(), 1, EngineHarness.options(1));
        Client first = small.session();
        Client second = small.connect();
        second.greet(0, 0, new byte[16], 4000);
        small.settle();
        assertEquals("the session limit of 1 is reached", second.closedBecause);
        assertTrue(second.received().isEmpty(), "a client that is told nothing tries again");

        Client again = small.connect();
        again.greet(0, first.sessionId, first.password, 4000);
        small.settle();
        assertEquals(first.sessionId, again.welcome().sessionId());
        again.send(new Request.CloseSession());
        small.settle();
        assertNotEquals(0, small.session().sessionId);
    }

    @Test
    void passwordsCannotBeDerivedFromTheSessionId() {
        Client first = harness.session();
        EngineOptions otherKey = options(
                "another key of thirty-two bytes!".getBytes(java.nio.charset.StandardCharsets.US_ASCII),
                EngineHarness.MAX_SESSION);
        Client same = new EngineHarness(new io.pinfold.server.tree.DataTree(), 1, otherKey).session();

        assertEquals(first.sessionId, same.sessionId);
        assertFalse(java.util.Arrays.equals(first.password, same.password));
    }

    @Test
    void clientThatSawNewerChangesIsDisconnected() {
        Client client = harness.connect();
        client.greet(Long.MAX_VALUE, 0, new byte[16], 4000);

        harness.settle();

        assertEquals(List.of(), client.received());
        assertFalse(client.closedBecause.isEmpty());
        assertEquals(0, harness.log.size());
    }

    @Test
    void silentSessionExpiresBetweenItsTimeoutAndOneTickLater() {
        harness.at(10_500);
        Client silent = harness.session(2000);
        silent.create("/e", CreateMode.EPHEMERAL);
        harness.settle();
        silent.received();

        harness.at(12_500);
        harness.settle();
        assertNotNull(harness.tree.get("/e"));
        harness.at(13_500);
        harness.settle();

        assertNull(harness.tree.get("/e"));
        assertFalse(silent.closedBecause.isEmpty());
        assertEquals(List.of(), silent.received());
    }

    @Test
    void idleServerWakesUpToExpireASessionAndReportsIt() {
        Client gone = harness.session(2000);
        gone.create("/e", CreateMode.EPHEMERAL);
        harness.settle();
        gone.disconnect();
        harness.at(2999);
        harness.settle();
        assertEquals(3_000_000_000L, harness.engine.nextDeadlineNanos());

        harness.at(3000);
        harness.settle();

        assertEquals(List.of(gone.sessionId + " after 2000 ms with 1 /e"), harness.expiries);
        assertEquals(1, harness.engine.latencies().count(Latencies.Event.SESSION_EXPIRED));
    }

    @Test
    void pauseOfTheServerCostsNoSessionItsTime() {
        Client alive = harness.session(4000);
        Client dead = harness.session(4000);
        harness.at(1000);

        harness.pausedUntil(11_000);
        harness.settle(); // what arrived meanwhile is not read yet
        harness.at(12_000);
        alive.send(new Request.Ping());
        harness.settle();
        harness.at(15_500);
        harness.settle();

        assertEquals("", alive.closedBecause);
        assertEquals("its session is closed", dead.closedBecause);
    }

    @Test
    void clientMayGreetAfterAPauseOfTheServer() {
        Client late = harness.connect();
        harness.pausedUntil(11_000);
        late.greet(0, 0, new byte[16], 4000);
        harness.settle();

        assertNotEquals(0, late.welcome().sessionId());
    }

    @Test
    void anyFrameRenewsTheSession() {
        Client alive = harness.session(2000);
        for (int second = 1; second < 20; second++) {
            harness.at(second * 1000L);
            alive.send(new Request.Ping());
            harness.settle();
        }

        assertEquals("", alive.closedBecause);
        assertEquals(19, alive.received().size());
    }

    /** See also {@code BadInputTest}, {@code NettyEnvironmentTest}. */
    @Test
    void lostConnectionDoesNotEndTheSession() {
        Client client = harness.session(4000);
        client.create("/e", CreateMode.EPHEMERAL);
        harness.settle();
        client.disconnect();

        harness.at(3000);
        harness.settle();
        assertNotNull(harness.tree.get("/e"));

        harness.at(5001);
        harness.settle();
        assertNull(harness.tree.get("/e"));
    }

    /** See also {@code TxnPreparerTest}. */
    @Test
    void allEphemeralsAreDeletedInOneTransaction() {
        Client client = harness.session(2000);
        for (int i = 0; i < 5; i++) {
            client.create("/e" + i, CreateMode.EPHEMERAL);
        }
        harness.settle();
        int before = harness.log.size();

        harness.engine.expireSession(client.sessionId);
        harness.settle();

        assertEquals(before + 1, harness.log.size());
        assertNull(harness.tree.get("/e0"));
        assertNull(harness.tree.get("/e4"));
    }

    @Test
    void requestsAfterTheEndOfTheirSessionAreRefused() {
        Client client = harness.session(2000);
        harness.engine.expireSession(client.sessionId);
        client.create("/late", CreateMode.EPHEMERAL);

        harness.settle();

        assertNull(harness.tree.get("/late"));
        assertFalse(client.closedBecause.isEmpty());
    }

    @Test
    void connectionClosesAfterTheAnswerToCloseSession() {
        Client client = harness.session();
        client.create("/e", CreateMode.EPHEMERAL);
        client.send(new Request.CloseSession());

        harness.settle();

        assertEquals(List.of("1 0", "2 0"), client.received());
        assertFalse(client.closedBecause.isEmpty());
        assertNull(harness.tree.get("/e"));
        Client again = harness.connect();
        again.greet(0, client.sessionId, client.password, 4000);
        harness.turn();
        assertEquals(0, again.welcome().sessionId());
    }

    @Test
    void restartedServerGivesEverySessionItsFullTimeout() {
        Client client = harness.session(4000);
        client.create("/e", CreateMode.EPHEMERAL);
        harness.settle();

        EngineHarness restarted = new EngineHarness(harness.tree, 2, EngineHarness.options());
        restarted.at(3999);
        restarted.settle();
        assertNotNull(restarted.tree.get("/e"));
        Client again = restarted.connect();
        again.greet(0, client.sessionId, client.password, 4000);
        restarted.turn();
        assertEquals(client.sessionId, again.welcome().sessionId());

        restarted.at(10_000);
        restarted.settle();
        assertNull(restarted.tree.get("/e"));
    }

    @Test
    void nextLeaderGrantsTheTimeoutThatAReconnectedClientGot() {
        Client client = harness.session(EngineHarness.MIN_SESSION);
        Client again = harness.connect();
        again.greet(0, client.sessionId, client.password, EngineHarness.MAX_SESSION);
        harness.settle();
        int promised = again.welcome().timeoutMillis();

        EngineHarness next = new EngineHarness(harness.tree, 2, EngineHarness.options());
        next.at(promised - 1);
        next.settle();

        assertTrue(next.tree.sessions().contains(client.sessionId), "it may still hold a lock for " + promised + " ms");
    }

    @Test
    void sessionsWaitAfterARestartWhileOtherClientsStillComeBack() {
        Client[] clients = {harness.session(4000), harness.session(4000), harness.session(4000)};
        EngineHarness restarted = new EngineHarness(harness.tree, 2, EngineHarness.options());

        for (int i = 0; i < 2; i++) {
            restarted.at(3000 + i * 3000L);
            restarted.settle();
            Client again = restarted.connect();
            again.greet(0, clients[i].sessionId, clients[i].password, 20_000);
            restarted.settle();
            assertEquals(clients[i].sessionId, again.welcome().sessionId());
        }
        restarted.at(9500);
        restarted.settle();
        assertTrue(restarted.tree.sessions().contains(clients[2].sessionId));
        restarted.at(11_001);
        restarted.settle();
        assertFalse(restarted.tree.sessions().contains(clients[2].sessionId));
    }

    @ParameterizedTest
    @CsvSource({"4000, 0", "4000, 1000", "4000, 3000", "10000, 1000", "10000, 5000", "10000, 9000"})
    void deadSessionEndsOneTimeoutAfterTheLastClientCameBack(int timeoutMillis, int returnMillis) {
        Client dead = harness.session(timeoutMillis);
        Client alive = harness.session(timeoutMillis);
        EngineHarness restarted = new EngineHarness(harness.tree, 2, EngineHarness.options());
        restarted.at(returnMillis);
        reconnect(restarted, alive);

        long endMillis = returnMillis;
        while (restarted.tree.sessions().contains(dead.sessionId) && endMillis < 5L * timeoutMillis) {
            endMillis += 100;
            restarted.at(endMillis);
            restarted.settle();
        }

        long lateMillis = endMillis - returnMillis - timeoutMillis;
        assertTrue(lateMillis >= 0 && lateMillis <= 1000, "the session ends " + lateMillis + " ms after its timeout");
    }

    @Test
    void onlyAbsentClientsAreAwaitedAfterARestartAndForAtMostFourTimeouts() {
        Client absent = harness.session(2000);
        List<Client> returning =
                Stream.generate(() -> harness.session(2000)).limit(12).toList();
        EngineHarness restarted = new EngineHarness(harness.tree, 2, EngineHarness.options());

        for (int second = 0; second <= 10; second++) {
            restarted.at(second * 1000L);
            reconnect(restarted, returning.get(second));
            assertEquals(second < 3, restarted.tree.sessions().contains(returning.get(0).sessionId));
            assertEquals(second < 9, restarted.tree.sessions().contains(absent.sessionId), "at " + second);
        }
    }

    @Test
    void clientThatKeepsReconnectingAfterARestartProlongsNoOtherSession() {
        Client absent = harness.session(2000);
        Client restless = harness.session(2000);
        EngineHarness restarted = new EngineHarness(harness.tree, 2, EngineHarness.options());

        for (int second = 0; second <= 3; second++) {
            restarted.at(second * 1000L);
            reconnect(restarted, restless);
        }

        assertFalse(restarted.tree.sessions().contains(absent.sessionId));
    }

    private static void reconnect(EngineHarness server, Client client) {
        server.connect().greet(0, client.sessionId, client.password, client.timeoutMillis);
        server.settle();
    }

    @Test
    void sessionIdsDoNotRepeatAfterARestart() {
        Client first = harness.session();
        EngineHarness restarted = new EngineHarness(harness.tree, 2, EngineHarness.options());

        Client second = restarted.session();

        assertNotEquals(first.sessionId, second.sessionId);
        assertEquals(1, second.sessionId >>> 56);
    }

    @Test
    void connectionWithoutAHandshakeIsClosed() {
        Client mute = harness.connect();
        Client talking = harness.session();

        harness.at(9_999);
        harness.turn();
        assertEquals("", mute.closedBecause);
        harness.at(10_000);
        harness.turn();

        assertFalse(mute.closedBecause.isEmpty());
        assertEquals("", talking.closedBecause);
        assertTrue(talking.reading);
    }

    @Test
    void readsOfAMovedSessionWaitForItsEarlierWrites() {
        Client old = harness.session();
        old.create("/a");
        Client moved = harness.connect();
        moved.greet(0, old.sessionId, old.password, 4000);
        moved.send(new Request.Exists("/a", false));

        harness.turn();

        assertEquals(List.of(), moved.received());
        harness.settle();
        moved.welcome();
        assertEquals(List.of("1 0"), moved.received());
    }

    @Test
    void expiringSessionGetsNoMoreAnswers() {
        Client late = harness.session(2000);
        harness.engine.expireSession(late.sessionId);
        late.send(new Request.Ping());

        harness.turn();

        assertEquals(List.of(), late.received());
        assertFalse(late.closedBecause.isEmpty());
    }

    private static EngineOptions options(byte[] key, int maxSessionMillis) {
        return new EngineOptions(
                1,
                key,
                EngineHarness.TICK,
                EngineHarness.MIN_SESSION,
                maxSessionMillis,
                1000,
                10,
                1 << 20,
                1 << 24,
                100,
                0,
                Policy.DEFAULT,
                Integer.MAX_VALUE,
                TurnLimits.DEFAULT);
    }
}

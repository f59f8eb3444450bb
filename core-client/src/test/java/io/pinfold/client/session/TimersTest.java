package io.pinfold.client.session;

import static io.pinfold.client.session.SessionHarness.MILLI;
import static io.pinfold.client.session.SessionHarness.T;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Pings, silence, local expiry, and the pauses between attempts to connect. */
class TimersTest {
    private final List<String> fate = new ArrayList<>();

    @Test
    void pingIsSentEverySixthOfTheTimeout() {
        SessionHarness harness = SessionHarness.attached(1);

        for (int i = 1; i <= 5; i++) {
            harness.pass(T / 6 - MILLI);
            assertEquals(0, harness.takePings(), "too early, round " + i);
            harness.pass(MILLI);
            assertEquals(1, harness.takePings(), "round " + i);
            harness.pong();
        }
        assertEquals(List.of(), harness.news);
    }

    @Test
    void pingIsSentDespiteOtherRequests() {
        SessionHarness harness = SessionHarness.attached(1);
        int pings = 0;

        for (int xid = 1; xid <= 60; xid++) {
            harness.submit(TestCall.get("/a"));
            harness.reply(xid, 0);
            harness.pass(T / 60);
            int now = harness.takePings();
            pings += now;
            if (now > 0) {
                harness.pong();
            }
        }

        assertEquals(6, pings);
    }

    @Test
    void proofCountsFromTheSendingOfTheAnsweredPingAndOfTheHandshake() {
        SessionHarness harness = new SessionHarness(1);
        harness.start();
        harness.connect();
        long handshakeSent = harness.now;
        harness.pass(50 * MILLI);
        harness.accept(SessionHarness.SESSION, SessionHarness.TIMEOUT_MILLIS);
        assertEquals(List.of(handshakeSent), harness.heartbeatAnswered);

        harness.pass(T / 6 - 50 * MILLI);
        long pingSent = harness.now;
        assertEquals(1, harness.takePings());
        harness.pass(200 * MILLI);
        harness.pong();

        assertEquals(List.of(handshakeSent, pingSent), harness.heartbeatAnswered);
    }

    /** Otherwise, a lease would outlast its session if the second ping never arrives. */
    @Test
    void answerProvesOnlyTheOlderOfTwoPingsInFlight() {
        SessionHarness harness = SessionHarness.attached(1);
        harness.heartbeatAnswered.clear();
        harness.pass(T / 6);
        long firstSent = harness.now;
        harness.event(3, "/a"); // keeps the connection open
        harness.pass(T / 6);
        assertEquals(2, harness.takePings());

        harness.pong();
        assertEquals(List.of(firstSent), harness.heartbeatAnswered);
        harness.pong();
        assertEquals(List.of(firstSent, firstSent + T / 6), harness.heartbeatAnswered);
    }

    @Test
    void repliesToOtherRequestsProveNothing() {
        SessionHarness harness = SessionHarness.attached(1);
        int before = harness.heartbeatAnswered.size();

        harness.submit(TestCall.get("/a"));
        harness.reply(1, 0);

        assertEquals(before, harness.heartbeatAnswered.size());
        assertEquals(1, harness.bytesReceived.size() - 1);
    }

    @Test
    void slowServerIsAwaitedThoughTheRequestedTimeoutIsTiny() {
        SessionHarness harness = new SessionHarness(1, 1 << 20, null, false, 10);
        harness.start();
        harness.connect();

        harness.pass(900 * MILLI);
        harness.accept(SessionHarness.SESSION, SessionHarness.TIMEOUT_MILLIS);

        assertEquals(1, harness.tried.size());
    }

    @Test
    void silenceForAThirdOfTheTimeoutDropsTheConnection() {
        SessionHarness harness = SessionHarness.attached(2);
        harness.submit(TestCall.get("/a", fate));

        harness.pass(T / 3 - MILLI);
        assertEquals(List.of(), harness.news);
        harness.pass(MILLI);

        assertEquals(List.of("suspended"), harness.news);
        assertEquals(List.of("/a CONNECTION SENT"), fate);
        assertEquals(2, harness.tried.size());
        assertTrue(harness.open);
    }

    @Test
    void anythingTheServerSendsBreaksTheSilence() {
        SessionHarness harness = SessionHarness.attached(1);

        harness.pass(T / 3 - MILLI);
        harness.event(3, "/a");
        harness.pass(T / 6);

        assertEquals(List.of(), harness.news);
    }

    @Test
    void suspendedProcessReadsWaitingBytesBeforeItDropsTheConnection() {
        SessionHarness harness = SessionHarness.attached(2);
        harness.pass(T / 6);
        harness.freeze(T / 2);

        harness.tick();
        assertEquals(List.of(), harness.news);
        harness.pong();
        harness.tick();

        assertEquals(List.of(), harness.news);
    }

    @Test
    void suspendedProcessDropsTheConnectionIfNoBytesWait() {
        SessionHarness harness = SessionHarness.attached(2);
        harness.pass(T / 6);
        harness.freeze(T / 2);

        harness.tick();
        harness.tick();

        assertEquals(List.of("suspended"), harness.news);
    }

    @Test
    void sessionExpiresAfterSilenceForFourThirdsOfTheTimeout() {
        SessionHarness harness = SessionHarness.attached(1);
        harness.breakConnection();
        harness.submit(TestCall.get("/a", fate));

        for (int i = 0; i < 8000 / 50 - 1; i++) {
            harness.pass(50 * MILLI);
            if (harness.open) {
                harness.breakConnection();
            }
        }
        assertFalse(harness.news.contains("expired"));
        harness.pass(60 * MILLI);

        assertTrue(harness.news.contains("expired"));
        assertEquals(List.of("/a SESSION NOT_SENT"), fate);
    }

    @Test
    void expiredSessionIsNotRevivedByLateBytes() {
        SessionHarness harness = SessionHarness.attached(1);
        harness.submit(TestCall.get("/a", fate));
        harness.freeze(T + T / 3);

        harness.reply(1, 0);

        assertEquals(List.of("expired"), harness.news);
        assertEquals(List.of("/a SESSION SENT"), fate);
    }

    @Test
    void lostConnectionIsReplacedAtOnceByTheNextServer() {
        SessionHarness harness = SessionHarness.attached(3);
        harness.pass(T / 6 + MILLI);
        harness.pong();

        harness.breakConnection();

        assertEquals(2, harness.tried.size());
        assertEquals(harness.now, harness.triedAt.get(1));
    }

    @Test
    void usableConnectionIsReplacedAtOnceEvenWithASingleServer() {
        SessionHarness harness = SessionHarness.attached(1);
        harness.pass(200 * MILLI);

        harness.breakConnection();

        assertTrue(harness.open);
    }

    @Test
    void everyServerIsTriedBeforeThePauseAndPausesGrowButStayShort() {
        SessionHarness harness = new SessionHarness(3);
        harness.start();
        List<Long> pauses = new ArrayList<>();

        for (int round = 0; round < 12; round++) {
            long began = harness.now;
            LinkedHashSet<ServerAddress> servers = new LinkedHashSet<>();
            for (int i = 0; i < 3; i++) {
                servers.add(harness.tried.get(harness.tried.size() - 1));
                harness.breakConnection();
            }
            assertEquals(3, servers.size());
            assertEquals(began, harness.triedAt.get(harness.triedAt.size() - 1));
            assertFalse(harness.open);
            while (!harness.open) {
                harness.pass(MILLI / 4);
            }
            pauses.add(harness.now - began);
        }

        assertTrue(pauses.get(0) >= 10 * MILLI && pauses.get(0) <= 21 * MILLI, "first " + pauses);
        assertTrue(pauses.stream().allMatch(p -> p <= 1001 * MILLI), "longest " + pauses);
        assertTrue(pauses.get(11) >= 500 * MILLI, "last " + pauses);
    }

    @Test
    void serverThatTakesTheSessionAndBreaksAtOnceIsNotTriedInATightLoop() {
        SessionHarness harness = SessionHarness.attached(1);

        harness.breakConnection();
        assertFalse(harness.open);
        harness.pass(25 * MILLI);
        harness.attach();
        harness.breakConnection();

        assertFalse(harness.open);
    }

    @Test
    void serverThatDoesNotAnswerIsLeftForTheNextOne() {
        SessionHarness harness = new SessionHarness(2);
        harness.start();

        harness.pass(T / 6 + MILLI);
        assertEquals(2, harness.tried.size());
        harness.connect();
        harness.pass(T / 6 + MILLI);

        assertEquals(List.of("unreachable", "unreachable"), harness.news);
    }

    @Test
    void orderOfServersDependsOnlyOnTheSeed() {
        List<ServerAddress> servers = new ArrayList<>();
        for (int i = 0; i < 9; i++) {
            servers.add(new ServerAddress("s" + i, 1));
        }
        List<ServerAddress> one = round(new ServerList(servers, new SeededRandom(1)));

        assertEquals(one, round(new ServerList(servers, new SeededRandom(1))));
        assertFalse(one.equals(round(new ServerList(servers, new SeededRandom(2)))));
        assertEquals(9, new LinkedHashSet<>(one).size());
    }

    private static List<ServerAddress> round(ServerList list) {
        List<ServerAddress> order = new ArrayList<>();
        for (int i = 0; i < list.size(); i++) {
            order.add(list.next());
        }
        return order;
    }
}

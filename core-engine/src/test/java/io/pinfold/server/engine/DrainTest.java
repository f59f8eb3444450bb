package io.pinfold.server.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.server.engine.Fleet.Client;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A member drains its TLS clients before it stops. Member 1 leads, and all times are simulated. */
@Tag("slow")
class DrainTest {
    private static final int WINDOW = 32;
    private static final long LATE_MILLIS = 2_000;
    private static final long REFUSAL_MILLIS = Fleet.SESSION_MILLIS / 6;
    /** The time in which a client notices a change and reconnects, beside others. */
    private static final long RECONNECT_MILLIS = 500;

    private static final long NEVER = Integer.MAX_VALUE;

    private EngineTeam team = new EngineTeam(3);
    private Fleet fleet = new Fleet(team);
    private final Map<Integer, String> reasons = new HashMap<>();
    private final Set<Integer> ended = reasons.keySet();

    /** At once, the last of these clients would wait for 15 s, and lose its lease. */
    @Test
    void clientsLeaveAsFastAsTheOtherMembersTakeThem() {
        fleet.add(300, true, 3, 1, 2);
        fleet.handshakeMillis = 50;

        drain(3);
        long took = fleet.runUntil(() -> {
            assertTrue(fleet.disconnected() <= WINDOW + 1, () -> fleet.disconnected() + " are under way");
            return ended.contains(3);
        });
        fleet.runUntil(() -> fleet.connectedTo(1) == 300);

        assertBetween(took, (300 - WINDOW) * 50 - RECONNECT_MILLIS, 300 * 50);
        assertBetween(fleet.longestGapMillis(), 0, LATE_MILLIS);
    }

    @ParameterizedTest
    @CsvSource({"32, 120, 32, true", "33, 120, 32, false", "100, 4, 50, false", "100, 1, 100, true"})
    void windowSuitsTheLimitAndASmallFleetGoesAtOnce(int clients, int limitSeconds, int gone, boolean endsAtOnce) {
        fleet.add(clients, true, 3, 1);

        drain(3, limitSeconds);

        assertEquals(
                clients - gone, team.member(3).engine.inspect().connections().size());
        assertEquals(endsAtOnce, ended.contains(3));
    }

    @Test
    void plaintextClientsAreNeitherSentAwayNorRefused() {
        fleet.add(100, true, 3, 1);
        List<Client> plain = fleet.add(100, false, 3);

        drain(3);
        plain.get(0).disconnect();
        fleet.runUntil(() -> ended.contains(3));

        assertTrue(plain.stream().allMatch(client -> client.isAt(3)));
        assertEquals(
                1, plain.stream().filter(client -> client.longestGapMillis > 0).count());
        assertBetween(plain.get(0).longestGapMillis, 1, RECONNECT_MILLIS);
    }

    @Test
    void memberIsNotReadyButVotesAndServesNewSessions() {
        beginLongDrain();
        Readiness readiness = team.member(3).engine.readiness();
        team.slow.add(2); // so a write needs the vote of member 3

        EngineClient fresh = team.member(3).session();
        fresh.create("/written");
        team.settleSubmitted(3);
        Client secure = fleet.add(1, true, 3).get(0);

        assertEquals("this member is stopping", readiness.reason());
        assertFalse(readiness.isNextWanted());
        assertNotNull(team.member(1).tree.get("/written"));
        assertTrue(secure.isAt(3));
    }

    @Test
    void nobodyGoesWhileASessionIsLate() {
        List<Client> clients = fleet.add(300, true, 3, 1);
        clients.get(299).sleepMillis = 2_800;
        fleet.handshakeMillis = 50;

        drain(3);
        fleet.run(LATE_MILLIS + 20);
        long remaining = fleet.connectedTo(3);
        fleet.run(700);
        assertEquals(remaining, fleet.connectedTo(3));

        fleet.runUntil(() -> clients.get(299).isAt(1));
        fleet.run(20);
        assertTrue(fleet.connectedTo(3) < remaining);
    }

    /** Each round of write-offs costs as long as a session may be under way. */
    @Test
    void sessionsThatNeverTurnUpAreWrittenOff() {
        List<Client> clients = fleet.add(500, true, 3, 1);
        for (int i = 0; i < clients.size(); i += 10) {
            clients.get(i).sleepMillis = NEVER;
        }
        fleet.handshakeMillis = 20;

        drain(3);
        long took = fleet.runUntil(() -> ended.contains(3));
        fleet.run(LATE_MILLIS);

        assertEquals(450, fleet.connectedTo(1));
        assertBetween(took, 0, 2 * 450 * 20);
    }

    /** A window takes the other member longer than a session may be under way, and longer than it is refused here. */
    @Test
    void backlogAtAnotherMemberIsNotWrittenOff() {
        fleet.add(100, true, 3, 1);
        fleet.handshakeMillis = 200;

        drain(3);
        fleet.runUntil(() -> {
            assertTrue(fleet.disconnected() <= WINDOW + 1, () -> fleet.disconnected() + " are under way");
            return ended.contains(3);
        });
        fleet.runUntil(() -> fleet.connectedTo(1) == 100);

        assertBetween(fleet.longestGapMillis(), 0, (WINDOW + 1) * 200);
    }

    @Test
    void clientThatKnowsNoOtherMemberReturnsAfterASixthOfItsTimeoutAndStays() {
        fleet.add(300, true, 3, 1);
        Client loyal = fleet.add(1, true, 3).get(0);
        fleet.handshakeMillis = 50;

        drain(3);
        fleet.runUntil(() -> ended.contains(3));

        assertTrue(loyal.isAt(3));
        assertBetween(loyal.longestGapMillis, REFUSAL_MILLIS - 20, REFUSAL_MILLIS + RECONNECT_MILLIS);
    }

    @Test
    void sessionOfAnotherMemberIsRefusedForASixthOfItsTimeoutFromItsFirstAttempt() {
        Client visitor = fleet.add(1, true, 2, 3, 3, 3, 3, 3, 3, 3, 3).get(0);
        beginLongDrain();
        fleet.run(2 * REFUSAL_MILLIS);
        fleet.handshakeMillis = 500; // so its eight attempts here outlast the refusal

        visitor.disconnect();
        fleet.runUntil(() -> visitor.isAt(3) || visitor.isAt(2));

        assertTrue(visitor.isAt(3));
        assertBetween(visitor.longestGapMillis, REFUSAL_MILLIS, REFUSAL_MILLIS + 1_000);
    }

    @Test
    void drainEndsWhenNobodyMoves() {
        fleet.add(200, true, 3);

        drain(3);

        assertEquals(2 * REFUSAL_MILLIS, fleet.runUntil(() -> ended.contains(3)));
        assertEquals(200 - WINDOW, fleet.connectedTo(3));
        assertEquals(
                2 * WINDOW,
                fleet.clients.stream()
                        .filter(client -> client.longestGapMillis > 0 || !client.isAt(3))
                        .count());
        assertEquals("none of the clients that were sent away has reached another member in time", reasons.get(3));
    }

    /** For example, the JVM remembers a failed lookup of the other members' names for ten seconds. */
    @Test
    void drainGoesOnIfOnlyTheFirstWindowFindsNoOtherMember() {
        fleet.add(200, true, 3, 1);
        fleet.add(WINDOW, true, 3);
        fleet.handshakeMillis = 50;

        drain(3);
        fleet.runUntil(() -> ended.contains(3));

        assertEquals("", reasons.get(3));
        fleet.runUntil(() -> fleet.connectedTo(1) == 200);
    }

    /** Behind one address, ZooKeeper's client sleeps for one to two seconds. */
    @Test
    void shortSessionsMaySleepForLongerThanTheyAreRefused() {
        fleet.sessionMillis = 6_000;
        fleet.add(100, true, 3, 1).forEach(client -> client.sleepMillis = 1_500);

        drain(3);
        fleet.runUntil(() -> ended.contains(3));

        assertEquals("", reasons.get(3));
    }

    /** Each attempt of ZooKeeper's client goes to any of the members, so a third of them come back to the draining one. */
    @Test
    void clientsBehindOneNameDoNotStallTheDrain() {
        Random random = new Random(1);
        for (int i = 0; i < 640; i++) {
            Stream<Integer> attempts = random.ints(20, 1, 4).boxed();
            Client client = fleet.add(
                            1, true, Stream.concat(Stream.of(3), attempts).toArray(Integer[]::new))
                    .get(0);
            client.sleepMillis = 1_000L + random.nextInt(900);
            client.sleepsAfterEachAttempt = true;
        }

        drain(3, 40);

        assertBetween(fleet.runUntil(() -> ended.contains(3)), 0, 40_000);
        assertEquals("", reasons.get(3));
    }

    /** ZooKeeper's log has no moves, so to this member, the clients seem to vanish. */
    @ParameterizedTest
    @CsvSource({"200, 120, 32", "339, 20, 34"})
    void followerOfZooKeeperSendsAWindowAwayEveryTwoSecondsAndEndsInTime(int clients, int limitSeconds, int window) {
        team = EngineTeam.followingZooKeeper(3);
        fleet = new Fleet(team);
        fleet.add(clients, true, 3).forEach(client -> client.sleepMillis = NEVER);

        drain(3, limitSeconds);
        fleet.run(LATE_MILLIS / 2);
        assertEquals(window, fleet.disconnected());
        fleet.run(2 * LATE_MILLIS);
        assertEquals(3L * window, fleet.disconnected());
        fleet.runUntil(() -> ended.contains(3));

        assertEquals("", reasons.get(3));
        assertBetween(fleet.nowMillis, 0, limitSeconds * 1_000L - LATE_MILLIS / 2);
    }

    /** The members accept each other's sessions after their refusal, which must not look like progress. */
    @Test
    void membersThatAllStopEndAfterTwoRefusals() {
        fleet.add(200, true, 1, 2, 3);
        fleet.add(200, true, 2, 3, 1);
        fleet.add(200, true, 3, 1, 2);
        fleet.sessionMillis = Fleet.SESSION_MILLIS * 2 / 3;
        fleet.add(WINDOW / 2, true, 3, 1, 1, 1); // These move while the rest of their window is still refused.

        List.of(1, 2, 3).forEach(this::drain);
        fleet.run(2 * REFUSAL_MILLIS + LATE_MILLIS);

        assertEquals(Set.of(1, 2, 3), ended);
        assertEquals(
                3 * 2 * WINDOW,
                fleet.clients.stream()
                        .filter(client -> client.longestGapMillis > 0)
                        .count());
    }

    @Test
    void drainEndsWhenTheOtherVotersAreNoMajority() {
        beginLongDrain();
        assertEquals(Set.of(), ended);

        team.kill(2);

        assertEquals(Map.of(3, "the other voters are not a majority"), reasons);
    }

    private void beginLongDrain() {
        fleet.add(300, true, 3, 1);
        fleet.handshakeMillis = 50;
        drain(3);
        fleet.run(100);
    }

    private void drain(int member) {
        drain(member, 120);
    }

    private void drain(int member, int limitSeconds) {
        Engine engine = team.member(member).engine;
        team.member(member)
                .turn(() -> engine.drain(
                        TimeUnit.SECONDS.toNanos(limitSeconds), reason -> reasons.putIfAbsent(member, reason)));
    }

    private static void assertBetween(long millis, long min, long max) {
        assertTrue(min <= millis && millis <= max, () -> millis + " ms is not between " + min + " and " + max);
    }
}

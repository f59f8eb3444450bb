package io.pinfold.server.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.consensus.ClusterMembership;
import io.pinfold.server.consensus.Role;
import io.pinfold.server.engine.stats.Latencies;
import io.pinfold.wire.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Which connection of an ensemble may use a session, and until when. Sessions end at whole seconds. */
class LeaderSessionsTest {
    private final EngineTeam team = new EngineTeam(3);
    private final EngineTeam.Mate leader = team.member(1);
    private final EngineClient first = team.member(2).session(4000);

    @Test
    void moveClosesTheFormerConnectionAndStartsTheNewTimeout() {
        assertEquals(5, endSecond(leader));
        team.run(1000);
        team.slow.addAll(List.of(1, 2, 3));

        greetAt(3, 2000);
        team.settle();

        assertEquals("its session moved to another connection", first.closedBecause);
        assertEquals(4, endSecond(leader));
    }

    @Test
    void sessionIsRenewedWhileItsMoveWaitsForAQuorum() {
        team.run(1000);

        greetAt(1, 4000);

        assertEquals(6, endSecond(leader));
    }

    @Test
    void eachMoveToAnotherMemberIsLoggedOnce() {
        long before = leader.tree.lastZxid();

        for (int member : List.of(2, 3, 3, 2, 1, 1)) {
            moveTo(member, 4000);
        }

        assertEquals(3, leader.tree.lastZxid() - before);
        assertEquals(4, leader.engine.latencies().count(Latencies.Event.SESSION_CONTINUED_ELSEWHERE));
    }

    @Test
    void lateRequestsOfTheFormerConnectionNeitherWriteNorRenewTheSession() {
        team.blocked.add("2>1");
        first.send(new Request.Ping());
        first.send(new Request.Sync("/"));
        first.create("/late");
        team.settleSubmitted(2);
        moveTo(3, 4000);
        team.run(1000);

        team.blocked.clear();
        team.settle();

        assertNull(leader.tree.get("/late"));
        assertEquals(5, endSecond(leader));
    }

    @Test
    void newLeaderLearnsTheConnectionAndTheTimeoutFromTheMember() {
        EngineClient client = moveTo(3, 2000);
        team.kill(1);
        team.pass(400, 2);
        team.run(100);
        assertEquals(Role.LEADER, team.member(2).engine.status().role());

        assertEquals(3, endSecond(team.member(2)));
        assertMayWrite(client, 3);
    }

    @Test
    void memberThatLinksAgainKeepsItsSession() {
        team.unlink(1, 2, false);
        team.run(100);

        team.linkAll();
        team.run(100);

        assertMayWrite(first, 2);
    }

    @Test
    void memberThatLinksAgainDoesNotTakeBackASessionThatHasMoved() {
        team.unlink(1, 2, false);
        EngineClient client = moveTo(3, 4000);
        team.slow.add(2);

        team.linkAll();
        team.run(100);

        assertNotEquals("", first.closedBecause);
        assertMayWrite(client, 3);
    }

    @Test
    void clientOfAFollowerIsDisconnectedBeforeTheEndOfItsSessionIsDurable() {
        team.slow.addAll(List.of(1, 2, 3));

        leader.turn(() -> {
            assertTrue(leader.engine.expireSession(first.sessionId));
            assertFalse(leader.engine.expireSession(first.sessionId));
            assertFalse(leader.engine.expireSession(4711));
        });
        team.settle();

        assertTrue(leader.tree.sessions().contains(first.sessionId));
        assertEquals("its session is closed", first.closedBecause);
    }

    @Test
    void sessionMayEndRightAfterAnEntryThatChangesTheMembers() {
        List<ClusterMember> four = new ArrayList<>(leader.engine.membership().members());
        four.add(new ClusterMember(4, 0, false, "m4", 2881, 3888, "2181"));

        leader.turn(() -> {
            assertTrue(leader.engine.changeMembership(ClusterMembership.of(four)));
            assertTrue(leader.engine.expireSession(first.sessionId));
        });
        team.settle();

        assertFalse(leader.tree.sessions().contains(first.sessionId));
    }

    @Test
    void memberThatLinksAgainLearnsThatASessionIsEnding() {
        team.slow.addAll(List.of(1, 2, 3));
        team.unlink(1, 2, false);
        leader.turn(() -> leader.engine.expireSession(first.sessionId));

        team.linkAll();
        team.run(100);

        assertEquals("its session is closed", first.closedBecause);
    }

    private long endSecond(EngineTeam.Mate of) {
        return TimeUnit.NANOSECONDS.toSeconds(of.engine.sessionEndNanos(first.sessionId));
    }

    private void assertMayWrite(EngineClient client, int member) {
        client.create("/a");
        team.settleSubmitted(member);
        assertEquals(List.of("1 0"), client.received());
    }

    private EngineClient moveTo(int member, int timeoutMillis) {
        EngineClient client = greetAt(member, timeoutMillis);
        team.settle();
        assertEquals(first.sessionId, client.welcome().sessionId());
        return client;
    }

    private EngineClient greetAt(int member, int timeoutMillis) {
        Engine engine = team.member(member).engine;
        EngineClient client = new EngineClient(engine);
        team.member(member).turn(() -> {
            client.connection = engine.onConnected(client, "127.0.0.1");
            client.greet(0, first.sessionId, first.password, timeoutMillis);
        });
        return client;
    }
}

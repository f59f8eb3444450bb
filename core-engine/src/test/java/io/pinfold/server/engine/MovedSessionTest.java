package io.pinfold.server.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.pinfold.server.consensus.Role;
import io.pinfold.wire.Request;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A client goes on at another member, while the former one cannot hear of that and still has a request of the client. */
class MovedSessionTest {
    private final EngineTeam team = new EngineTeam(5);
    private final EngineClient former = team.member(2).session();
    private final EngineClient client = new EngineClient(team.member(3).engine);

    @Test
    void requestThatTheClientFoundToBeLostStaysLostWhenTheLeaderChanges() {
        team.unlink(1, 2, false);
        former.create("/late");
        team.settleSubmitted(2);
        goOnAtMember3();
        client.welcome();
        client.send(new Request.Sync("/"));
        client.send(new Request.Exists("/late", false));
        team.settleSubmitted(3);
        assertEquals(List.of("1 0", "2 -101"), client.received());

        team.isolate(1, false);
        team.blocked.add("3>4"); // so the next leader first hears of the session from its former member
        team.pass(400, 4);
        team.settle();
        assertEquals(Role.LEADER, team.member(4).engine.status().role());
        team.blocked.clear();
        team.run(100);

        assertNull(team.member(4).tree.get("/late"));
        assertNotEquals("", former.closedBecause);
    }

    @Test
    void clientIsWelcomeOnlyWhenTheFormerMemberIsSureToHearOfTheMove() {
        team.slow.addAll(List.of(1, 2, 3, 4, 5));
        goOnAtMember3();
        assertEquals(List.of(), client.received());

        team.slow.clear();
        team.settle();
        assertEquals(former.sessionId, client.welcome().sessionId());
    }

    @Test
    void leaderThatWasReplacedDoesNotEndASessionThatItDoesNotKnow() {
        for (int other = 2; other <= 5; other++) {
            team.blocked.addAll(List.of("1>" + other, other + ">1"));
        }
        team.pass(400, 2, 3, 4, 5);
        team.pass(50, 2);
        team.settle();
        assertEquals(Role.LEADER, team.member(2).engine.status().role());
        EngineClient fresh = team.member(2).session();

        assertEquals(Role.LEADER, team.member(1).engine.status().role());
        EngineClient again = new EngineClient(team.member(1).engine);
        team.member(1).turn(() -> {
            again.connection = team.member(1).engine.onConnected(again, "127.0.0.1");
            again.greet(0, fresh.sessionId, fresh.password, 20_000);
        });
        team.blocked.clear();
        team.run(100);
        assertEquals(fresh.sessionId, again.welcome().sessionId());
    }

    private void goOnAtMember3() {
        team.member(3).turn(() -> {
            client.connection = team.member(3).engine.onConnected(client, "127.0.0.1");
            client.greet(0, former.sessionId, former.password, 20_000);
        });
        team.settle();
    }
}

package io.pinfold.server.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.server.consensus.Role;
import io.pinfold.wire.Request;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What clients hear of a leader that was replaced, or was lost before it answered. */
@Tag("slow")
class ReplacedLeaderTest {
    private final EngineTeam team = new EngineTeam(3);

    @Test
    void refusalThatRestsOnAnOldStateIsNotSent() {
        EngineClient client = team.member(1).session();
        team.blocked.addAll(List.of("1>2", "1>3", "2>1", "3>1"));
        electMember2();
        EngineClient other = team.member(2).session();
        other.create("/new");
        team.settleSubmitted(2);
        assertEquals(List.of("1 0"), other.received());

        assertEquals(Role.LEADER, team.member(1).engine.status().role());
        client.send(new Request.Delete("/new", -1));
        team.settleSubmitted(1);
        team.blocked.clear();
        team.run(100);
        assertEquals(List.of("1 0"), client.received());
    }

    @Test
    void readIsNotAnsweredFromTheStateAfterALaterChange() {
        EngineClient client = team.member(3).session();
        client.create("/item");
        team.settleSubmitted(3);
        client.received();
        client.send(new Request.Sync("/"));
        client.send(new Request.GetData("/item", false));
        client.send(new Request.Delete("/item", -1));
        team.member(3).turn(() -> {});
        team.deliver("3>1");
        team.deliver("1>2");
        team.deliver("1>3");

        team.isolate(1, false);
        electMember2();
        team.run(100);
        assertEquals(List.of(), client.received());
        assertEquals("the leader was lost before it answered an earlier request", client.closedBecause);
    }

    @Test
    void changesAreSentToTheNextLeaderInTheirOrder() {
        EngineTeam five = new EngineTeam(5);
        EngineClient client = five.member(3).session();
        five.settle();
        five.blocked.addAll(List.of("1>2", "1>4", "1>5"));
        client.send(new Request.Delete("/item", -1)); // refused, which nobody confirms
        client.create("/item");
        five.settleSubmitted(3);

        five.isolate(1, false);
        five.blocked.addAll(List.of("3>2", "3>4", "3>5")); // it has the creation, which the others shall lose
        five.random = new SplittableRandom(6)::nextLong;
        five.run(420);
        five.blocked.clear();
        five.run(200);
        assertEquals("", client.closedBecause);
        assertEquals(List.of("1 -101", "2 0"), client.received());
    }

    private void electMember2() {
        team.pass(400, 2, 3);
        team.pass(50, 2);
        team.settle();
        assertEquals(Role.LEADER, team.member(2).engine.status().role());
    }
}

package io.pinfold.server.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.pinfold.server.consensus.Role;
import io.pinfold.wire.Request;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What clients get only from a majority of the members. Member 1 leads at first. */
class MajorityTest {
    @ParameterizedTest(name = "the first disk is that of member {0}")
    @ValueSource(ints = {1, 2})
    void writeIsAnsweredOnlyWhenAMajorityHasItOnDisk(int first) {
        EngineTeam team = new EngineTeam(5);
        EngineClient client = team.member(1).session();
        team.slow.addAll(List.of(1, 2, 3, 4, 5));
        team.slow.removeAll(List.of(first, 3));

        client.create("/a");
        team.settleSubmitted(1);
        team.run(100); // heartbeats ask the members with slow disks for acknowledgements

        assertEquals(List.of(), client.received());
        assertNull(team.member(1).tree.get("/a"));
        team.slow.remove(4);
        team.run(100);
        assertEquals(List.of("1 0"), client.received());
    }

    @Test
    void acknowledgedWritesSurviveTheLeaderWhenALaggingMemberStandsFirst() {
        EngineTeam team = new EngineTeam(3);
        EngineClient client = team.member(1).session();
        team.blocked.add("1>3");
        client.create("/on-two");
        team.settleSubmitted(1);
        team.blocked.add("1>2");
        client.create("/on-one");
        team.settleSubmitted(1);
        assertEquals(List.of("1 0"), client.received());

        team.powerFails(1);
        team.pass(400, 3);
        team.settle();
        team.run(1000);

        assertEquals(Role.LEADER, team.member(2).engine.status().role());
        assertNotNull(team.member(3).tree.get("/on-two"));
    }

    @Test
    void readAfterSyncOnALaggingFollowerShowsTheLastWrite() {
        EngineTeam team = new EngineTeam(3);
        EngineClient reader = team.member(3).session();
        team.blocked.add("1>3");
        create(team, 1, "/new");

        assertSyncWaitsForTheNetwork(team, 3, reader);
    }

    @Test
    void readAfterSyncOnAReplacedLeaderShowsTheLastWrite() {
        EngineTeam team = new EngineTeam(3);
        EngineClient reader = team.member(1).session();
        team.blocked.addAll(List.of("1>2", "1>3", "2>1", "3>1"));
        team.pass(400, 2, 3);
        team.pass(50, 2);
        team.settle();
        create(team, 2, "/new");
        assertEquals(Role.LEADER, team.member(1).engine.status().role());

        assertSyncWaitsForTheNetwork(team, 1, reader);
    }

    @ParameterizedTest(name = "member {0} is cut off")
    @ValueSource(ints = {1, 3})
    void minorityClosesItsConnectionsAndOpensNoSession(int id) {
        EngineTeam team = new EngineTeam(3);
        EngineClient connected = team.member(id).session();

        team.isolate(id, false);
        team.run(2000);

        assertFalse(team.member(id).engine.status().serving());
        assertEquals("there is no leader", connected.closedBecause);
        EngineClient next = team.member(id).connect();
        team.run(100);
        assertFalse(next.hasReceived());
    }

    private static void create(EngineTeam team, int member, String path) {
        EngineClient writer = team.member(member).session();
        writer.create(path);
        team.settleSubmitted(member);
        assertEquals(List.of("1 0"), writer.received());
    }

    private static void assertSyncWaitsForTheNetwork(EngineTeam team, int member, EngineClient reader) {
        reader.send(new Request.Sync("/"));
        reader.send(new Request.Exists("/new", false));
        team.settleSubmitted(member);
        assertEquals(List.of(), reader.received());

        team.blocked.clear();
        team.run(100);
        assertEquals(List.of("1 0", "2 0"), reader.received());
    }
}

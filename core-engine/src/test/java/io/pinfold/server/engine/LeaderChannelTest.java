package io.pinfold.server.engine;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class LeaderChannelTest {
    @Test
    void requestsOfClosedConnectionsTakeNoMemoryWhileThereIsNoLeader() {
        EngineTeam team = new EngineTeam(3);
        team.isolate(3, false);
        team.pass(1500, 3);

        for (int i = 0; i < 100; i++) {
            EngineClient client = team.member(3).connect();
            team.pass(10, 3);
            assertTrue(client.closedBecause.contains("there is no leader"), client.closedBecause);
        }

        String state = team.member(3).engine.describe();
        assertTrue(state.contains(" held=0 "), state);
    }
}

package io.pinfold.server.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.server.consensus.ReplicaStatus.Succession;
import io.pinfold.server.engine.stats.LeaderPeriod;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What members know about the way in which their leader was elected. Member 1 leads at first. */
class LeadershipHistoryTest {
    private final EngineTeam team = new EngineTeam(3);

    @Test
    void everyVoterKnowsAHandOver() {
        handOver();

        for (int member = 1; member <= 3; member++) {
            assertEquals(Succession.HAND_OVER, newLeaderAt(member).succession());
        }
    }

    @Test
    void deathOfTheLeaderIsFollowedByAnElection() {
        team.kill(1);
        team.run(3_000);

        assertEquals(Succession.ELECTION, newLeaderAt(2).succession());
        assertEquals(Succession.ELECTION, newLeaderAt(3).succession());
    }

    @Test
    void memberThatWasCutOffDoesNotTakeAHandOverForAFailure() {
        team.isolate(3, false);
        team.run(3_000);
        handOver();

        team.link(1, 3);
        team.link(2, 3);
        team.run(3_000);

        assertEquals(Succession.UNKNOWN, newLeaderAt(3).succession());
    }

    @Test
    void leaderThatLosesItsMajoritySaysSo() {
        team.kill(2);
        team.kill(3);
        team.run(3_000);

        assertEquals(
                "member 1 lost its majority", view(1).leaderships().getLast().reason());
    }

    @Test
    void leaderThatHandsOverHasNotLostItsMajority() {
        handOver();

        List<LeaderPeriod> periods = view(1).leaderships();
        assertEquals("member 1 stepped down", periods.get(periods.size() - 2).reason());
    }

    @Test
    void pauseDoesNotShiftTheTimeOfALaterLoss() {
        team.passForAll(20_000);
        team.run(10_000);
        team.kill(1);
        team.kill(3);
        team.run(3_000);

        assertEquals(view(2).leaderships().getLast().sinceNanos(), view(2).upToDateNanos(), 100_000_000);
    }

    private EngineView view(int member) {
        return team.member(member).engine.inspect();
    }

    private void handOver() {
        team.member(1).turn(() -> assertTrue(team.member(1).engine.transferLeadership()));
        team.settle();
    }

    private LeaderPeriod newLeaderAt(int member) {
        List<LeaderPeriod> periods = team.member(member).engine.inspect().leaderships();
        LeaderPeriod last = periods.get(periods.size() - 1);
        assertNotEquals(0, last.leader());
        assertNotEquals(1, last.leader());
        return last;
    }
}

package io.pinfold.server.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.wire.Request;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What clients experience when the disk of one member of three hangs. */
class SickMemberTest {
    private final EngineTeam team = new EngineTeam(3);
    private final EngineClient writer = team.member(2).session();

    /** Writes more than the replication window and the leader's recent entries. */
    private void writeMuch() {
        for (int i = 0; i < 30; i++) {
            write(5_000);
        }
    }

    private void write(int bytes) {
        team.member(2).turn(() -> writer.send(new Request.SetData("/", new byte[bytes], -1)));
        team.settle();
    }

    private int leader() {
        return team.member(2).engine.status().leader();
    }

    @Test
    void followerThatMissesCommittedWritesSendsItsClientsAwayUntilItHasCaughtUp() {
        EngineTeam.Mate sick = team.member(3);
        EngineClient reader = sick.session();
        team.slow.add(3);
        writeMuch();

        team.run(8_500);
        assertEquals("", reader.closedBecause);
        team.run(1_000);
        assertEquals(LeaderChannel.BEHIND, reader.closedBecause);
        assertEquals(LeaderChannel.BEHIND, sick.connect().closedBecause);
        assertFalse(sick.engine.readiness().isReady());
        assertEquals(
                1,
                sick.notices.stream()
                        .filter(line -> line.contains("accepts no clients"))
                        .count());

        team.slow.clear();
        team.run(500);
        assertNotEquals(0, sick.session().sessionId);
        assertTrue(sick.engine.readiness().isReady());
    }

    @Test
    void followerWhoseDiskHangsKeepsItsClientsWhileItSeesAllWrites() {
        EngineClient reader = team.member(3).session();
        team.slow.add(3);
        write(10);

        team.run(15_000);

        assertEquals("", reader.closedBecause);
    }

    @Test
    void stallOfAllDisksDisconnectsNobody() {
        EngineClient reader = team.member(3).session();
        team.slow.addAll(List.of(1, 2, 3));
        write(10);

        team.run(15_000);

        assertEquals(List.of("", ""), List.of(reader.closedBecause, writer.closedBecause));
        assertEquals(1, leader());
    }

    @Test
    void leaderWhoseDiskHangsIsReplacedAlthoughAFollowerWaitsForThatDisk() throws IOException {
        team.kill(3);
        writeMuch();
        team.slow.add(1);
        long before = team.member(2).tree.lastZxid();
        write(10);
        team.start(3);

        team.run(10_000);

        assertEquals(2, leader());
        assertTrue(team.member(3).tree.lastZxid() > before);
    }

    @Test
    void leaderWhoseDiskStallsStaysIfNoMajorityCouldReplaceIt() throws IOException {
        team.kill(3);
        writeMuch();
        team.slow.add(1);
        write(10);
        team.start(3);
        team.kill(2);

        team.run(15_000);

        assertEquals(1, team.member(3).engine.status().leader());
    }

    /** The members accept session timeouts from 2 s. */
    @ParameterizedTest
    @CsvSource({"2000, 2000", "6000, 2000", "9000, 3000", "12000, 4000", "20000, 4000"})
    void clientsStayForAThirdOfTheShortestSessionWhileAnElectionWaitsForDisks(int sessionMillis, int stayMillis) {
        EngineClient other = team.member(2).session(sessionMillis);
        team.slow.add(3);
        team.kill(1);

        team.run(stayMillis - 100);
        assertEquals("", writer.closedBecause);
        team.run(300);
        assertEquals("there is no leader", writer.closedBecause);
        assertNotEquals("", other.closedBecause);
    }

    @Test
    void writeSurvivesAnElectionThatTakesLongerThanTheMinimumSessionTimeout() {
        team.slow.add(3);
        team.kill(1);
        write(10);

        team.run(3_500);
        team.slow.clear();
        team.run(1_000);

        assertEquals("", writer.closedBecause);
        assertEquals(1, team.member(2).tree.get("/").version());
    }

    /** On a slow link, the pre-vote alone can take longer than half of a short {@code minSessionTimeout}. */
    @Test
    void clientsStayForHalfAsLongAfterTheirMemberHasGrantedAPreVote() {
        EngineClient reader = team.member(3).session();
        team.blocked.add("3>2");
        team.kill(1);

        team.run(1_900);
        assertEquals("", reader.closedBecause);
        assertEquals("there is no leader", writer.closedBecause);
        team.run(300);
        assertEquals("there is no leader", reader.closedBecause);
    }

    @Test
    void clientsLeaveEarlyIfNoElectionBegins() {
        team.kill(3);
        team.kill(1);

        team.run(900);
        assertEquals("", writer.closedBecause);
        team.run(300);
        assertEquals("there is no leader", writer.closedBecause);
    }
}

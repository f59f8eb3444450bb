package io.pinfold.server.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Scenarios with members of an earlier release, which {@link ReplicaBuilds} compiles from the history of the repository. */
@Tag("long")
@Tag("safety")
@Tag("tunable")
class ReleasedMembersTest {
    private final Script script = new Script();

    @Test
    void releasedMemberWithANewDiskDoesNotBlockTheOtherOfTwo() {
        play("members voters 1 2", "released 2", "transport", "led-by-first", "crash 2", "wipe 2", "start 2");
        play("link all", "slow 1", "run 500", "propose 1 a", "settle", "crash 1", "recover");

        assertTrue(script.cluster.member(2).setup.isReleased(), "member 2 did not have to be upgraded");
    }

    @Test
    void founderThatAReleasedLeaderDidNotRecordLosesItsVoteBeforeANewDiskGetsIt() {
        play("members voters 1 2 3", "released 1 2", "start 1 2 3", "link all", "settle", "crash 3", "time 300 1");
        play("settle", "crash 1", "upgrade 1", "wipe 3");
        assertEquals(0, script.cluster.oracle.agreed().incarnationOf(3));

        play("start 1 3", "link all", "time 400 1", "settle", "recover");

        SmallMember leader = script.cluster.leader();
        assertNotNull(leader);
        assertEquals(1, leader.id);
        assertTrue(Told.state(leader).contains("{voters 1,2,3, disk lost of 3}"), () -> Told.state(leader));
    }

    @Test
    void joiningMemberReconnectsToAReleasedLeaderThatSentItsSnapshotTooEarly() throws IOException {
        script.command("released 2");

        String output = script.run(Files.readString(ScriptTest.SCRIPTS.resolve("snapshot-before-joining.script")));

        assertTrue(output.contains("3 wants a new link with 2"), output);
        assertTrue(output.contains("3 is at snapshot 2.0 now"), output);
    }

    @Test
    void memberThatMissedTheReturnOfARemovedLeaderFollowsItOnceThatLeaderIsUpgraded() {
        play("members voters 1 observers 2", "memory 0", "released 2", "transport", "led-by-first", "link 2-1");
        play("piece 2", "compact 1", "change 1 voters 1", "piece 1", "piece 1");
        play("change 1 voters 2 observers 1", "settle");

        play("crash 1", "damage 1 1", "recover");

        assertFalse(script.cluster.member(2).setup.isReleased(), "member 2 had to be upgraded");
        assertEquals(2, script.cluster.member(1).api.leader());
    }

    static List<String> releasesBeforeTheFlag() {
        return ReplicaBuilds.releasesToTestUpTo("6adbcec1");
    }

    /** The released member replays the flag from the log, leads with it, and drops it with its first change. */
    @ParameterizedTest
    @MethodSource("releasesBeforeTheFlag")
    void releasedMemberReadsTheFlagAndKeepsAllMembers(String release) {
        Script mixed =
                new Script(new SmallCluster(ReplicaVersion.current(), () -> ReplicaBuilds.released(release), true));
        Consumer<String> play = commands -> Bounds.commands(commands).forEach(mixed::command);
        play.accept(Bounds.following("voters 1 2 3 4") + "; intend voters 1 2 3 4");
        assertTrue(mixed.cluster.oracle.agreed().followsFiles());

        play.accept("released 3" + Bounds.restart("1 2 3", "voters 1 2 3") + "; recover; run 1000");
        play.accept("crash 1 2 3 4; released 1 2 4; recover; crash 4; wipe 4; recover");
        assertFalse(mixed.cluster.oracle.agreed().followsFiles());

        play.accept("crash 1 2 3 4; upgrade 1 2 3 4; recover; run 1000");
        assertEquals(List.of(1, 2, 3, 4), mixed.cluster.oracle.agreed().voters());
    }

    private void play(String... commands) {
        List.of(commands).forEach(script::command);
    }
}

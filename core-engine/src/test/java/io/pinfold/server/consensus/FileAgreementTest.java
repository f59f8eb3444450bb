package io.pinfold.server.consensus;

import static io.pinfold.server.consensus.Bounds.restart;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Changes the members by their configuration files. The command {@code intend} makes the oracles check each membership. */
class FileAgreementTest {
    private static final String THREE = Bounds.following("voters 1 2 3");
    private static final String FIVE = Bounds.following("voters 1 2 3 4 5");
    private static final String REPLACE_LEADER =
            THREE + "; edit 4 voters 2 3 4; start 4" + change("voters 2 3 4", "2", "3");
    private static final int MAX_ROUNDS = 200;

    private final Script script = new Script();

    /** Each ends when the last member has started with its new file, but has no links yet. */
    static Stream<String> procedures() {
        return Stream.of(
                FIVE + change("voters 1 2 3", "1 2", "3"),
                FIVE + change("voters 3 4 5", "3 4", "5"),
                THREE + "; edit 4 voters 1 2 4; start 4" + change("voters 1 2 4", "1", "2"),
                REPLACE_LEADER,
                THREE + change("voters 1 2 3 moved 3", "1 2", "3"),
                Bounds.following("voters 1 2 3 observers 4") + change("voters 2 3 4 observers 1", "1 2 3", "4"));
    }

    private static String change(String file, String first, String last) {
        return "; intend " + file + restart(first, file) + "; link all; run 1000" + restart(last, file);
    }

    @ParameterizedTest
    @MethodSource("procedures")
    void membersFollowTheFiles(String procedure) {
        play(procedure + "; recover");

        assertTrue(script.cluster.oracle.isIntentReached());
        assertEquals(List.of(), script.cluster.oracle.agreed().removed());
        assertTrue(script.cluster.takeTold().stream().anyMatch(line -> line.contains("files change the members to")));
    }

    @Test
    @Tag("slow")
    void replacementOfTheLeaderSurvivesACrashOrAPartitionAtEveryStep() {
        changeSurvivesACrashOrAPartitionAtEveryStep(REPLACE_LEADER);
    }

    @Tag("extended")
    @ParameterizedTest
    @MethodSource("procedures")
    void changeSurvivesACrashOrAPartitionAtEveryStep(String procedure) {
        List<String> commands = new ArrayList<>(Bounds.commands(procedure + "; link all"));
        commands.forEach(script::command);
        for (int round = 0; !script.cluster.oracle.isIntentReached() || hasWork(); round++) {
            assertTrue(round < MAX_ROUNDS, "the change does not complete");
            if (hasWork()) {
                for (int id : script.cluster.running()) {
                    requireRecovery(commands, "crash " + id + "; run 700");
                    requireRecovery(commands, "isolate " + id + "; run 700");
                }
                requireRecovery(commands, "crash " + RandomSteps.join(script.cluster.running()));
            }
            String step = !hasWork() ? "time 50" : hasDiskWork() ? "disk" : "deliver";
            commands.add(step);
            script.command(step);
        }
    }

    private boolean hasDiskWork() {
        return members().anyMatch(member -> !member.diskWork.isEmpty());
    }

    private boolean hasWork() {
        return hasDiskWork()
                || members()
                        .flatMap(member -> member.links.values().stream())
                        .anyMatch(link -> !link.wire().isEmpty());
    }

    private Stream<SmallMember> members() {
        return script.cluster.running().stream().map(script.cluster::member);
    }

    private static void requireRecovery(List<String> before, String fault) {
        List<String> commands = new ArrayList<>(before);
        commands.addAll(Bounds.commands(fault + "; recover"));
        Counterexample found = Counterexample.play(
                SmallCluster.silent(ReplicaVersion.current()).get(), commands);
        if (found != null) {
            throw found.asFailure();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            voters 1 2 3 4 5     | 1 2   | voters 1 2 3 | 4 | the members [3] run with another list
            voters 1 2 3         | 1 2   | voters 1 2 4 | 3 | the members [4] are not connected
            voters 1 2 3         | 1 2   | voters 1 2   | 3 | the list has fewer than 3 voters
            voters 1 2 3 4 5 6   | 1 2 3 | voters 1 2 3 | 4 | the list does not keep a majority
            voters 1 observers 2 | 1     | voters 1     | 2 | the list has fewer than 2 voters
            """)
    void unlistedMemberStaysAndIsReported(String members, String edited, String file, int unlisted, String reason) {
        play(Bounds.following(members) + "; intend " + members + restart(edited, file) + "; recover; run 2000");

        assertUnlisted(1, unlisted, reason);
        assertTrue(status(1).configurationDifference().contains(reason));
    }

    @Test
    void remainingVotersReportTheFileOfAnotherOne() {
        play(FIVE + restart("2", "voters 1 2 3") + "; recover");

        assertEquals(Set.of(4, 5), status(1).unlistedMembers().keySet());
        assertUnlisted(3, 5, "is not in the configuration file of member 2");
        assertEquals(Map.of(), status(4).unlistedMembers());
    }

    @Test
    void filesHaveNoEffectWithReconfigEnabled() {
        play("members voters 1 2 3 4 5; transport; led-by-first; intend voters 1 2 3 4 5; list 1 2 3");
        play("crash 1 2 3; recover; run 2000");

        assertFalse(script.cluster.oracle.agreed().followsFiles());
        assertEquals(Map.of(), status(1).unlistedMembers());
    }

    @ParameterizedTest
    @CsvSource({"slow 3; propose 1 a; run 500", "crash 3; wipe 3; slow 3; start 3", "crash 3"})
    void nobodyIsRemovedBeforeAllListedVotersHaveAllData(String incident) {
        play(FIVE + restart("1 3", "voters 1 2 3") + "; link all; timeout 1; run 1000; " + incident);
        play("intend voters 1 2 3 4 5" + restart("2", "voters 1 2 3") + "; link all; run 2000");
        assertEquals(Set.of(4, 5), status(1).unlistedMembers().keySet());

        play("intend voters 1 2 3; recover");
        assertEquals(List.of(1, 2, 3), script.cluster.oracle.agreed().voters());
    }

    @Test
    void membersThatTheFilesRemovedAreToldAndMayBeListedAgain() {
        play(FIVE + change("voters 1 2 3", "1 2", "3") + "; recover; run 1000; link all; run 1000");
        assertTrue(
                status(4).whyNoLeader().startsWith("this member was removed"),
                status(4).whyNoLeader());

        play("crash 5; wipe 5; edit 5 voters 1 2 3 4 5; start 5" + change("voters 1 2 3 4 5", "1 2", "3")
                + "; recover");
        assertEquals(List.of(1, 2, 3, 4, 5), script.cluster.oracle.agreed().voters());
    }

    /** Before {@code follow-files}, the members behave as those of earlier releases do. */
    @Test
    void voterThatWasRetiredEarlierLeavesAfterAllFilesHaveListedItAgain() {
        play("members voters 1 2 3 4; transport; led-by-first; crash 3; intend voters 1 2 3 4; follow-files");
        play(restart("1 2 4", "voters 1 2 4") + "; recover 1 2 4; run 2000");
        assertUnlisted(1, 3, "the files may be outdated");

        play(restart("1 2 4", "voters 1 2 3 4") + "; recover 1 2 4; run 100");
        play("intend voters 1 2 4" + restart("1 2 4", "voters 1 2 4") + "; recover 1 2 4; run 1000");
        assertTrue(script.cluster.oracle.isIntentReached());
    }

    /** Members 4 and 5 stand for those that reconfig has added. The outdated files would be enough to remove them. */
    @ParameterizedTest
    @CsvSource({"1 2 3", "1 2 3 4", "1 2 3 5"})
    void completeFilesOfSomeVotersDoNotLetOutdatedOnesRemoveMembers(String outdated) {
        String five = "voters 1 2 3 4 5";
        play("members " + five + "; transport; led-by-first; intend " + five + "; follow-files");
        play(restart("4 5", five) + restart(outdated, "voters 1 2 3") + "; recover; run 2000");

        assertFalse(script.cluster.oracle.agreed().followsFiles());
        assertUnlisted(1, 5, "the files may be outdated");
    }

    @ParameterizedTest
    @CsvSource({"1", "3", "1 2", "1 3"})
    void addressStaysWhileOneFileDiffers(String edited) {
        play(THREE + "; intend voters 1 2 3" + restart(edited, "voters 1 2 3 moved 3") + "; recover; run 2000");

        assertTrue(script.cluster.oracle.isIntentReached());
    }

    @Test
    void typoInTheOnlyOtherFileDoesNotMoveAMemberThatListsItselfWithAWildcard() {
        String two = "voters 1 2";
        play(Bounds.following(two) + restart("2", two + " wildcard 2") + "; recover; run 2000");
        ClusterMembership before = script.cluster.oracle.agreed();

        play("run 1" + restart("1", two + " moved 2") + "; recover; run 2000");

        assertEquals(before.members(), script.cluster.oracle.agreed().members());
    }

    @Test
    void leaderThatListsItselfWithAWildcardHandsOverToMove() {
        play(THREE + restart("1", "voters 1 2 3 wildcard 1") + "; link all; timeout 1; run 2000");
        assertEquals(1, script.cluster.leader().id);

        play("intend voters 1 2 3 moved 1" + restart("2", "voters 1 2 3 moved 1") + "; link all; run 200");
        assertEquals(1, script.cluster.leader().id);
        play(restart("3", "voters 1 2 3 moved 1") + "; recover");

        assertNotEquals(1, script.cluster.leader().id);
        assertTrue(script.cluster.oracle.isIntentReached());
    }

    @Test
    void unlistedLeaderDoesNotHandOverToVotersWithoutDiskSpace() {
        play(FIVE);
        for (int id = 3; id <= 5; id++) {
            play("link all; run 200" + restart(String.valueOf(id), "voters 3 4 5"));
            script.cluster.member(id).replica().diskSpaceLow(true);
        }
        long epoch = script.cluster.leader().ledEpoch;

        play("link all; run 2000");

        assertEquals(epoch, script.cluster.leader().ledEpoch);
    }

    private void assertUnlisted(int reporter, int member, String reason) {
        Map<Integer, String> unlisted = status(reporter).unlistedMembers();
        assertTrue(unlisted.getOrDefault(member, "").contains(reason), unlisted::toString);
    }

    private ReplicaStatus status(int id) {
        return script.cluster.member(id).replica().status();
    }

    private void play(String commands) {
        Bounds.commands(commands).forEach(script::command);
    }
}

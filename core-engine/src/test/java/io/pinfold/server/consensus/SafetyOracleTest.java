package io.pinfold.server.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.server.consensus.Violation.Property;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Sabotages ensembles, to see that the oracles notice. */
class SafetyOracleTest {
    private final Script script = new Script();

    @Test
    void writeThatIsErasedFromEveryDiskIsMissed() {
        play("members voters 1 2 3", "led-by-first", "propose 1 a", "settle", "crash 1 2 3");
        eraseLastCommitted(script.cluster);

        assertViolates(Property.LEADER_COMPLETENESS, "recover");
    }

    @Test
    @Tag("slow")
    void erasedWriteIsMissedAfterAnyHistory() {
        Supplier<SmallCluster> clusters = SmallCluster.silent(ReplicaVersion.current());
        int sabotaged = 0;
        for (int seed = 0; seed < 50; seed++) {
            Trial trial = new Trial(clusters.get());
            RandomSteps steps = new RandomSteps(trial, new SplittableRandom(seed), () -> {});
            steps.begin(false);
            steps.proceed();
            trial.attempt("recover"); // ends with a committed write
            trial.attempt("crash " + RandomSteps.join(trial.cluster.running()));
            if (eraseLastCommitted(trial.cluster)) {
                sabotaged++;
                Violation violation = assertThrows(Violation.class, () -> trial.attempt("recover"), "seed " + seed);
                assertEquals(Property.LEADER_COMPLETENESS, violation.property);
            }
        }
        assertTrue(sabotaged > 40, "sabotaged histories: " + sabotaged);
    }

    @Test
    void forgottenVoteLeadsToTwoLeadersOfAnEpoch() {
        play("members voters 1 2 3", "start 1 2 3", "link all", "settle", "unlink 1-3 2-3", "keep 2", "time 300 1");
        play("settle", "crash 2", "put-back 2", "start 2", "link 2-3", "time 300 3");

        assertViolates(Property.ELECTION_SAFETY, "settle");
    }

    @Test
    void majorityThatCannotElectALeaderIsReported() {
        play("members voters 1 2 3", "led-by-first", "crash 1 2 3", "wipe 1 2");

        assertViolates(Property.LIVENESS, "recover");
    }

    private void play(String... commands) {
        List.of(commands).forEach(script::command);
    }

    private void assertViolates(Property property, String command) {
        assertEquals(property, assertThrows(Violation.class, () -> script.command(command)).property);
    }

    /** {@return whether no copy of the entry is left} */
    private static boolean eraseLastCommitted(SmallCluster cluster) {
        long zxid = cluster.lastCommitted();
        List<SmallDisk> disks = cluster.installed().stream().map(cluster::disk).toList();
        disks.forEach(disk -> disk.cutAfter(zxid - 1));
        return disks.stream().allMatch(disk -> disk.snapshotZxid < zxid);
    }
}

package io.pinfold.simulator.liveness;

import static io.pinfold.simulator.liveness.Stage.SECOND;
import static io.pinfold.simulator.liveness.Stage.SETUP;
import static io.pinfold.testing.sim.SimCluster.MILLI;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.pinfold.client.AsyncClient;
import io.pinfold.testing.sim.Hardware;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Two of five members have slow disks, and one of those leads. A handover helps only while the three others can commit. */
@Tag("long") // runs one case at a time, because the simulated disks of two can fill the heap
class SlowLeaderTest {
    enum Absence {
        KILLED,
        POWERED_OFF,
        NEW_DISK
    }

    private final Stage stage = new Stage(
            1,
            new Conditions(
                    Incident.NONE,
                    Complication.NONE,
                    Collections.nCopies(5, 100),
                    List.of(),
                    false,
                    Hardware.DEFAULT_MIN_SESSION_MILLIS),
            null);

    private int leader;
    private List<Integer> followers = List.of();

    @BeforeEach
    void awaitEnsemble() {
        List<Integer> members = stage.cluster.members();
        stage.await("CatchUp", "become ready", SETUP, () -> members.stream().allMatch(stage.cluster.view()::isReady));
        leader = stage.leader();
        followers = members.stream().filter(id -> id != leader).toList();
    }

    @ParameterizedTest
    @EnumSource(Absence.class)
    void slowLeaderHandsOverOnlyWhenTheFasterMajorityIsComplete(Absence absence) {
        int absent = followers.get(0);
        switch (absence) {
            case KILLED -> stage.faults.kill(absent);
            case POWERED_OFF -> stage.faults.powerOff(absent);
            case NEW_DISK -> copySlowly(absent, () -> stage.faults.wipeDisk(absent));
        }

        writeOnSlowDisks();
        assertEquals(leader, stage.lastElected);

        if (absence != Absence.NEW_DISK) {
            stage.faults.start(absent);
        }
        stage.await("LeaderElected", "complete a handover", SETUP, () -> stage.lastElected != leader);
    }

    @Test
    void slowLeaderDoesNotWaitForAVoterThatLags() {
        copySlowly(followers.get(0), () -> {});

        writeOnSlowDisks();

        assertNotEquals(leader, stage.lastElected);
    }

    private void writeOnSlowDisks() {
        stage.hardware.setFsync(leader, 1_200 * MILLI);
        stage.hardware.setFsync(followers.get(1), 700 * MILLI);
        var _ = stage.clients.startWriting(followers.subList(2, 4));
        stage.pass(30 * SECOND);
    }

    /** Restarts a member so that it needs 40 seconds to copy what it has missed. */
    private void copySlowly(int member, Runnable whileDown) {
        stage.faults.kill(member);
        AsyncClient loader =
                stage.clients.connect(List.of(leader), Clients.DEFAULT_SESSION).async();
        CompletableFuture<?> stored = Clients.store(loader, "/stored", 400, 50_000);
        stage.await("CommitRate", "store the data", SETUP, stored::isDone);
        whileDown.run();
        stage.cluster.members().stream()
                .filter(id -> id != member)
                .forEach(id -> stage.hardware.setBandwidth(id, member, 4));
        stage.faults.start(member);
    }
}

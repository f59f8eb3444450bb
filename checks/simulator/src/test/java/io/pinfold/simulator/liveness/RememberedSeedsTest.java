package io.pinfold.simulator.liveness;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Repeats runs that found defects. Each names its incidents, because a new kind of incident changes those of all seeds. A seed stops
 * reaching its situation when the timing changes, so prefer a test that asserts the behaviour.
 */
@Tag("long")
@Tag("safety")
class RememberedSeedsTest {
    @ParameterizedTest(name = "{3}")
    @CsvSource({
        "41, LEADER_DISK_HANGS, RETURNING_FOLLOWER, a leader blamed a follower that waited for its hung disk",
        "15, NONE, HUNG_FOLLOWERS, a follower whose disk hung kept its clients",
        "57, OCCASIONAL_PAUSES, NONE, pauses caused elections for ever",
        "58, LEADER_DISKS_STALL, NONE, stalls caused handovers for ever",
        "2989, LEADER_CUT_OFF, HUNG_FOLLOWERS, a candidate that heard no answers caused one split vote after another",
        "922310883, LEADER_PAUSED, NONE, members with fast disks superseded each election before the other votes were saved",
        "59, OUTAGE, NONE, a client waited behind its former session"
    })
    void runThatFoundADefectPasses(long seed, Incident incident, Complication complication, String defect) {
        Conditions conditions = Conditions.of(seed, incident, complication);

        assertDoesNotThrow(() -> new LivenessRun(seed, conditions, null).run(), defect);
    }
}

package io.pinfold.server.learner;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class MissedChangesTest {
    private static final long LAST = 0x1_0000_1000L;

    @Test
    void changesOfTheNextLeaderAreCounted() {
        assertTrue(MissedChanges.areFew(0x2_0000_0005L, LAST, true));
        assertFalse(MissedChanges.areFew(0x2_0000_0005L, LAST, false));
        assertFalse(MissedChanges.areFew(0x2_0000_1000L, LAST, true));
    }

    /** Nobody knows how many changes the leader between them made. */
    @Test
    void changesOfAMissedLeaderAreTakenForMany() {
        assertFalse(MissedChanges.areFew(0x3_0000_0005L, LAST, true));
    }
}

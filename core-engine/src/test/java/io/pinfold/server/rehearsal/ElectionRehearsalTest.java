package io.pinfold.server.rehearsal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class ElectionRehearsalTest {
    @Test
    void eachLeaderAnswersAllWrites() {
        assertEquals(4 * 50, new ElectionRehearsal().run(4));
    }
}

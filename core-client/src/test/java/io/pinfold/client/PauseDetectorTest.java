package io.pinfold.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class PauseDetectorTest {
    private final PauseDetector pauses = new PauseDetector();

    @Test
    void otherThreadsSeeAPauseBeforeTheLoopRunsAgain() {
        pauses.expect(110, 100);

        assertEquals(0, pauses.pauseNanos(105));
        assertEquals(40, pauses.pauseNanos(150));
    }

    @Test
    void timerThatIsSetForThePastDoesNotLengthenAPause() {
        pauses.expect(10, 100);

        assertEquals(5, pauses.pauseNanos(105));
    }

    @Test
    void onlyAHeartbeatFromAfterAPauseShowsThatItDidNoHarm() {
        pauses.expect(110, 100);
        pauses.running(150);
        pauses.expect(160, 151);

        pauses.confirmed(100);
        assertEquals(40, pauses.pauseNanos(152));
        pauses.confirmed(150);
        assertEquals(0, pauses.pauseNanos(152));
    }

    @Test
    void pauseOfAnEndedSessionDoesNotGrow() {
        pauses.expect(110, 100);
        pauses.stop(150);
        pauses.running(200);

        assertEquals(40, pauses.pauseNanos(1_000));
    }
}

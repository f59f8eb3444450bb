package io.pinfold.server.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** When a leader takes its own disk for slow: a commit each millisecond, of which its disk is behind. */
class SlowDiskDetectorTest {
    private static final long PATIENCE = 1_000;

    private final SlowDiskDetector disk = new SlowDiskDetector(PATIENCE);
    private long now = 1;

    /** {@return after how many milliseconds it is too slow, 0 if never} */
    private long tooSlow(long behind, long millis) {
        for (long start = now; now - start < millis; now++) {
            if (disk.isTooSlow(now, now - behind, now, 0, 0)) {
                return now - start;
            }
        }
        return 0;
    }

    @Test
    void diskThatIsAlwaysSlightlyBehindIsNotSlow() {
        assertEquals(0, tooSlow(90, 20_000));
    }

    @Test
    void diskThatIsAlwaysFarBehindIsTooSlow() {
        assertEquals(1_001, tooSlow(150, 20_000), 100);
    }

    @Test
    void diskThatMakesNoProgressIsTooSlow() {
        long slow = 0;
        while (slow == 0) {
            slow = disk.isTooSlow(++now, 0, 5, 0, 0) ? now : 0;
        }
        assertEquals(1_001, slow, 10);
    }

    @Test
    void diskThatRecoversInTimeIsNotSlow() {
        for (int round = 0; round < 10; round++) {
            assertEquals(0, tooSlow(150, 900));
            assertEquals(0, tooSlow(0, 10));
        }
    }

    @Test
    void slowDiskIsReportedAgainOnlyAfterTheSameTime() {
        assertEquals(1_001, tooSlow(500, 20_000), 100);
        assertEquals(1_001, tooSlow(500, 20_000), 100);
    }

    @Test
    void slowDiskIsNotReportedWithoutALimit() {
        SlowDiskDetector borne = new SlowDiskDetector(0);
        for (long at = 1; at < 10_000; at++) {
            assertEquals(false, borne.isTooSlow(at, 0, at, 0, 0));
        }
    }

    @Test
    void toleratedStallEndsAtItsDuration() {
        while (!disk.isTooSlow(++now, 0, 5, 3_000, 100)) {
            assertTrue(now < 10_000);
        }
        assertEquals(3_000, now, 10);
    }

    @Test
    void toleratedStallEndsWhenTooManyBytesWaitForTheDisk() {
        while (!disk.isTooSlow(++now, 0, 5, 3_000, 2_000)) {
            disk.onAppended(1);
        }
        assertEquals(2_000, now, 10);
    }
}

package io.pinfold.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** When a view of an open page is read again, in simulated time. */
class ReadScheduleTest {
    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    private final ReadSchedule schedule = new ReadSchedule(Duration.ofMillis(250), 0);
    private long now;

    /** Reads as early as possible. {@return the seconds that it had to wait} */
    private int read(int seconds, boolean mayBeExpensive) {
        schedule.markDue(now);
        int waited = 0;
        for (; !schedule.tryBegin(now, 0); now += SECOND) {
            assertTrue(++waited < 1_000);
        }
        now += seconds * SECOND;
        schedule.end(now, mayBeExpensive);
        return waited;
    }

    private void readSlowly(boolean mayBeExpensive) {
        for (int i = 0; i < 3; i++) {
            assertEquals(0, read(1, mayBeExpensive));
        }
    }

    @Test
    void readsThatWaitedForALeaderCauseNoPause() {
        read(5, true);
        assertEquals(0, read(4, true));
        assertEquals(0, read(0, true));
    }

    @Test
    void viewThatIsAlwaysSlowPauses() {
        readSlowly(true);

        assertEquals(20, read(1, true));
    }

    @Test
    void viewThatOnlyWaitsForOtherMembersDoesNotPause() {
        readSlowly(false);

        assertEquals(0, read(1, false));
    }

    @Test
    void returnOfTheLeaderEndsThePause() {
        readSlowly(true);
        schedule.reset(now);

        assertEquals(0, read(2, true));
        assertEquals(0, read(0, true));
    }

    @Test
    void viewIsLateFromTheChangeUntilItsReadHasEnded() {
        readSlowly(true);
        assertEquals(0, schedule.lag(now + 10 * SECOND), "nothing has changed");

        schedule.markDue(now);
        assertEquals(0, schedule.lag(now + SECOND));
        assertFalse(schedule.tryBegin(now + 10 * SECOND, 0));
        assertEquals(10 * SECOND, schedule.lag(now + 10 * SECOND));
        assertTrue(schedule.tryBegin(now + 20 * SECOND, 0));
        assertEquals(21 * SECOND, schedule.lag(now + 21 * SECOND));
        schedule.end(now + 21 * SECOND, true);
        assertEquals(0, schedule.lag(now + 21 * SECOND));
    }
}

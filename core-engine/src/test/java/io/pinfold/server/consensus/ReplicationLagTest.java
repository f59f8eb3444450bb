package io.pinfold.server.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** One commit in each unit of time, of which the member has applied some. */
class ReplicationLagTest {
    private static final long LIMIT = 1_000;

    private final ReplicationLag lag = new ReplicationLag();
    private long now;

    private boolean fallsBehind(long appliedZxid) {
        lag.onCommitted(++now);
        return lag.advance(now, appliedZxid, LIMIT);
    }

    @Test
    void steadyLagBelowTheLimitIsNeverTooMuch() {
        while (now < 10 * LIMIT) {
            assertFalse(fallsBehind(now - LIMIT * 98 / 100));
        }
    }

    @Test
    void memberThatAppliesHalfAsFastFallsBehindWhenItsOldestMissingCommitReachesTheLimit() {
        while (!fallsBehind(now / 2)) {
            assertTrue(now < 10 * LIMIT);
        }

        assertEquals(2.0 * LIMIT, (double) now, LIMIT * 0.03);
    }

    @Test
    void memberStaysBehindUntilItHasEverything() {
        while (now <= 2 * LIMIT) {
            fallsBehind(0);
        }

        assertFalse(fallsBehind(now), "it is reported only once");
        assertTrue(lag.isBehind());
        fallsBehind(now + 1);
        assertFalse(lag.isBehind());
    }
}

package io.pinfold.client.session;

import static io.pinfold.client.session.SessionHarness.T;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

/** When a session that the client gives up may be closed. */
class AbandonedSessionTest {
    private final SessionHarness harness = SessionHarness.attached(1);

    private AbandonedSession onlyAbandoned() {
        assertEquals(1, harness.abandoned.size());
        return harness.abandoned.get(0);
    }

    @Test
    void sessionIsClosedHalfATimeoutAfterItsLeasesCanHaveLasted() {
        long lastContact = harness.now;
        harness.breakConnection();

        harness.pass(2 * T);

        assertEquals(SessionHarness.SESSION, onlyAbandoned().id());
        assertArrayEquals(SessionHarness.PASSWORD, onlyAbandoned().password());
        assertEquals(lastContact + T + T / 2, onlyAbandoned().closableNanos());
    }

    @Test
    void pausedProcessGetsHalfATimeoutFromWhenItResumes() {
        harness.freeze(5 * T);

        harness.tick();

        assertEquals(harness.now + T / 2, onlyAbandoned().closableNanos());
    }

    @Test
    void earlierOutageThatTheSessionSurvivedDoesNotCount() {
        harness.freeze(T + T / 6);
        harness.tick();
        harness.tick();
        harness.attach();
        harness.freeze(5 * T);

        harness.tick();

        assertEquals(harness.now + T / 2, onlyAbandoned().closableNanos());
    }

    @Test
    void sessionThatAServerCallsExpiredIsNotClosed() {
        harness.pass(T / 10);
        harness.breakConnection();

        harness.refuse();

        assertEquals(1, harness.session.sessionNumber());
        assertEquals(List.of(), harness.abandoned);
    }
}

package io.pinfold.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.internal.ClosedClient;
import io.pinfold.internal.core.SessionInternals;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** A client whose loop has dropped tasks and timers, or has died. */
class RecoveryTest {
    private static final long SECOND = 1000 * VirtualClient.MILLI;

    private final VirtualClient client = VirtualClient.connected();
    private final VirtualEnvironment loop = client.environment;

    @Test
    void droppedTimerIsRestoredBeforeTheSessionSuffers() {
        Session session = client.core.currentSession();
        loop.dropWork();

        superviseFor(20);

        assertEquals(SessionState.CONNECTED, session.state());
        assertEquals(1, loop.timers());
    }

    @Test
    void droppedWakeUpIsRepeated() {
        CompletableFuture<?> call = client.calls.exists("/", null);
        loop.dropWork();

        superviseFor(2);

        assertNotNull(call.getNow(null));
    }

    @Test
    void leasesAreWokenOnlyWhenTheirTimeIsOver() {
        AtomicInteger wakeUps = new AtomicInteger();
        ((SessionInternals) client.core.currentSession()).addClockStepListener(wakeUps::incrementAndGet);
        superviseFor(2);
        assertEquals(0, wakeUps.get());

        loop.dropWork();
        loop.pass(5 * SECOND);
        loop.client.recover();

        assertEquals(1, wakeUps.get());
    }

    @Test
    void clientBetweenTwoSessionsReportsWhyItsLoopHasDied() {
        loop.server.down = true;
        client.cut();
        var _ = client.calls.exists("/", null);
        loop.pass(20 * SECOND);
        assertEquals(SessionState.EXPIRED, client.core.currentSession().state());
        Error cause = new OutOfMemoryError("planted");

        loop.client.loopDied(cause);

        assertEquals(
                cause,
                ClosedClient.failure(client.core.currentSession(), "/lock").getCause());
        assertTrue(loop.closed);
    }

    private void superviseFor(int seconds) {
        for (int i = 0; i < 2 * seconds; i++) {
            loop.pass(SECOND / 2); // the session is so short that a whole second would cost the connection
            loop.client.recover();
        }
        loop.run();
    }
}

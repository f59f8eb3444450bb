package io.pinfold.server.learner;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import org.junit.jupiter.api.Test;

class OldServerProbeTest {
    private static final OldEnsemble.Server SERVER = new OldEnsemble.Server(1, "zk1", 2888, true, 2181);

    private static boolean isStopped(IOException answer) {
        return OldServerProbe.isStopped(
                (host, port, timeoutMillis) -> {
                    throw answer;
                },
                SERVER,
                1);
    }

    /** The operating system translates the message. */
    @Test
    void serverHasStoppedIfItsMachineRefusesInAnyLanguage() {
        assertTrue(isStopped(new ConnectException("Connection refused")));
        assertTrue(isStopped(new ConnectException("Verbindungsaufbau abgelehnt")));
        assertFalse(isStopped(new SocketTimeoutException("Connect timed out")));
        assertFalse(isStopped(new NoRouteToHostException("No route to host")));
    }
}

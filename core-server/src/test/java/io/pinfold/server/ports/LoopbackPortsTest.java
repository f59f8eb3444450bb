package io.pinfold.server.ports;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LoopbackPortsTest {
    /** Two instances share nothing but the operating system, like two processes. */
    @Test
    void noPortIsHandedOutTwiceWhileItsServerHasNotStarted() throws IOException {
        LoopbackPorts one = new LoopbackPorts(79);
        LoopbackPorts other = new LoopbackPorts(79);
        Set<Integer> ports = new HashSet<>();

        for (int i = 0; i < 300; i++) {
            assertTrue(ports.add(one.next()));
            assertTrue(ports.add(other.next()));
        }
    }
}

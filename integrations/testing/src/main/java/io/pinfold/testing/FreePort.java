package io.pinfold.testing;

import io.pinfold.server.ports.LoopbackPorts;
import java.io.IOException;

/** Finds ports for servers that must restart on the same port, for callers that cannot throw a checked exception. Thread-safe. */
final class FreePort {
    private FreePort() {}

    static int pick() {
        try {
            return LoopbackPorts.pick();
        } catch (IOException e) {
            throw new IllegalStateException(e.getMessage(), e);
        }
    }
}

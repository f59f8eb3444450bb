package io.pinfold.testing;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Finds ports for servers that must restart on the same port. They are below the range of ephemeral ports, so no
 * outgoing connection can take one while its server is down. Thread-safe.
 */
final class FreePort {
    private static final int FIRST = 12_000;
    private static final int BEYOND = 32_000;

    /** Taken in turn, because a port looks free until its server has started. Each process has an order of its own. */
    private static final int[] PORTS = ThreadLocalRandom.current()
            .ints(FIRST, BEYOND)
            .distinct()
            .limit((BEYOND - FIRST) / 2)
            .toArray();

    private static final AtomicInteger NEXT = new AtomicInteger();

    private FreePort() {}

    static int pick() {
        for (int attempt = 0; attempt < 200; attempt++) {
            int port = PORTS[Math.floorMod(NEXT.getAndIncrement(), PORTS.length)];
            try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                return probe.getLocalPort();
            } catch (IOException e) {
                // in use: try another
            }
        }
        throw new IllegalStateException("No free port between " + FIRST + " and " + BEYOND);
    }
}

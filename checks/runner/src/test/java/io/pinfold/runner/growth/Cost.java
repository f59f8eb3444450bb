package io.pinfold.runner.growth;

import java.util.Locale;

/**
 * What one operation costs all clients and the server together.
 *
 * @param requests the requests, without heartbeats
 * @param bytes the bytes on the clients' connections, in both directions
 * @param allocated the bytes that all threads of the JVM allocate on the heap
 */
record Cost(double requests, double bytes, double allocated) {
    /** Covers a heartbeat, and the server's timers, during an operation that is otherwise free. */
    private static final Cost NOISE = new Cost(0, 20, 1000);

    Cost min(Cost other) {
        return new Cost(
                Math.min(requests, other.requests), Math.min(bytes, other.bytes), Math.min(allocated, other.allocated));
    }

    boolean isAtMostTwice(Cost other) {
        return requests <= 2 * other.requests + NOISE.requests
                && bytes <= 2 * other.bytes + NOISE.bytes
                && allocated <= 2 * other.allocated + NOISE.allocated;
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT, "%.1f requests, %.0f bytes sent, %.0f bytes allocated", requests, bytes, allocated);
    }
}

package io.pinfold.internal.shutdown;

/** How far a client has closed. The phase only moves forward, and can skip steps. */
public enum Phase {
    /** Nobody has begun to close the client. */
    OPEN,
    /** The JVM is shutting down, and work or leases from before that remain. */
    GRACE,
    /** The JVM's grace period continues for the work and the leases that began in it. */
    DRAINING,
    /** The client waits for the work that ends by itself. {@code close()} begins here. */
    FINISHING,
    /** Leaders and owners of partitions are told to stop, while the client still works. */
    ENDING_TERMS,
    /** Calls fail and leases count as lost, but the session lasts until the remaining code has returned. */
    STOPPING,
    /** The session has ended. */
    CLOSED;

    /** {@return whether this is a part of the JVM's grace period} */
    public boolean isGracePeriod() {
        return this == GRACE || this == DRAINING;
    }

    /** {@return whether the client's calls fail} */
    public boolean isStopped() {
        return !isBefore(STOPPING);
    }

    boolean isBefore(Phase other) {
        return compareTo(other) < 0;
    }
}

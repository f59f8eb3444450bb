package io.pinfold.simulator.liveness;

/** A second incident, which is under way when the {@link Incident} happens. */
enum Complication {
    /** There is none. */
    NONE,

    /** The disks of the followers outside the core hang, and they have missed more than their replication window. */
    HUNG_FOLLOWERS,

    /** A follower of the core has missed more than the leader keeps in memory, and returns at the moment of the incident. */
    RETURNING_FOLLOWER
}

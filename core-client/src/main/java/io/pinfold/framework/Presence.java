package io.pinfold.framework;

/** Whether an {@link OwnedNode} exists, as far as this process can know. */
public enum Presence {
    /** Does not exist, or is not known to exist; it is being created. */
    ABSENT,
    /**
     * Exists, unless its session has expired without this process knowing. A process that is cut off can see this state
     * for a third of the session timeout after another process has taken the path, so it is not a lock.
     */
    PRESENT,
    /** Another client's znode exists at the path; ours is created after its deletion. */
    OCCUPIED,
    /** The object is closed, the server refused the znode, or the client is closed. Final. */
    CLOSED
}

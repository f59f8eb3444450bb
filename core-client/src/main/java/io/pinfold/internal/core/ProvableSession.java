package io.pinfold.internal.core;

/**
 * A session that may have to be proven alive before a lease begins. On Apache ZooKeeper only writes prove that, and a client
 * without a lease sends none for this purpose. Thread-safe.
 */
public interface ProvableSession {
    /**
     * {@return whether the last proof is recent enough for a lease to begin} If no write has confirmed the last heartbeat,
     * this method sends one. Its reply precedes the replies to all later calls.
     */
    boolean prepareLease();
}

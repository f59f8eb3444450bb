package io.pinfold.internal.core;

/** A session that knows whether a server is opening it. Its public state is {@code SUSPENDED} meanwhile. Thread-safe. */
public interface OpeningSession {
    /** {@return whether the client is opening its first session, and does not know that the servers are unreachable} */
    boolean isOpening();
}

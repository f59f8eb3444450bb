package io.pinfold.internal.core;

/** A session that knows whether a server is opening it. Its public state is {@code SUSPENDED} meanwhile. Thread-safe. */
public interface OpeningSession {
    /** {@return whether a server has accepted the connection for the client's first session, and has yet to answer} */
    boolean isOpening();
}

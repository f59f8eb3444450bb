package io.pinfold.internal.core;

/** A session that knows whether this process was paused since a server last confirmed it. */
public interface PausedSession {
    /**
     * {@return the reason, followed by the duration of the pause if one was long enough to contribute}
     *
     * @param reason why the session or one of its leases has ended, as the end of a sentence
     */
    String withPause(String reason);
}

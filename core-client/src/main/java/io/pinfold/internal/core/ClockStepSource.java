package io.pinfold.internal.core;

/**
 * A session that looks for steps of the wall clock while it has listeners. Such a step may mean that the machine was
 * suspended, which no timer notices, because the monotonic clock may have stopped as well. Thread-safe.
 */
public interface ClockStepSource {
    /**
     * Adds a listener, which is called when a step puts the session in doubt, and again when a server has answered.
     *
     * @param listener runs in any thread. Must not block or throw
     */
    void addClockStepListener(Runnable listener);

    /**
     * Removes a listener.
     *
     * @param listener the listener that was added
     */
    void removeClockStepListener(Runnable listener);
}

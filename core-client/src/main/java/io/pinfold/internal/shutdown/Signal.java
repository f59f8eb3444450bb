package io.pinfold.internal.shutdown;

import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;

/** An event that happens once. Unlike the stages of a future, its listeners can be removed. Thread-safe. */
public final class Signal {
    private final AtomicLong listenersSoFar = new AtomicLong();
    /** Ordered, so that simulations are repeatable. */
    private final Map<Long, Runnable> listeners = new ConcurrentSkipListMap<>();

    private volatile boolean raised;

    Signal() {}

    /**
     * Runs a listener once: in the thread that raises the signal, or immediately if that has happened.
     *
     * @param listener must not block or throw
     * @return the action that removes the listener
     */
    public Runnable listen(Runnable listener) {
        long number = listenersSoFar.getAndIncrement();
        listeners.put(number, listener);
        if (raised) {
            call(number);
        }
        return () -> listeners.remove(number);
    }

    boolean isRaised() {
        return raised;
    }

    void raise() {
        raised = true;
        listeners.keySet().forEach(this::call);
    }

    private void call(long number) {
        Runnable listener = listeners.remove(number);
        if (listener != null) {
            listener.run();
        }
    }
}

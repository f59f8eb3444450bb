package io.pinfold.internal;

import io.pinfold.client.Subscription;
import io.pinfold.client.UserCode;
import io.pinfold.internal.core.SerialQueue;
import java.util.concurrent.Executor;

/**
 * The subscription of one listener, and the executor of its calls. The calls run in order and one at a time, and their
 * exceptions are logged. Closing the handle also drops the calls that have not started. Thread-safe.
 */
public final class ListenerHandle implements Subscription, Executor {
    private static final int CALLS_PER_TURN = 64;

    private final SerialQueue calls;
    private final Runnable unsubscribe;
    private volatile boolean closed;

    /**
     * Creates an open handle.
     *
     * @param callbacks provides the threads
     * @param unsubscribe removes the listener from the source of its events
     */
    public ListenerHandle(Executor callbacks, Runnable unsubscribe) {
        this.calls = new SerialQueue(callbacks, CALLS_PER_TURN, this::runIfOpen);
        this.unsubscribe = unsubscribe;
    }

    @Override
    public void execute(Runnable call) {
        calls.execute(call);
    }

    private void runIfOpen(Runnable call) {
        if (!closed) {
            UserCode.run(call);
        }
    }

    @Override
    public void close() {
        closed = true;
        unsubscribe.run();
    }
}

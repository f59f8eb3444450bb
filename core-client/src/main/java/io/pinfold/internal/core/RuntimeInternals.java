package io.pinfold.internal.core;

import java.time.Duration;
import java.util.concurrent.Executor;

/** What recipes need of every {@code ClientRuntime} besides its public methods. Thread-safe. */
public interface RuntimeInternals {
    /**
     * Runs a task on the event loop after a delay. A blocking call that only a timer can end needs this, because its caller may be the
     * only thread of the callback executor.
     *
     * @param delay the delay
     * @param task must be short, must never block, and must not run the application's code
     * @return the action that cancels the timer
     */
    Runnable scheduleOnLoop(Duration delay, Runnable task);

    /** {@return the executor that ends leases and interrupts their holders, and never runs the application's code} */
    Executor leaseExecutor();

    /** {@return the executor for the application's code that learns of the end of a lease} */
    Executor noticeExecutor();

    /**
     * {@return the client's one throttle of a log event} An outage concerns all its leases, waiters and calls at once.
     *
     * @param event the name of the event
     */
    LogThrottle throttle(String event);
}

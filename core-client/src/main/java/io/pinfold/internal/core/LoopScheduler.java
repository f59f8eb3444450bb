package io.pinfold.internal.core;

import java.time.Duration;

/**
 * A runtime whose timers can also run on the client's event loop. A blocking call that only a timer can end needs them,
 * because its caller may be the only thread of the callback executor.
 */
public interface LoopScheduler {
    /**
     * Runs a task on the event loop after a delay.
     *
     * @param delay the delay
     * @param task must be short, must never block, and must not run the application's code
     * @return the action that cancels the timer
     */
    Runnable scheduleOnLoop(Duration delay, Runnable task);
}

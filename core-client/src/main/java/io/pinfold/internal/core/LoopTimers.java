package io.pinfold.internal.core;

import io.pinfold.client.ClientRuntime;
import io.pinfold.client.ClientRuntime.Cancellable;
import java.time.Duration;

/**
 * A runtime whose timers can also run on the client's event loop. A blocking call that only a timer can end needs them,
 * because its caller may be the only thread of the callback executor.
 */
public interface LoopTimers {
    /**
     * {@return a timer that runs a task on the event loop}
     *
     * @param delay the delay
     * @param task must be short, must never block, and must not run the application's code
     */
    Cancellable scheduleOnLoop(Duration delay, Runnable task);

    /**
     * {@return the timers of a runtime's event loop, or its ordinary ones if it has no loop}
     *
     * @param runtime the runtime
     */
    static LoopTimers of(ClientRuntime runtime) {
        return runtime instanceof LoopTimers timers ? timers : runtime::schedule;
    }
}

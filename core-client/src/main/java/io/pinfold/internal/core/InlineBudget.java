package io.pinfold.internal.core;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs the steps of recipes in the calling thread, but only a limited number in each turn of a client's event loop. The
 * others run in later turns, in order. One event can concern 100,000 waiters, and the loop must send the heartbeats of
 * all clients in the meantime. Thread-safe.
 */
public final class InlineBudget implements Executor {
    private static final int STEPS_PER_TURN = 256;

    private final Executor loop;
    private final AtomicInteger used = new AtomicInteger();
    private final AtomicInteger deferred = new AtomicInteger();

    /**
     * Creates a full budget.
     *
     * @param loop runs the deferred steps in order
     */
    public InlineBudget(Executor loop) {
        this.loop = loop;
    }

    @Override
    public void execute(Runnable step) {
        if (deferred.get() == 0 && used.incrementAndGet() <= STEPS_PER_TURN) {
            step.run();
        } else {
            deferred.incrementAndGet();
            loop.execute(() -> {
                deferred.decrementAndGet();
                step.run();
            });
        }
    }

    /** {@return whether steps wait for a later turn} */
    public boolean hasDeferred() {
        return deferred.get() > 0;
    }

    /** Renews the budget at the end of a turn. */
    public void renew() {
        used.set(0);
    }
}

package io.pinfold.internal;

import io.pinfold.client.ClientRuntime;
import io.pinfold.client.UserCode;
import io.pinfold.internal.core.SerialQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs the listeners of a recipe that holds leases, one at a time and in order. They use the callback executor, except while the
 * {@linkplain LossPath notice} of a loss is among them. Thread-safe.
 */
public final class HolderListeners implements Executor {
    private final ClientRuntime runtime;
    private final SerialQueue listeners = new SerialQueue(this::submit, LossPath.TASKS_PER_TURN, UserCode::run);
    private final AtomicInteger waitingNotices = new AtomicInteger();
    /** The turn of {@code listeners} that was submitted last. Only the first thread that reaches it runs its tasks. */
    private volatile Runnable lastTurn = () -> {};

    /**
     * Creates an idle executor.
     *
     * @param runtime belongs to the recipe's client
     */
    public HolderListeners(ClientRuntime runtime) {
        this.runtime = runtime;
    }

    @Override
    public void execute(Runnable listener) {
        listeners.execute(listener);
    }

    /**
     * Runs the notice of a loss after the earlier listeners, which then no longer wait for a callback thread either. Does not block.
     *
     * @param notice the application's code
     */
    public void notice(Runnable notice) {
        waitingNotices.incrementAndGet();
        listeners.execute(() -> {
            waitingNotices.decrementAndGet();
            notice.run();
        });
        if (listeners.isWaitingForThread()) {
            Internals.of(runtime).noticeExecutor().execute(lastTurn);
        }
    }

    private void submit(Runnable turn) {
        lastTurn = turn;
        (waitingNotices.get() > 0 ? Internals.of(runtime).noticeExecutor() : runtime.callbackExecutor()).execute(turn);
    }
}

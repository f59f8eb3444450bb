package io.pinfold.internal.shutdown;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets an application framework take part in the work under the leases of one client. Every method has no effect unless
 * it is overridden. Implementations are thread-safe.
 */
public interface WorkHooks {
    /** The hooks of a client without a framework. */
    WorkHooks NONE = new WorkHooks() {};

    /**
     * An item that a handler gets.
     *
     * @param id the ID of the item
     * @param traceParent the trace in which the item was put; null if it has none
     */
    record QueueItem(String id, @Nullable String traceParent) {}

    /**
     * {@return code that runs in any thread with the context that the calling thread has now, such as its trace}
     *
     * @param code the application's code
     * @param <T> the type of its result
     */
    default <T> Callable<T> inCallersContext(Callable<T> code) {
        return code;
    }

    /** {@return the trace of the calling thread, as the W3C's header {@code traceparent}; null if it has none} */
    default @Nullable String traceParent() {
        return null;
    }

    /**
     * Runs the handler of a queue item, or of a batch, in the calling thread.
     *
     * @param consumption the consumption that took the items
     * @param queue the path of the queue
     * @param items at least one item
     * @param handler the application's code
     */
    default void handleItems(Object consumption, String queue, List<QueueItem> items, Runnable handler) {
        handler.run();
    }

    /**
     * The calling thread is about to ask for a lock, and to block until it has the answer. An exception refuses the call.
     *
     * @param lock the path of the lock
     * @param isHeld returns whether the thread already holds the lock
     */
    default void beforeLock(String lock, BooleanSupplier isHeld) {}

    /**
     * The calling thread begins to work under a lock. Must not block or throw.
     *
     * @param leases returns the znodes of its leases
     * @param check throws a {@code LeaseLostException} if one of them is lost
     * @return the action that the thread runs when its work has ended
     */
    default Runnable underLock(Supplier<List<String>> leases, Runnable check) {
        return () -> {};
    }

    /**
     * The calling thread has released a lease. Must not block or throw.
     *
     * @param path the znode of the lease
     */
    default void released(String path) {}
}

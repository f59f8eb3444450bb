package io.pinfold.client;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * The clock and the threads of a client, for recipes. A recipe that uses only these also runs in simulated time.
 * Thread-safe.
 */
public interface ClientRuntime {
    /** {@return a monotonic clock in nanoseconds, like {@link System#nanoTime()}} */
    long nanoTime();

    /** {@return the wall clock in milliseconds since 1970, which may be set forward or back at any time} */
    default long wallMillis() {
        return System.currentTimeMillis();
    }

    /**
     * Runs a task later, on the callback executor.
     *
     * @param delay how much later, by the clock of {@link #nanoTime()}; more than a century counts as a century
     * @param task what to run; must not block
     * @return a handle whose {@code cancel} keeps the task from running if it did not start yet
     */
    Cancellable schedule(Duration delay, Runnable task);

    /** {@return how long a call waits for the server's answer, see {@link ClientBuilder#operationTimeout}} */
    default Duration operationTimeout() {
        return ClientBuilder.DEFAULT_OPERATION_TIMEOUT;
    }

    /** {@return the executor of callbacks; may run several tasks at the same time} */
    Executor callbackExecutor();

    /**
     * {@return the executor for work that is expected to block, such as a queue's handlers} It starts each task at once, so the
     * recipe must limit their number. If the application has {@linkplain ClientBuilder#callbacks set an executor}, this is that one.
     */
    default Executor workerExecutor() {
        return callbackExecutor();
    }

    /**
     * {@return random bits as a lower-case UUID, for unique names; of version 8, while other clients use version 4, so
     * that the name of a znode shows which kind of client created it}
     */
    String newGuid();

    /**
     * {@return the process's default name for operators: {@code host/pid}} The first call in a process may take a
     * moment to look up the host's name.
     */
    String processName();

    /**
     * {@return state that all recipes of this client share, created on first use} A runtime without shared state
     * creates it anew each time.
     *
     * @param type the class of the state; there is one instance for each namespace of a client, which all views with the
     *     same root share
     * @param maker creates it; must not use other shared state
     * @param <T> its type
     */
    default <T> T shared(Class<T> type, Supplier<T> maker) {
        return maker.get();
    }

    /** {@return the observer of the recipes; never fails, and is cheap to call} */
    default ClientObserver observer() {
        return ClientObserver.NONE;
    }

    /** A task that can be cancelled. */
    @FunctionalInterface
    interface Cancellable {
        /** Keeps the task from running if it did not start yet. Does not block. */
        void cancel();
    }
}

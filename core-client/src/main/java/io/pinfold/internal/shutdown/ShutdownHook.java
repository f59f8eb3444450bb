package io.pinfold.internal.shutdown;

import java.util.concurrent.CompletableFuture;

/** Runs a task when the JVM shuts down, unless it has become unnecessary before. Stateless. */
public final class ShutdownHook {
    private ShutdownHook() {}

    /**
     * Registers a task.
     *
     * @param name the name of the thread
     * @param task runs concurrently with all other hooks
     * @param end when it completes, the hook is removed, so that nothing stays in memory
     * @return the hook
     */
    public static Thread add(String name, Runnable task, CompletableFuture<?> end) {
        Thread hook = new Thread(null, task, name, 0, false);
        try {
            Runtime.getRuntime().addShutdownHook(hook);
            var _ = end.whenComplete((result, failure) -> remove(hook));
        } catch (IllegalStateException shuttingDown) {
            return hook; // the application opened something in its own shutdown hook, and closes it there
        }
        return hook;
    }

    /** {@return whether the JVM is shutting down, even if some of its hooks have not started yet} */
    public static boolean isJvmExiting() {
        try {
            Runtime.getRuntime().removeShutdownHook(Thread.currentThread()); // no running thread is a waiting hook
            return false;
        } catch (IllegalStateException shuttingDown) {
            return true; // the JDK has no other way to ask
        }
    }

    private static void remove(Thread hook) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException shuttingDown) {
            return; // the hook runs or is about to run, and has nothing left to do
        }
    }
}

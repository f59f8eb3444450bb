package io.pinfold.queue.internal;

import io.pinfold.queue.WorkQueue;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;

/**
 * Retries one dead letter, as {@link WorkQueue#retryDeadLetters()} retries all. The queue's method is package-private, so
 * that it stays out of the API, and reflection reaches it from within the same module. Stateless.
 */
public final class SingleRetry {
    private SingleRetry() {}

    /** {@return 1 if the dead letter with this ID was moved back, or 0 if it is claimed, paused or gone} */
    public static int run(WorkQueue<?> queue, String id) throws InterruptedException {
        try {
            Method retry = WorkQueue.class.getDeclaredMethod("moveDeadLettersBack", String.class, String.class);
            retry.setAccessible(true);
            return (int) retry.invoke(queue, null, id);
        } catch (InvocationTargetException e) {
            switch (e.getCause()) {
                case InterruptedException interrupted -> throw interrupted;
                case RuntimeException failure -> throw failure;
                case null, default -> throw new IllegalStateException("The retry of " + id + " has failed", e);
            }
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("WorkQueue lacks the method that retries a dead letter", e);
        }
    }
}

package io.pinfold.client;

import io.pinfold.internal.core.MdcSnapshot;
import io.pinfold.mistakes.MistakeLog;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Runs all users' code that the client and the recipes call. Such code may throw anything: Kotlin and Groovy throw
 * undeclared checked exceptions, a missing class is an {@link Error}, and an executor may refuse its task. Every
 * exception ends in a future or in the log, never inside a recipe. Stateless.
 *
 * <p><b>This class is not for applications.</b> It is public only because Pinfold's own recipes use it.
 *
 * @hidden
 */
public final class UserCode {
    private static final MistakeLog LOG = new MistakeLog(UserCode.class);

    private UserCode() {}

    /**
     * Runs code in the calling thread.
     *
     * @param code the user's code
     * @param <T> what it returns
     * @return already complete: with the result, or with the exception of the code
     */
    public static <T> CompletableFuture<T> call(Callable<? extends T> code) {
        CompletableFuture<T> result = new CompletableFuture<>();
        callInto(result, code);
        return result;
    }

    /**
     * Runs code on a user's executor, and then restores the MDC of its thread.
     *
     * @param executor runs the code; if it refuses the task, the future fails with its exception
     * @param code the user's code
     * @param <T> what it returns
     * @return completes on the executor's thread, with the result or with the exception of the code
     */
    public static <T> CompletableFuture<T> callOn(Executor executor, Callable<? extends T> code) {
        CompletableFuture<T> result = new CompletableFuture<>();
        offer(executor, () -> run(() -> callInto(result, code)), result::completeExceptionally);
        return result;
    }

    /**
     * Runs a callback whose result no caller needs. Its exceptions are logged with the MDC that it has left, and then
     * the previous MDC is restored, because the thread's next callback may belong to another recipe.
     *
     * @param callback the callback
     */
    public static void run(Runnable callback) {
        MdcSnapshot previous = MdcSnapshot.take();
        try {
            callback.run();
        } catch (Throwable failure) {
            LOG.error("callback-failed reason=a listener threw this exception; later callbacks still run", failure);
        } finally {
            previous.restore();
        }
    }

    /**
     * Hands a task to a user's executor.
     *
     * @param executor the user's executor
     * @param task the task
     * @param ifRefused gets the exception of an executor that does not take it
     */
    static void offer(Executor executor, Runnable task, Consumer<Throwable> ifRefused) {
        try {
            executor.execute(task);
        } catch (Throwable refusal) {
            ifRefused.accept(refusal);
        }
    }

    private static <T> void callInto(CompletableFuture<T> result, Callable<? extends T> code) {
        try {
            result.complete(code.call());
        } catch (Throwable failure) {
            result.completeExceptionally(failure);
        }
    }
}

package io.pinfold.framework;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A future that a recipe returns to all callers, so that repeated calls allocate nothing. Only the recipe completes it: to cancel it or to
 * complete it otherwise has no effect. A timeout applies to the future that {@link #orTimeout} or {@link #completeOnTimeout} returns.
 *
 * <p><b>This class is not for applications.</b> It is public only because Pinfold's own recipes use it.
 *
 * @param <T> the type of the result
 */
public final class SharedFuture<T> extends CompletableFuture<T> {
    /** Completes before this future, whose dependent code may block. */
    private final CompletableFuture<T> first = new CompletableFuture<>();

    /** Makes a future that is not complete. */
    public SharedFuture() {}

    /**
     * Completes the future; for the recipe only.
     *
     * @param result the result
     * @return whether the future was not complete before
     */
    public boolean settle(T result) {
        first.complete(result);
        return super.complete(result);
    }

    /**
     * Runs an action of a recipe when a future completes. The callers' own code that depends on a shared future runs after it:
     * that code may block, and even wait for what the action does.
     *
     * @param future a future that callers have, too
     * @param action must be fast and must not be users' code
     * @param <T> the type of the result
     */
    public static <T> void beforeCallers(CompletableFuture<T> future, Consumer<? super T> action) {
        CompletableFuture<T> earliest = future instanceof SharedFuture<T> shared ? shared.first : future;
        earliest.thenAccept(action);
    }

    @Override
    public boolean complete(T value) {
        return false;
    }

    @Override
    public boolean completeExceptionally(Throwable failure) {
        return false;
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
        return false;
    }

    @Override
    public void obtrudeValue(T value) {
        throw new UnsupportedOperationException("This future is shared with other callers");
    }

    @Override
    public void obtrudeException(Throwable failure) {
        throw new UnsupportedOperationException("This future is shared with other callers");
    }

    @Override
    public CompletableFuture<T> completeAsync(Supplier<? extends T> supplier, Executor executor) {
        return copy().completeAsync(supplier, executor);
    }

    @Override
    public CompletableFuture<T> orTimeout(long timeout, TimeUnit unit) {
        return copy().orTimeout(timeout, unit);
    }

    @Override
    public CompletableFuture<T> completeOnTimeout(T value, long timeout, TimeUnit unit) {
        return copy().completeOnTimeout(value, timeout, unit);
    }
}

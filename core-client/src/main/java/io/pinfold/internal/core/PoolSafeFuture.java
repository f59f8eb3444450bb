package io.pinfold.internal.core;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A future whose {@code get} and {@code join} wait with {@link PoolWait}, so that they run no other task of a {@code ForkJoinPool}.
 * Thread-safe.
 *
 * <p>If all threads of a pool wait in this way, none is left for its other tasks. So this class does not suit a future that waits for the
 * application's work, which may be such a task. A dependent stage therefore waits in this way only if its source does, and if it needs
 * neither an executor nor another future.
 *
 * @param <T> the type of the result
 */
public class PoolSafeFuture<T> extends CompletableFuture<T> {
    private volatile boolean mayNeedPool;

    /** Creates an incomplete future. */
    public PoolSafeFuture() {}

    /** {@return whether the result may depend on the application's work} This future then waits like any other. */
    protected boolean mayNeedPool() {
        return mayNeedPool;
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        PoolSafeFuture<U> stage = newStage();
        stage.mayNeedPool = true;
        return stage;
    }

    /**
     * {@return a future for a dependent stage}
     *
     * @param <U> the type of its result
     */
    protected <U> PoolSafeFuture<U> newStage() {
        return new PoolSafeFuture<>();
    }

    private <U> CompletableFuture<U> waitingLikeThis(CompletableFuture<U> stage) {
        if (stage instanceof PoolSafeFuture<U> dependent) {
            dependent.mayNeedPool = mayNeedPool;
        }
        return stage;
    }

    @Override
    public <U> CompletableFuture<U> thenApply(Function<? super T, ? extends U> function) {
        return waitingLikeThis(super.thenApply(function));
    }

    @Override
    public CompletableFuture<Void> thenAccept(Consumer<? super T> action) {
        return waitingLikeThis(super.thenAccept(action));
    }

    @Override
    public CompletableFuture<Void> thenRun(Runnable action) {
        return waitingLikeThis(super.thenRun(action));
    }

    @Override
    public <U> CompletableFuture<U> handle(BiFunction<? super T, Throwable, ? extends U> function) {
        return waitingLikeThis(super.handle(function));
    }

    @Override
    public CompletableFuture<T> whenComplete(BiConsumer<? super T, ? super Throwable> action) {
        return waitingLikeThis(super.whenComplete(action));
    }

    @Override
    public CompletableFuture<T> exceptionally(Function<Throwable, ? extends T> function) {
        return waitingLikeThis(super.exceptionally(function));
    }

    @Override
    public CompletableFuture<T> copy() {
        return waitingLikeThis(super.copy());
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        if (!mayNeedPool()) {
            PoolWait.await(this, Long.MAX_VALUE);
        }
        return super.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        long nanos = unit.toNanos(timeout);
        return super.get(mayNeedPool() ? nanos : PoolWait.await(this, nanos), TimeUnit.NANOSECONDS);
    }

    @Override
    public T join() {
        if (!mayNeedPool()) {
            PoolWait.awaitUninterruptibly(this);
        }
        return super.join();
    }
}

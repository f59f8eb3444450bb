package io.pinfold.internal.core;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A future whose {@code get} and {@code join} wait with {@link PoolWait}, so that they run no other task of a {@code ForkJoinPool}. The same
 * applies to its dependent stages. Thread-safe.
 *
 * @param <T> the type of the result
 */
public class PoolSafeFuture<T> extends CompletableFuture<T> {
    /** Creates an incomplete future. */
    public PoolSafeFuture() {}

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return new PoolSafeFuture<>();
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        PoolWait.await(this, Long.MAX_VALUE);
        return super.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        return super.get(PoolWait.await(this, unit.toNanos(timeout)), TimeUnit.NANOSECONDS);
    }

    @Override
    public T join() {
        PoolWait.awaitUninterruptibly(this);
        return super.join();
    }
}

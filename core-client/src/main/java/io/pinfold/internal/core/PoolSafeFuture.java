package io.pinfold.internal.core;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A future whose {@code get} and {@code join} wait with {@link PoolWait}, so that they run no other task of a {@code ForkJoinPool}. The same
 * applies to its dependent stages. Thread-safe.
 *
 * <p>If all threads of a pool wait in this way, none is left for its other tasks. So this class does not suit a future that waits for the
 * application's work, which may be such a task.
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

    /** {@return whether the result may depend on the application's work} This future then waits like any other. */
    protected boolean mayNeedPool() {
        return false;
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

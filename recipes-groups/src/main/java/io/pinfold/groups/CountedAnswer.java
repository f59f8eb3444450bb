package io.pinfold.groups;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The result of {@link ServicePool#callAsync}. It has the outcome of the request's future, but only after the pool has
 * counted it, so that a retry in a dependent stage avoids an instance that has just been ejected. Cancelling, completing
 * or waiting for it acts on the request's future, which may refuse a wait that could never end. Thread-safe.
 */
final class CountedAnswer<T> extends CompletableFuture<T> {
    /** Records the outcome of a request. */
    interface Counter {
        void count(@Nullable Throwable failure);
    }

    private final CompletableFuture<T> request;
    private final Counter counter;

    private final ReentrantLock lock = new ReentrantLock();
    /** Guarded by the lock. */
    private boolean isCounted;

    CountedAnswer(CompletableFuture<T> request, Counter counter) {
        this.request = request;
        this.counter = counter;
        followRequest();
    }

    private void followRequest() {
        var _ = request.handle((result, failure) -> {
            countOnce(failure);
            return failure == null ? super.complete(result) : super.completeExceptionally(failure);
        });
    }

    private void countOnce(@Nullable Throwable failure) {
        lock.lock();
        try {
            if (!isCounted) {
                isCounted = true;
                counter.count(failure);
            }
        } finally {
            lock.unlock();
        }
    }

    /** A future must be done when {@code cancel} returns, even if another thread is still running the request's stages. */
    private void catchUp() {
        if (request.isDone() && !isDone()) {
            followRequest();
        }
    }

    private boolean caughtUp(boolean result) {
        catchUp();
        return result;
    }

    @Override
    public T join() {
        try {
            return request.join();
        } finally {
            catchUp();
        }
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        try {
            return request.get();
        } finally {
            catchUp();
        }
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        try {
            return request.get(timeout, unit);
        } finally {
            catchUp();
        }
    }

    @Override
    public CompletableFuture<T> orTimeout(long timeout, TimeUnit unit) {
        var _ = request.orTimeout(timeout, unit);
        return this;
    }

    @Override
    public CompletableFuture<T> completeOnTimeout(T value, long timeout, TimeUnit unit) {
        var _ = request.completeOnTimeout(value, timeout, unit);
        return this;
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
        return caughtUp(request.cancel(mayInterruptIfRunning));
    }

    @Override
    public boolean complete(@Nullable T value) {
        return caughtUp(request.complete(value));
    }

    @Override
    public boolean completeExceptionally(Throwable failure) {
        return caughtUp(request.completeExceptionally(failure));
    }

    @Override
    public void obtrudeValue(T value) {
        request.obtrudeValue(value);
        super.obtrudeValue(value);
    }

    @Override
    public void obtrudeException(Throwable failure) {
        request.obtrudeException(failure);
        super.obtrudeException(failure);
    }

    @Override
    public CompletableFuture<T> completeAsync(Supplier<? extends T> supplier, Executor executor) {
        var _ = request.completeAsync(supplier, executor);
        return this;
    }

    /** The JDK's HTTP client relies on this to abort a request when a dependent stage is cancelled. */
    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return request.newIncompleteFuture();
    }

    @Override
    public Executor defaultExecutor() {
        return request.defaultExecutor();
    }
}

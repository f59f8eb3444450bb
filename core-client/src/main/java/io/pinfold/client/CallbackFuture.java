package io.pinfold.client;

import io.pinfold.internal.core.PoolSafeFuture;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The future of an asynchronous call. Callbacks run one after another, so a callback that waited for another call's
 * completion would wait for ever. Waiting therefore fails there, with an explanation. Thread-safe.
 */
class CallbackFuture<T> extends PoolSafeFuture<T> {
    private static final String SELF_WAIT =
            "A callback must not wait for another asynchronous call of the same client: callbacks run one after"
                    + " another, so this call cannot complete before the callback returns. Use thenCompose(...), or the"
                    + " blocking call of PinfoldClient";

    /** Whether the call has completed or a timeout will complete it; shared by its future and all dependent stages. */
    private static final class Source {
        final CallbackExecutor callbacks;
        volatile boolean completed;

        Source(CallbackExecutor callbacks) {
            this.callbacks = callbacks;
        }
    }

    /** A dependent stage, which may run in the pool of a waiting thread, or wait for a future that does. */
    private static final class Stage<T> extends CallbackFuture<T> {
        Stage(Source source) {
            super(source);
        }

        @Override
        protected boolean mayNeedPool() {
            return true;
        }
    }

    /** Null if no callback can wait for the completion. */
    private final @Nullable Source source;

    CallbackFuture(CallbackExecutor callbacks) {
        this(callbacks == CallbackExecutor.DIRECT ? null : new Source(callbacks));
    }

    private CallbackFuture(@Nullable Source source) {
        this.source = source;
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return source == null ? new CompletableFuture<>() : new Stage<>(source);
    }

    @Override
    public boolean complete(T value) {
        completing();
        return super.complete(value);
    }

    @Override
    public boolean completeExceptionally(Throwable failure) {
        completing();
        return super.completeExceptionally(failure);
    }

    @Override
    public CompletableFuture<T> orTimeout(long timeout, TimeUnit unit) {
        completing();
        return super.orTimeout(timeout, unit);
    }

    @Override
    public CompletableFuture<T> completeOnTimeout(T value, long timeout, TimeUnit unit) {
        completing();
        return super.completeOnTimeout(value, timeout, unit);
    }

    private void completing() {
        if (source != null) {
            source.completed = true;
        }
    }

    boolean wouldNeverComplete() {
        return source != null && !isDone() && !source.completed && source.callbacks.isCurrent();
    }

    @Override
    public T join() {
        if (wouldNeverComplete()) {
            throw new IllegalStateException(SELF_WAIT);
        }
        return super.join();
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        if (wouldNeverComplete()) {
            throw new IllegalStateException(SELF_WAIT);
        }
        return super.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        if (timeout > 0 && wouldNeverComplete()) {
            throw new TimeoutException(SELF_WAIT);
        }
        return super.get(timeout, unit);
    }
}

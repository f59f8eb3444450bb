package io.pinfold.internal;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The future of something that its receiver must release, such as a lease.
 *
 * <p>{@link CompletableFuture} skips the function of a dependent stage that has already timed out or was cancelled, so
 * nobody would receive the grant. This future counts its receivers: dependent stages, and callers that ask for its value.
 * If all of them ended before their functions began, it releases the grant. The attempt goes on until then, because a
 * caller that kept the future may still wait for it. A dependent stage without receivers cancels itself, so a timeout
 * at the end of a chain reaches its beginning. A grant that any function has seen is never released here. Thread-safe.
 *
 * @param <T> the type of the grant
 */
public final class GrantFuture<T> extends CompletableFuture<T> {
    /** Null in a dependent stage, whose value has passed through a function of the user. */
    private final @Nullable Consumer<? super T> release;

    private final AtomicInteger receivers = new AtomicInteger();
    /** Whether the last receiver has left, and the grant has not been released yet. */
    private final AtomicBoolean abandoned = new AtomicBoolean();
    /** Connects a dependent stage with its source. Null for kinds of stages that always count as receivers. */
    private volatile @Nullable Receiver receiver;

    /**
     * Creates an incomplete future.
     *
     * @param release releases a grant that nobody can receive
     */
    public GrantFuture(Consumer<? super T> release) {
        this.release = release;
    }

    private GrantFuture() {
        this.release = null;
    }

    /**
     * Runs an action of the producer when this future completes in any way. The action does not count as a receiver.
     *
     * @param action typically withdraws the attempt
     */
    public void onDone(Runnable action) {
        var unused = super.whenComplete((grant, failure) -> action.run());
        receivers.decrementAndGet();
    }

    /** Decides the race between the function of a dependent stage and the early completion of that stage. */
    private static final class Receiver {
        private final GrantFuture<?> source;
        private final AtomicBoolean decided = new AtomicBoolean();

        Receiver(GrantFuture<?> source) {
            this.source = source;
        }

        void leave() {
            if (decided.compareAndSet(false, true) && source.receivers.decrementAndGet() == 0) {
                source.abandon();
            }
        }

        <A, R> Function<A, R> function(Function<A, R> function) {
            return function.compose(this::begin);
        }

        <A> Consumer<A> consumer(Consumer<A> action) {
            return value -> action.accept(begin(value));
        }

        <A, B, R> BiFunction<A, B, R> biFunction(BiFunction<A, B, R> function) {
            return (value, failure) -> function.apply(begin(value), failure);
        }

        <A, B> BiConsumer<A, B> biConsumer(BiConsumer<A, B> action) {
            return (value, failure) -> action.accept(begin(value), failure);
        }

        Executor executor(Executor executor) {
            return task -> {
                try {
                    executor.execute(task);
                } catch (RejectedExecutionException e) {
                    leave();
                    throw e;
                }
            };
        }

        private <A> A begin(A value) {
            if (!decided.compareAndSet(false, true)) {
                throw new CancellationException(); // the stage is already complete, and ignores it
            }
            return value;
        }
    }

    private void abandon() {
        Receiver upstream = receiver;
        if (release != null) {
            abandoned.set(true);
            releaseIfAbandoned();
        } else if (upstream != null && !upstream.decided.get()) {
            cancel(false);
        }
    }

    private void releaseIfAbandoned() {
        if (release != null
                && isDone()
                && !isCompletedExceptionally()
                && receivers.get() == 0
                && abandoned.getAndSet(false)) {
            T grant = super.join();
            obtrudeException(
                    new CancellationException("The lease was released, because no stage was left to receive it"));
            release.accept(grant);
        }
    }

    private boolean completedEarly(boolean completed) {
        Receiver upstream = receiver;
        if (completed && upstream != null) {
            upstream.leave();
        }
        return completed;
    }

    // A source completes its dependent stages without these three methods.

    @Override
    public boolean complete(T value) {
        boolean completed = completedEarly(super.complete(value));
        releaseIfAbandoned();
        return completed;
    }

    @Override
    public boolean completeExceptionally(Throwable failure) {
        return completedEarly(super.completeExceptionally(failure));
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
        return completedEarly(super.cancel(mayInterruptIfRunning));
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        receivers.incrementAndGet();
        return new GrantFuture<>();
    }

    /** Stages of other futures, such as {@code other.thenCombine(this, ...)}, receive the grant through this method. */
    @Override
    public CompletableFuture<T> toCompletableFuture() {
        receivers.incrementAndGet();
        return this;
    }

    @Override
    public CompletableFuture<T> copy() {
        return thenApply(Function.identity());
    }

    @Override
    public CompletableFuture<T> orTimeout(long timeout, TimeUnit unit) {
        return endWith(new CompletableFuture<T>().orTimeout(timeout, unit));
    }

    @Override
    public CompletableFuture<T> completeOnTimeout(T value, long timeout, TimeUnit unit) {
        return endWith(new CompletableFuture<T>().completeOnTimeout(value, timeout, unit));
    }

    /** The inherited timeouts add a dependent stage, which would count as a receiver. */
    private CompletableFuture<T> endWith(CompletableFuture<T> timer) {
        var unused =
                timer.handle((value, failure) -> failure == null ? complete(value) : completeExceptionally(failure));
        onDone(() -> timer.cancel(false));
        return this;
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        receivers.incrementAndGet();
        return super.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        receivers.incrementAndGet();
        return super.get(timeout, unit);
    }

    @Override
    public T getNow(T valueIfAbsent) {
        receivers.incrementAndGet();
        return super.getNow(valueIfAbsent);
    }

    @Override
    public T join() {
        receivers.incrementAndGet();
        return super.join();
    }

    @Override
    public <U> CompletableFuture<U> thenApply(Function<? super T, ? extends U> function) {
        return chain(next -> super.thenApply(next.function(function)));
    }

    @Override
    public <U> CompletableFuture<U> thenApplyAsync(Function<? super T, ? extends U> function) {
        return thenApplyAsync(function, defaultExecutor());
    }

    @Override
    public <U> CompletableFuture<U> thenApplyAsync(Function<? super T, ? extends U> function, Executor executor) {
        return chain(next -> super.thenApplyAsync(next.function(function), next.executor(executor)));
    }

    @Override
    public <U> CompletableFuture<U> thenCompose(Function<? super T, ? extends CompletionStage<U>> function) {
        return chain(next -> super.thenCompose(next.function(function)));
    }

    @Override
    public <U> CompletableFuture<U> thenComposeAsync(Function<? super T, ? extends CompletionStage<U>> function) {
        return thenComposeAsync(function, defaultExecutor());
    }

    @Override
    public <U> CompletableFuture<U> thenComposeAsync(
            Function<? super T, ? extends CompletionStage<U>> function, Executor executor) {
        return chain(next -> super.thenComposeAsync(next.function(function), next.executor(executor)));
    }

    @Override
    public CompletableFuture<Void> thenAccept(Consumer<? super T> action) {
        return chain(next -> super.thenAccept(next.consumer(action)));
    }

    @Override
    public CompletableFuture<Void> thenAcceptAsync(Consumer<? super T> action) {
        return thenAcceptAsync(action, defaultExecutor());
    }

    @Override
    public CompletableFuture<Void> thenAcceptAsync(Consumer<? super T> action, Executor executor) {
        return chain(next -> super.thenAcceptAsync(next.consumer(action), next.executor(executor)));
    }

    @Override
    public <U> CompletableFuture<U> handle(BiFunction<? super T, Throwable, ? extends U> function) {
        return chain(next -> super.handle(next.biFunction(function)));
    }

    @Override
    public <U> CompletableFuture<U> handleAsync(BiFunction<? super T, Throwable, ? extends U> function) {
        return handleAsync(function, defaultExecutor());
    }

    @Override
    public <U> CompletableFuture<U> handleAsync(
            BiFunction<? super T, Throwable, ? extends U> function, Executor executor) {
        return chain(next -> super.handleAsync(next.biFunction(function), next.executor(executor)));
    }

    @Override
    public CompletableFuture<T> whenComplete(BiConsumer<? super T, ? super Throwable> action) {
        return chain(next -> super.whenComplete(next.biConsumer(action)));
    }

    @Override
    public CompletableFuture<T> whenCompleteAsync(BiConsumer<? super T, ? super Throwable> action) {
        return whenCompleteAsync(action, defaultExecutor());
    }

    @Override
    public CompletableFuture<T> whenCompleteAsync(BiConsumer<? super T, ? super Throwable> action, Executor executor) {
        return chain(next -> super.whenCompleteAsync(next.biConsumer(action), next.executor(executor)));
    }

    private <U> CompletableFuture<U> chain(Function<Receiver, CompletableFuture<U>> stage) {
        Receiver next = new Receiver(this);
        GrantFuture<U> dependent = (GrantFuture<U>) stage.apply(next);
        dependent.receiver = next;
        return dependent;
    }
}

package io.pinfold.internal;

import static java.util.Objects.requireNonNull;

import io.pinfold.internal.core.PoolSafeFuture;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The future of something that its receiver must release, such as a lease.
 *
 * <p>{@link CompletableFuture} skips the function of a dependent stage that has already timed out or was cancelled, so
 * nobody would receive the grant. This future reports its stages and callers to {@link GrantReceivers}, which releases
 * such a grant. Until the grant arrives, every stage behaves as in any other future.
 *
 * <p>Stages that this class does not override always count as receivers: {@code thenRun}, and those with two sources.
 * Thread-safe.
 *
 * @param <T> the type of the grant
 */
public final class GrantFuture<T> extends PoolSafeFuture<T> {
    /** Null in a dependent stage. */
    private final @Nullable Consumer<? super T> release;

    private final GrantReceivers receivers;
    private final GrantReceivers.Stage stage;

    /**
     * Creates an incomplete future.
     *
     * @param release releases a grant that nobody can receive
     */
    public GrantFuture(Consumer<? super T> release) {
        this.release = release;
        this.receivers = new GrantReceivers(this);
        this.stage = receivers.root();
    }

    private GrantFuture(GrantFuture<?> source) {
        this.release = null;
        this.receivers = source.receivers;
        this.stage = source.stage.add(this);
    }

    /**
     * Runs an action of the producer when this future completes in any way. The action does not count as a receiver.
     *
     * @param action typically withdraws the attempt
     */
    public void onDone(Runnable action) {
        if (super.whenComplete((grant, failure) -> action.run()) instanceof GrantFuture<T> dependent) {
            stage.remove(dependent.stage);
        }
    }

    // A source completes its dependent stages without these three methods.

    @Override
    public boolean complete(T value) {
        Consumer<? super T> ofGrant = release;
        if (ofGrant != null && value != null && receivers.offer(value, () -> ofGrant.accept(value))) {
            return super.complete(value) || receivers.isReleased();
        }
        return completedEarly(super.complete(value));
    }

    @Override
    public boolean completeExceptionally(Throwable failure) {
        return completedEarly(super.completeExceptionally(failure));
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
        return completedEarly(super.cancel(mayInterruptIfRunning));
    }

    private boolean completedEarly(boolean completed) {
        if (completed) {
            stage.endEarly();
        }
        return completed;
    }

    @Override
    protected <U> PoolSafeFuture<U> newStage() {
        return stage.needsDependents() ? new GrantFuture<>(this) : super.newStage();
    }

    /** Stages of other futures, such as {@code other.thenCombine(this, ...)}, receive the grant through this method. */
    @Override
    public CompletableFuture<T> toCompletableFuture() {
        stage.want();
        return this;
    }

    @Override
    public CompletionStage<T> minimalCompletionStage() {
        stage.want();
        return super.minimalCompletionStage();
    }

    /** A copy protects the application's stages from its timeout. A copy of the grant itself has none to protect. */
    @Override
    public CompletableFuture<T> copy() {
        return release == null ? super.copy() : track(super.copy());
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
        var _ = timer.handle((value, failure) -> failure == null ? complete(value) : completeExceptionally(failure));
        onDone(() -> timer.cancel(false));
        return this;
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        stage.want();
        return receivers.receive(super.get());
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        stage.want();
        return receivers.receive(super.get(timeout, unit));
    }

    @Override
    public T getNow(T valueIfAbsent) {
        stage.want();
        return receivers.receive(super.getNow(valueIfAbsent));
    }

    @Override
    public T join() {
        stage.want();
        return receivers.receive(super.join());
    }

    @Override
    public <U> CompletableFuture<U> thenApply(Function<? super T, ? extends U> function) {
        return track(super.thenApply(function(function)));
    }

    @Override
    public <U> CompletableFuture<U> thenApplyAsync(Function<? super T, ? extends U> function) {
        return thenApplyAsync(function, defaultExecutor());
    }

    @Override
    public <U> CompletableFuture<U> thenApplyAsync(Function<? super T, ? extends U> function, Executor executor) {
        return track(executor, watched -> super.thenApplyAsync(function(function), watched));
    }

    @Override
    public <U> CompletableFuture<U> thenCompose(Function<? super T, ? extends CompletionStage<U>> function) {
        return track(super.thenCompose(function(function)));
    }

    @Override
    public <U> CompletableFuture<U> thenComposeAsync(Function<? super T, ? extends CompletionStage<U>> function) {
        return thenComposeAsync(function, defaultExecutor());
    }

    @Override
    public <U> CompletableFuture<U> thenComposeAsync(
            Function<? super T, ? extends CompletionStage<U>> function, Executor executor) {
        return track(executor, watched -> super.thenComposeAsync(function(function), watched));
    }

    @Override
    public CompletableFuture<Void> thenAccept(Consumer<? super T> action) {
        return track(super.thenAccept(consumer(action)));
    }

    @Override
    public CompletableFuture<Void> thenAcceptAsync(Consumer<? super T> action) {
        return thenAcceptAsync(action, defaultExecutor());
    }

    @Override
    public CompletableFuture<Void> thenAcceptAsync(Consumer<? super T> action, Executor executor) {
        return track(executor, watched -> super.thenAcceptAsync(consumer(action), watched));
    }

    @Override
    public <U> CompletableFuture<U> handle(BiFunction<? super T, Throwable, ? extends U> function) {
        return track(super.handle(biFunction(function)));
    }

    @Override
    public <U> CompletableFuture<U> handleAsync(BiFunction<? super T, Throwable, ? extends U> function) {
        return handleAsync(function, defaultExecutor());
    }

    @Override
    public <U> CompletableFuture<U> handleAsync(
            BiFunction<? super T, Throwable, ? extends U> function, Executor executor) {
        return track(executor, watched -> super.handleAsync(biFunction(function), watched));
    }

    @Override
    public CompletableFuture<T> whenComplete(BiConsumer<? super T, ? super Throwable> action) {
        return track(super.whenComplete(biConsumer(action)));
    }

    @Override
    public CompletableFuture<T> whenCompleteAsync(BiConsumer<? super T, ? super Throwable> action) {
        return whenCompleteAsync(action, defaultExecutor());
    }

    @Override
    public CompletableFuture<T> whenCompleteAsync(BiConsumer<? super T, ? super Throwable> action, Executor executor) {
        return track(executor, watched -> super.whenCompleteAsync(biConsumer(action), watched));
    }

    @Override
    public CompletableFuture<T> exceptionally(Function<Throwable, ? extends T> function) {
        return track(super.exceptionally(function));
    }

    @Override
    public CompletableFuture<T> exceptionallyAsync(Function<Throwable, ? extends T> function) {
        return exceptionallyAsync(function, defaultExecutor());
    }

    @Override
    public CompletableFuture<T> exceptionallyAsync(Function<Throwable, ? extends T> function, Executor executor) {
        return track(executor, watched -> super.exceptionallyAsync(function, watched));
    }

    @Override
    public CompletableFuture<T> exceptionallyCompose(Function<Throwable, ? extends CompletionStage<T>> function) {
        return track(super.exceptionallyCompose(function));
    }

    @Override
    public CompletableFuture<T> exceptionallyComposeAsync(Function<Throwable, ? extends CompletionStage<T>> function) {
        return exceptionallyComposeAsync(function, defaultExecutor());
    }

    @Override
    public CompletableFuture<T> exceptionallyComposeAsync(
            Function<Throwable, ? extends CompletionStage<T>> function, Executor executor) {
        return track(executor, watched -> super.exceptionallyComposeAsync(function, watched));
    }

    private <R> Function<T, R> function(Function<? super T, R> function) {
        return function.compose(receivers::receive);
    }

    private Consumer<T> consumer(Consumer<? super T> action) {
        requireNonNull(action, "action");
        return value -> action.accept(receivers.receive(value));
    }

    private <R> BiFunction<T, Throwable, R> biFunction(BiFunction<? super T, Throwable, R> function) {
        requireNonNull(function, "function");
        return (value, failure) -> function.apply(receivers.receive(value), failure);
    }

    private BiConsumer<T, Throwable> biConsumer(BiConsumer<? super T, ? super Throwable> action) {
        requireNonNull(action, "action");
        return (value, failure) -> action.accept(receivers.receive(value), failure);
    }

    private static <U> CompletableFuture<U> track(CompletableFuture<U> dependent) {
        if (dependent instanceof GrantFuture<U> known) {
            known.stage.track();
        }
        return dependent;
    }

    /** The function of a stage is also skipped if its executor rejects it, which may happen while the stage is created. */
    private static <U> CompletableFuture<U> track(Executor executor, Function<Executor, CompletableFuture<U>> create) {
        requireNonNull(executor, "executor");
        CompletableFuture<Void> rejected = new CompletableFuture<>();
        CompletableFuture<U> dependent = create.apply(task -> {
            try {
                executor.execute(task);
            } catch (RejectedExecutionException e) {
                rejected.complete(null);
                throw e;
            }
        });
        if (dependent instanceof GrantFuture<U> known) {
            var _ = rejected.thenRun(known.stage::endEarly);
        }
        return track(dependent);
    }
}

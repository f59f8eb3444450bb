package io.pinfold.internal;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Combines and completes futures. The calls for the elements of a list are made without waiting in between. */
public final class Futures {
    private Futures() {}

    /**
     * {@return the results in the order of the elements, after all calls have ended; fails if a call failed}
     *
     * @param elements the arguments of the calls
     * @param call makes one call
     * @param <T> the type of the elements
     * @param <R> the type of the results
     */
    public static <T, R> CompletableFuture<List<R>> map(List<T> elements, Function<T, CompletableFuture<R>> call) {
        List<CompletableFuture<R>> calls = elements.stream().map(call).toList();
        return CompletableFuture.allOf(calls.toArray(new CompletableFuture<?>[0]))
                .thenApply(done -> calls.stream().map(CompletableFuture::join).toList());
    }

    /**
     * {@return the elements that meet a condition, in order, after all calls have ended; fails if a call failed}
     *
     * @param elements the elements
     * @param condition tests one element
     * @param <T> the type of the elements
     */
    public static <T> CompletableFuture<List<T>> filter(
            List<T> elements, Function<T, CompletableFuture<Boolean>> condition) {
        return map(elements, condition)
                .thenApply(meets -> IntStream.range(0, elements.size())
                        .filter(meets::get)
                        .mapToObj(elements::get)
                        .toList());
    }

    /**
     * Completes a future with the outcome of another one.
     *
     * @param future the future to complete
     * @param result the result, if there is no failure
     * @param failure the exception, which is {@linkplain #unwrap unwrapped}; null after a success
     * @param <T> the type of the result
     */
    public static <T> void complete(CompletableFuture<T> future, @Nullable T result, @Nullable Throwable failure) {
        if (failure == null) {
            future.complete(result);
        } else {
            future.completeExceptionally(unwrap(failure));
        }
    }

    /**
     * {@return an exception without the wrappers that futures add}
     *
     * @param failure the exception of a future
     */
    public static Throwable unwrap(Throwable failure) {
        Throwable cause = failure;
        while ((cause instanceof CompletionException || cause instanceof ExecutionException)
                && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }
}

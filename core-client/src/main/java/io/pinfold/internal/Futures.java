package io.pinfold.internal;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Makes one asynchronous call for each element of a list, without waiting in between. */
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
}

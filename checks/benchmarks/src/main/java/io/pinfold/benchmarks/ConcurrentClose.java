package io.pinfold.benchmarks;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Closes many clients at the same time, because each of ZooKeeper's clients takes at least 100 ms. Stateless. */
final class ConcurrentClose {
    private ConcurrentClose() {}

    static <T> void all(List<T> clients, Consumer<T> close) {
        CompletableFuture.allOf(clients.stream()
                        .map(client -> CompletableFuture.runAsync(
                                () -> close.accept(client), task -> new Thread(task).start()))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
    }
}

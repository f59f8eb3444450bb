package io.pinfold.groups;

import io.pinfold.ErrorCode;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.Children;
import io.pinfold.client.ClientRuntime;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.Watcher;
import io.pinfold.framework.Failures;
import io.pinfold.framework.IdempotentWrite;
import io.pinfold.internal.Backoff;
import io.pinfold.internal.Timers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Calls that are repeated after a lost reply; most of them also for as long as an outage lasts. Stateless. */
final class RetryingCalls {
    private static final Duration PAUSE_FIRST = Duration.ofMillis(50);
    private static final Duration PAUSE_MAX = Duration.ofMillis(1600);

    private RetryingCalls() {}

    /** {@return whether the znode was missing before} */
    static CompletableFuture<Boolean> create(AsyncClient async, String path, byte[] data, CreateOptions options) {
        CompletableFuture<Boolean> created =
                IdempotentWrite.repeat(() -> async.create(path, data, options).thenApply(made -> true));
        return Failures.ifRefused(created, ErrorCode.NODE_EXISTS, false);
    }

    /** {@return the names of the children, however long an outage lasts; none if the znode is missing} */
    static CompletableFuture<List<String>> children(ClientRuntime runtime, AsyncClient async, String path) {
        CompletableFuture<List<String>> names =
                throughOutages(runtime, () -> async.children(path, null).thenApply(Children::names));
        return Failures.ifRefused(names, ErrorCode.NO_NODE, List.of());
    }

    /**
     * Watches the znode of a process until its next change, however long an outage lasts. {@return whether it exists; if not, or
     * if it is persistent and so belongs to no process, there is no watch}
     */
    static CompletableFuture<Boolean> watch(ClientRuntime runtime, AsyncClient async, String path, Watcher watcher) {
        CompletableFuture<Boolean> there = throughOutages(
                runtime,
                () -> async.get(path, watcher)
                        .thenCompose(node -> node.stat().isEphemeral()
                                ? CompletableFuture.completedFuture(true)
                                : async.removeWatcher(path, watcher).thenApply(removed -> false)));
        return Failures.ifRefused(there, ErrorCode.NO_NODE, false);
    }

    /** Repeats a call however long an outage lasts, with pauses, because a server without a quorum refuses changes at once. */
    static <T> CompletableFuture<T> throughOutages(ClientRuntime runtime, Supplier<CompletableFuture<T>> call) {
        return throughOutages(runtime, 0, call);
    }

    private static <T> CompletableFuture<T> throughOutages(
            ClientRuntime runtime, int pauses, Supplier<CompletableFuture<T>> call) {
        return call.get()
                .exceptionallyCompose(failure -> Failures.mayPass(Failures.causeOf(failure))
                        ? Timers.delay(runtime, Backoff.delay(PAUSE_FIRST, PAUSE_MAX, pauses))
                                .thenCompose(over -> throughOutages(runtime, pauses + 1, call))
                        : CompletableFuture.failedFuture(failure));
    }
}

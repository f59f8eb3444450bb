package io.pinfold.groups;

import io.pinfold.ErrorCode;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.Children;
import io.pinfold.client.ClientRuntime;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.Watcher;
import io.pinfold.framework.Failures;
import io.pinfold.framework.IdempotentWrite;
import io.pinfold.internal.Attempts;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Calls that are repeated after a lost reply; most of them also for as long as an outage lasts. Stateless. */
final class RetryingCalls {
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
                Attempts.repeat(runtime, () -> async.children(path, null).thenApply(Children::names));
        return Failures.ifRefused(names, ErrorCode.NO_NODE, List.of());
    }

    /**
     * Watches the znode of a process until its next change, however long an outage lasts. {@return whether it exists; if not, or
     * if it is persistent and so belongs to no process, there is no watch}
     */
    static CompletableFuture<Boolean> watch(ClientRuntime runtime, AsyncClient async, String path, Watcher watcher) {
        CompletableFuture<Boolean> there = Attempts.repeat(
                runtime,
                () -> async.get(path, watcher)
                        .thenCompose(node -> node.stat().isEphemeral()
                                ? CompletableFuture.completedFuture(true)
                                : async.removeWatcher(path, watcher).thenApply(removed -> false)));
        return Failures.ifRefused(there, ErrorCode.NO_NODE, false);
    }
}

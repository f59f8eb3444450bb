package io.pinfold.config;

import io.pinfold.ConnectionLostException;
import io.pinfold.ErrorCode;
import io.pinfold.NoNodeException;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.PinfoldException;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.Node;
import io.pinfold.client.RecipeClient;
import io.pinfold.framework.Failures;
import io.pinfold.framework.SerialExecutor;
import io.pinfold.internal.Attempts;
import io.pinfold.internal.FailureKind;
import io.pinfold.internal.Futures;
import io.pinfold.internal.SyncedRead;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Reads and creates the znode of a value, and repeats this after temporary failures until the client's operation timeout
 * has passed. {@link ValueWriter} changes the znode, with the same executor and timeout. Thread-safe: has no
 * state.
 */
final class ValueZnode {
    private final RecipeClient client;
    private final String path;
    private final byte[] initial;
    private final SerialExecutor executor;

    /** @param initial the data with which it is created; must not be changed */
    ValueZnode(RecipeClient client, String path, byte[] initial, SerialExecutor executor) {
        this.client = client;
        this.path = path;
        this.initial = initial;
        this.executor = executor;
    }

    String path() {
        return path;
    }

    byte[] initial() {
        return initial;
    }

    SerialExecutor executor() {
        return executor;
    }

    ValueZnode(RecipeClient client, String path, byte[] initial) {
        this(client, path, initial, new SerialExecutor(client.runtime().callbackExecutor()));
    }

    /** {@return the data, or the initial data if the znode has none, including all earlier commits} */
    CompletableFuture<Node> read() {
        AsyncClient own = client.async(new SerialExecutor(client.runtime().callbackExecutor()));
        long begunNanos = client.runtime().nanoTime();
        CompletableFuture<Node> result = new CompletableFuture<>();
        Predicate<Throwable> isRetried = failure -> {
            boolean again =
                    (FailureKind.of(failure).isOutage() || failure instanceof NoNodeException) && !isLate(begunNanos);
            if (again) { // the next request would have a whole operation timeout of its own
                PinfoldException cause = withoutEffect(Failures.causeOf(failure));
                client.runtime().schedule(timeLeft(begunNanos), () -> result.completeExceptionally(cause));
            }
            return again;
        };
        var _ = Attempts.repeat(client.runtime(), isRetried, () -> readOrCreate(own))
                .whenComplete((node, failure) -> Futures.complete(
                        result, node, failure == null ? null : withoutEffect(Failures.causeOf(failure))));
        return result;
    }

    private CompletableFuture<Node> readOrCreate(AsyncClient calls) {
        return Failures.onRefusal(
                SyncedRead.get(calls, path),
                ErrorCode.NO_NODE,
                () -> create(calls).thenCompose(made -> SyncedRead.get(calls, path)));
    }

    /** Creates the znode unless it exists. */
    CompletableFuture<Boolean> create(AsyncClient calls) {
        return Failures.ifRefused(
                calls.create(path, initial, CreateOptions.PERSISTENT.withParents())
                        .thenApply(made -> true),
                ErrorCode.NODE_EXISTS,
                false);
    }

    /** {@return whether the client's operation timeout has passed} */
    boolean isLate(long sinceNanos) {
        return timeLeft(sinceNanos).compareTo(Duration.ZERO) <= 0;
    }

    private Duration timeLeft(long sinceNanos) {
        return client.runtime().operationTimeout().minusNanos(client.runtime().nanoTime() - sinceNanos);
    }

    /** {@return the exception for a caller whose value is unchanged, whether or not a znode was created for it} */
    PinfoldException withoutEffect(PinfoldException cause) {
        return cause instanceof OutcomeUnknownException
                ? new ConnectionLostException(
                        path, "No server answered the requests for " + path + ". Its value is unchanged")
                : cause;
    }
}

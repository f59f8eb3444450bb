package io.pinfold.locks;

import io.pinfold.ErrorCode;
import io.pinfold.ZnodePath;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.RecipeClient;
import io.pinfold.framework.Failures;
import io.pinfold.framework.Lease;
import io.pinfold.framework.SerialExecutor;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Requests and forces the release of places in one queue. Immutable. */
record LockRevocation(RecipeClient client, String directory) {
    /** The data that Apache Curator's {@code Revoker} writes. */
    private static final byte[] REVOKE = "__REVOKE__".getBytes(StandardCharsets.UTF_8);

    static boolean isRevocation(byte[] data) {
        return Arrays.equals(data, REVOKE);
    }

    /** {@return a listener for {@code PlaceTerms} that passes on requests for revocation} */
    static BiConsumer<Lease, byte[]> revocations(RecipeClient client, @Nullable Consumer<Lease> listener) {
        if (listener == null) {
            return (lease, data) -> {};
        }
        Executor callbacks = new SerialExecutor(client.runtime().callbackExecutor());
        return (lease, data) -> {
            if (isRevocation(data)) {
                callbacks.execute(() -> listener.accept(lease));
            }
        };
    }

    CompletableFuture<Boolean> requestRevocation(LockPlace place) {
        return found(calls(place).set(place.path(), REVOKE, -1));
    }

    CompletableFuture<Boolean> forceRelease(LockPlace place) {
        return found(calls(place).delete(place.path(), -1));
    }

    private AsyncClient calls(LockPlace place) {
        if (!ZnodePath.parent(place.path()).equals(directory)) {
            throw new IllegalArgumentException("The lock node " + place.path() + " does not belong to " + directory);
        }
        return client.async(new SerialExecutor(client.runtime().callbackExecutor()));
    }

    private static CompletableFuture<Boolean> found(CompletableFuture<?> call) {
        return Failures.unwrapped(Failures.ifRefused(call.thenApply(done -> true), ErrorCode.NO_NODE, false));
    }
}

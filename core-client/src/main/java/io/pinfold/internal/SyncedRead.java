package io.pinfold.internal;

import io.pinfold.Stat;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.Children;
import io.pinfold.client.Node;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Reads that see every write that was committed before the call. A recipe uses them to find out what became of a write
 * whose reply was lost, and wherever a lagging server must not decide the result.
 *
 * <p>The read is sent only after the {@code sync} has succeeded. Sending both at once is not enough: the sync may fail,
 * and after a lost connection each call is retried on its own, so the read may overtake it.
 */
public final class SyncedRead {
    private SyncedRead() {}

    /**
     * {@return the result of the reads; fails without reading if the sync fails}
     *
     * @param async makes the sync, and runs {@code reads} on its executor
     * @param path the path to sync, which need not exist
     * @param reads makes the reads
     * @param <T> the type of the result
     */
    public static <T> CompletableFuture<T> of(AsyncClient async, String path, Supplier<CompletableFuture<T>> reads) {
        return async.sync(path).thenCompose(synced -> reads.get());
    }

    /**
     * {@return the metadata of a znode, or empty if it does not exist}
     *
     * @param async makes the calls
     * @param path the znode
     */
    public static CompletableFuture<Optional<Stat>> exists(AsyncClient async, String path) {
        return of(async, path, () -> async.exists(path, null));
    }

    /**
     * {@return the data and metadata of a znode}
     *
     * @param async makes the calls
     * @param path the znode
     */
    public static CompletableFuture<Node> get(AsyncClient async, String path) {
        return of(async, path, () -> async.get(path, null));
    }

    /**
     * {@return the children of a znode}
     *
     * @param async makes the calls
     * @param path the znode
     */
    public static CompletableFuture<Children> children(AsyncClient async, String path) {
        return of(async, path, () -> async.children(path, null));
    }
}

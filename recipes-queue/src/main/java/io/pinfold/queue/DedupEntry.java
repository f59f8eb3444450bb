package io.pinfold.queue;

import io.pinfold.ErrorCode;
import io.pinfold.Stat;
import io.pinfold.client.Node;
import io.pinfold.framework.Failures;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The current state of a dedup key. Immutable.
 *
 * @param itemId the item with this key, or {@code null} if there is none
 * @param version the version of the key's znode if it outlived its item, otherwise {@link #NONE}
 */
record DedupEntry(@Nullable String itemId, int version) {
    static final int NONE = -1;
    private static final DedupEntry FREE = new DedupEntry(null, NONE);

    /**
     * Reads the state of a key. An item and its entry are deleted together, unless somebody deletes the item by hand.
     */
    static CompletableFuture<DedupEntry> read(QueueContext context, String key) {
        String path = context.layout().dedup(key);
        return Failures.ifRefused(
                context.async().get(path, null).thenCompose(node -> read(context, path, node)),
                ErrorCode.NO_NODE,
                FREE);
    }

    /** {@return the item with a key, if there is one; fails with NoNode if the key has no entry} */
    static CompletableFuture<Optional<Item>> findItem(QueueContext context, String key) {
        return context.async().get(context.layout().dedup(key), null).thenCompose(node -> findItem(context, node));
    }

    private static CompletableFuture<Optional<Item>> findItem(QueueContext context, Node entry) {
        byte[] data = entry.data();
        String id = data == null ? "" : new String(data, StandardCharsets.UTF_8);
        return new Buckets(context).find(id, entry.stat().mzxid());
    }

    private static CompletableFuture<DedupEntry> read(QueueContext context, String path, Node node) {
        return findItem(context, node)
                .thenCompose(item -> item.isPresent()
                        ? CompletableFuture.completedFuture(
                                new DedupEntry(item.get().id(), node.stat().version()))
                        : context.async().exists(path, null).thenApply(now -> withoutItem(node.stat(), now)));
    }

    /** An entry without an item remains, because no consumer will delete it. */
    private static DedupEntry withoutItem(Stat before, Optional<Stat> now) {
        return now.isPresent() && now.get().mzxid() == before.mzxid() ? new DedupEntry(null, before.version()) : FREE;
    }
}

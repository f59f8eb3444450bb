package io.pinfold.queue;

import io.pinfold.ErrorCode;
import io.pinfold.framework.BlockingRead;
import io.pinfold.framework.Codec;
import io.pinfold.framework.Failures;
import io.pinfold.internal.Futures;
import io.pinfold.internal.SyncedRead;
import io.pinfold.queue.format.Item;
import io.pinfold.queue.format.ItemBatches;
import io.pinfold.queue.format.KeyFilter;
import io.pinfold.queue.format.StoredItem;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/** One call of {@link WorkQueue#list}. It lists the names at once, and reads the data in batches as the caller needs it. */
record QueueListing(QueueContext context, KeyFilter filter) {
    <T> Stream<QueuedItem<T>> stream(Codec<T> codec) {
        Layout layout = context.layout();
        if (layout.isFlat()) {
            throw new UnsupportedOperationException(
                    "Cannot list " + layout.root() + ": it has one of Curator's formats; use inspect() instead");
        }
        List<Item> all = BlockingRead.await(
                () -> SyncedRead.of(context.async(), layout.items(), new QueueInspector(context)::items),
                layout.root());
        return ItemBatches.of(
                        all.stream().filter(filter::mayMatch).toList(),
                        some -> readAll(some, item -> context.async().exists(layout.item(item), null)))
                .flatMap(batch -> readAll(batch, this::read).stream())
                .flatMap(Optional::stream)
                .filter(filter::matches)
                .map(stored -> new QueuedItem<>(stored, codec));
    }

    private CompletableFuture<Optional<StoredItem>> read(Item item) {
        CompletableFuture<Optional<StoredItem>> stored = context.async()
                .get(context.layout().item(item), null)
                .thenApply(node -> Optional.of(new StoredItem(item, node.stat(), node::data)));
        return Failures.ifRefused(stored, ErrorCode.NO_NODE, Optional.empty());
    }

    private <R> List<R> readAll(List<Item> items, Function<Item, CompletableFuture<R>> read) {
        return BlockingRead.await(
                () -> Futures.map(items, read), context.layout().root());
    }
}

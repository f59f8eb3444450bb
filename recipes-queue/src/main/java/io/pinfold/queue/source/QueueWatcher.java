package io.pinfold.queue.source;

import io.pinfold.WatchEvent;
import io.pinfold.ZnodePath;
import io.pinfold.client.Subscription;
import io.pinfold.queue.format.QueueNames;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;

/**
 * Two persistent watches, on the items and on the claims, whose events update {@link ClaimableItems}. Confined to the
 * queue's executor.
 */
final class QueueWatcher {
    interface Listener {
        /** More items may be free, or the last free one is gone. */
        void changed();

        /** An item, a marker or the znode of a claim was deleted. */
        void deleted(String path);

        /** Another consumer has claimed a free item. */
        void foreignClaim();

        /** An item was claimed that was not free, for example because this consumer is trying to claim it. */
        void claimSeen(String marker);

        /** Events may have been missed. */
        void resync();

        /** The session has ended, and the watches with it. */
        void watchLost();
    }

    private final ClaimableItems claimable;
    private final Listener listener;
    private final SourceLayout layout;
    /** How the paths of items begin. */
    private final String belowItems;

    private final String claims;
    private final List<CompletableFuture<Subscription>> watches;
    private boolean closed;

    QueueWatcher(SourceEnvironment environment, ClaimableItems claimable, Listener listener) {
        this.claimable = claimable;
        this.listener = listener;
        this.layout = environment.layout();
        this.belowItems = ZnodePath.child(layout.items(), "");
        this.claims = layout.claims();
        this.watches =
                List.of(environment.watch(layout.items(), this::onEvent), environment.watch(claims, this::onEvent));
    }

    /** {@return a future that completes when both watches are set} */
    CompletableFuture<Void> established() {
        return CompletableFuture.allOf(watches.toArray(new CompletableFuture<?>[0]));
    }

    void close() {
        closed = true;
        for (CompletableFuture<Subscription> watch : watches) {
            var _ = watch.thenAccept(Subscription::close);
        }
    }

    private void onEvent(WatchEvent event) {
        if (closed) {
            return;
        }
        switch (event.type()) {
            case RESYNC -> listener.resync();
            case WATCH_LOST -> listener.watchLost();
            case NODE_CREATED -> onChange(event.path(), true);
            case NODE_DELETED -> {
                listener.deleted(event.path());
                onChange(event.path(), false);
            }
            case NODE_DATA_CHANGED, NODE_CHILDREN_CHANGED -> {}
        }
    }

    private void onChange(String path, boolean created) {
        if (ZnodePath.parent(path).equals(claims)) {
            onClaim(ZnodePath.name(path), created);
        } else if (path.startsWith(belowItems)) {
            onItem(path.substring(belowItems.length()).split("/", -1), created);
        }
    }

    private void onClaim(String name, boolean created) {
        if (!layout.isMarker(name)) {
            return;
        }
        if (!created) {
            claimable.markerRemoved(name);
            listener.changed();
        } else if (claimable.markerAdded(name)) {
            listener.foreignClaim();
        } else {
            listener.claimSeen(name);
        }
    }

    private void onItem(String[] parts, boolean created) {
        if (layout.isFlat()) {
            onItem(0, parts[0], created);
            return;
        }
        OptionalInt bucket = parts.length > 2 ? OptionalInt.empty() : QueueNames.bucketNumber(parts[0]);
        if (bucket.isEmpty()) {
            return;
        }
        if (parts.length == 2) {
            onItem(bucket.getAsInt(), parts[1], created);
        } else if (created) {
            claimable.bucketAdded(bucket.getAsInt());
        } else {
            claimable.bucketRemoved(bucket.getAsInt());
        }
    }

    private void onItem(int bucket, String name, boolean created) {
        if (created) {
            claimable.itemAdded(bucket, name);
        } else {
            claimable.itemRemoved(bucket, name);
        }
        listener.changed();
    }
}

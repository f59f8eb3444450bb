package io.pinfold.queue;

import io.pinfold.ErrorCode;
import io.pinfold.PinfoldException;
import io.pinfold.WatchEvent;
import io.pinfold.WatchMode;
import io.pinfold.ZnodePath;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.Subscription;
import io.pinfold.framework.Failures;
import io.pinfold.internal.Backoff;
import io.pinfold.internal.Futures;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Keeps {@link ClaimableItems} and {@link HeldClaims} up to date through two persistent watches, on the items and on the claims. It lists both
 * at the start and after each reconnection, and applies events in between. Confined to the queue's executor.
 */
final class QueueWatcher {
    /** Is told what callers may wait for. */
    interface Listener {
        /** The claimable items have changed. */
        void changed();

        /** Another client has claimed an item. */
        void foreignClaim();

        /** The servers refuse to let the client read the queue; the watcher has stopped. */
        void refused(PinfoldException cause);
    }

    private final QueueContext context;
    private final AsyncClient async;
    private final ClaimableItems claimable;
    private final HeldClaims heldClaims;
    private final Listener listener;
    private final Layout layout;
    private final String items;
    /** How the paths of items begin. */
    private final String belowItems;

    private final String claims;
    private final Backoff backoff = QueueContext.newBackoff();
    private final List<Subscription> watches = new ArrayList<>();
    private boolean started;
    private boolean isSuspended;
    private boolean itemsListed;
    /** The number of listings of the items so far; only the latest one counts. */
    private int listings;

    private boolean current;
    private boolean claimsListed;

    QueueWatcher(QueueContext context, ClaimableItems claimable, HeldClaims heldClaims, Listener listener) {
        this.context = context;
        this.async = context.async();
        this.claimable = claimable;
        this.heldClaims = heldClaims;
        this.listener = listener;
        this.layout = context.layout();
        this.items = layout.items();
        this.belowItems = ZnodePath.child(items, "");
        this.claims = layout.claims();
    }

    /** Starts watching, unless it has started already. */
    void start() {
        if (!started && !isSuspended) {
            started = true;
            watch(items);
            watch(claims);
        }
    }

    /**
     * {@return whether the copy has all items that were put before the last event} During a new listing, an item may
     * seem to be the first of its key although an earlier one is not known yet.
     */
    boolean isCurrent() {
        return itemsListed && claimsListed && current;
    }

    /** Stops watching until {@link #resume}. */
    void suspend() {
        isSuspended = true;
        stop();
    }

    void resume() {
        isSuspended = false;
        start();
    }

    /** The next waiter starts it again, which may succeed. */
    private void stop() {
        watches.forEach(Subscription::close);
        watches.clear();
        started = false;
        itemsListed = false;
        claimsListed = false;
        listings++;
    }

    // ---- watches ---------------------------------------------------------------------------------------------------

    private void watch(String path) {
        async.watch(path, WatchMode.PERSISTENT_RECURSIVE, this::onEvent).whenComplete((watch, failure) -> {
            if (failure != null) {
                again(failure, () -> watch(path));
            } else if (isSuspended) {
                watch.close();
            } else {
                watches.add(watch);
                resync(path); // only now: after a lost connection, a listing sent along could have been answered first
            }
        });
    }

    private void onEvent(WatchEvent event) {
        boolean created = event.type() == WatchEvent.Type.NODE_CREATED;
        if (event.type() == WatchEvent.Type.RESYNC) {
            resync(event.path());
        } else if (event.type() == WatchEvent.Type.WATCH_LOST) {
            beginAnew();
        } else if (created || event.type() == WatchEvent.Type.NODE_DELETED) {
            if (ZnodePath.parent(event.path()).equals(claims)) {
                onClaim(event.path(), created);
            } else if (event.path().startsWith(belowItems)) {
                onItem(event.path(), created);
            }
        }
    }

    /** If the client is closed, this fails, and the waiting callers are informed. */
    private void beginAnew() {
        if (started) {
            stop();
            start();
        }
    }

    private void resync(String path) {
        if (path.equals(items)) {
            listBuckets();
            heldClaims.checkAll();
        } else if (path.equals(claims)) {
            listClaims();
        }
    }

    private void onClaim(String path, boolean created) {
        String marker = ZnodePath.name(path);
        if (!layout.isMarker(marker)) {
            if (!created) {
                heldClaims.claimGone(path);
            }
        } else if (created) {
            claimable.markerAdded(marker);
            if (!context.markers().isUsed(path)) {
                listener.foreignClaim();
            }
        } else {
            heldClaims.markerGone(path);
            claimable.markerRemoved(marker);
            listener.changed();
        }
    }

    private void onItem(String path, boolean created) {
        String[] parts = path.substring(belowItems.length()).split("/");
        if (layout.isFlat()) {
            onItem(0, parts[0], path, created);
            return;
        }
        OptionalInt bucket = OwnLayout.bucketNumber(parts[0]);
        if (bucket.isEmpty()) {
            return;
        }
        int number = bucket.getAsInt();
        if (parts.length == 1 && created) {
            claimable.bucketAdded(number);
        } else if (parts.length == 1) {
            claimable.bucketRemoved(number);
        } else if (parts.length == 2) {
            onItem(number, parts[1], path, created);
        } else if (!created) {
            heldClaims.claimGone(path);
        }
    }

    private void onItem(int bucket, String name, String path, boolean created) {
        if (created) {
            claimable.itemAdded(bucket, name);
        } else {
            claimable.itemRemoved(bucket, name);
            if (layout.isFlat()) { // otherwise the claim's own znode was deleted before
                heldClaims.itemGone(path);
            }
        }
        listener.changed();
    }

    // ---- listings --------------------------------------------------------------------------------------------------

    private void listClaims() {
        listMarkers().whenComplete((done, failure) -> {
            if (failure != null) {
                again(failure, this::listClaims);
                return;
            }
            claimsListed = true;
            listed();
        });
    }

    CompletableFuture<Void> listMarkers() {
        return context.children(claims)
                .thenAccept(names -> claimable.markersListed(
                        names.stream().filter(layout::isMarker).toList()));
    }

    private void listBuckets() {
        listings++;
        current = false;
        listBuckets(listings);
    }

    private void listBuckets(int turn) {
        if (turn != listings) {
            return; // another listing was started
        }
        Failures.ifRefused(new Buckets(context).numbers(), ErrorCode.NO_NODE, List.of())
                .thenCompose(buckets -> {
                    claimable.bucketsListed(buckets);
                    return listItems(buckets);
                })
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        again(failure, () -> listBuckets(turn));
                    } else {
                        itemsListed = true;
                        current |= turn == listings;
                        listed();
                    }
                });
    }

    CompletableFuture<?> listItems(List<Integer> buckets) {
        return Futures.map(buckets, this::listItems);
    }

    private CompletableFuture<Void> listItems(int bucket) {
        return context.children(layout.bucket(bucket)).thenAccept(names -> claimable.itemsListed(bucket, names));
    }

    private void listed() {
        backoff.reset();
        listener.changed();
    }

    private void again(@Nullable Throwable failure, Runnable step) {
        PinfoldException cause = Failures.causeOf(failure);
        if (isSuspended) {
            return;
        }
        if (Failures.mayPass(cause)) {
            context.later(backoff.next(), step);
        } else {
            stop();
            listener.refused(cause);
        }
    }
}

package io.pinfold.locks;

import io.pinfold.ErrorCode;
import io.pinfold.NoNodeException;
import io.pinfold.PinfoldException;
import io.pinfold.Stat;
import io.pinfold.ZnodePath;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.Node;
import io.pinfold.client.RecipeClient;
import io.pinfold.client.Watcher;
import io.pinfold.framework.Failures;
import io.pinfold.framework.LivePlaces;
import io.pinfold.internal.Attempts;
import io.pinfold.locks.SemaphoreSizeStore.VersionedSize;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Waits until a semaphore has room for a caller that its queue has admitted. There is room if the granted permits, the wanted ones, and
 * one for each earlier waiter fit into the size. Only callers of a single permit are {@linkplain SinglePermitRanking admitted} while
 * there are earlier waiters.
 *
 * <p><b>The permits are counted only after the replies about the earlier waiters and the size have arrived.</b> Sending the reads in that
 * order is not enough, because each is retried on its own after a lost connection. With this rule, consider the holders that were granted
 * under the current size, and the last of them in the queue. It has seen each other holder either as an earlier waiter, or else as a
 * permit, because a permit is created only while its waiter's node exists. The creation also checks the version of the size.
 * {@code SemaphoreModelTest} explores all interleavings of this protocol.
 *
 * <p>Only the first waiter watches the permits and the size. Each other one watches an earlier waiter.
 *
 * <p>Confined to the executor of its {@link PermitAttempt}.
 */
final class FreePermits {
    /** How long a full semaphore must remain unchanged before the server has to confirm all its permits. */
    private static final Duration CONFIRM_AFTER = Duration.ofSeconds(1);

    /** The attempt that waits. */
    interface Caller {
        /** {@return the size in its znode; null if the caller cannot use it, and has ended this wait} */
        SemaphoreSize.@Nullable Stored decode(Node node);

        /** There is room, unless the size has changed since it had this version. */
        void onRoom(int sizeVersion, boolean isDirectoryMissing);

        /** There is no room. {@return whether the caller keeps waiting} */
        boolean onFull();

        /** The room that is left may be needed by earlier waiters. */
        void onBehindOthers();

        /** Another client has deleted the size. */
        void onSizeMissing();

        /** A read has failed. */
        void onFailure(PinfoldException cause);
    }

    /** @param granted the names of the permits; empty if their directory is missing */
    private record Listing(Node size, Optional<List<String>> granted) {}

    private final SemaphoreOptions options;
    private final int wanted;
    private final AsyncClient async;
    private final Attempts attempts;
    private final LivePlaces livePlaces;
    private final Caller caller;
    private final Watcher watcher = event -> changed();

    /** The size as it was read before the current count was sent. */
    private VersionedSize size;
    /** The waiters that may still come before this caller. */
    private List<String> earlier = List.of();

    private List<String> watchedPaths = List.of();
    /** Whether no read is under way, so that the next event starts one. */
    private boolean isIdle;
    /** Whether an event has arrived since the current read was sent. */
    private boolean isStale;

    /** @param size a size whose reply has arrived */
    FreePermits(
            RecipeClient client,
            SemaphoreOptions options,
            int wanted,
            AsyncClient async,
            Attempts attempts,
            VersionedSize size,
            Caller caller) {
        this.options = options;
        this.wanted = wanted;
        this.async = async;
        this.attempts = attempts;
        this.livePlaces = LivePlaces.of(client);
        this.size = size;
        this.caller = caller;
    }

    /**
     * Begins to wait.
     *
     * @param earlierWaiters the names of the nodes before the caller's, from a listing whose reply has arrived
     * @param hasWaited whether the caller had to wait in the queue, so that the semaphore is probably full
     */
    void begin(List<String> earlierWaiters, boolean hasWaited) {
        earlier = earlierWaiters;
        if (hasWaited && earlier.isEmpty()) {
            listAsFirst();
        } else {
            count();
        }
    }

    /** Reads again after a failure. It counts first, because that also works at the server's limit of watches. */
    void retry() {
        if (earlier.isEmpty()) {
            count();
        } else {
            refresh();
        }
    }

    private void refresh() {
        if (earlier.isEmpty()) {
            listAsFirst();
            return;
        }
        stop();
        read(livePlaces.among(async, options.locks(), earlier), live -> begin(live, true));
    }

    /** Reads again after the size has changed, or the directory of the permits was created or deleted. */
    void refreshAfterConflict() {
        stop();
        read(async.get(options.size().path(), null), node -> {
            if (adopt(node)) {
                count(); // there was room even for the waiters that have left by now
            }
        });
    }

    /** Ignores the outstanding replies, and removes the watches. */
    void stop() {
        beginRead();
        for (String path : watchedPaths) {
            var _ = async.removeWatcher(path, watcher);
        }
        watchedPaths = List.of();
    }

    /** {@return a future of whether the granted permits alone leave room} It decides only how long a caller with a timeout waits. */
    CompletableFuture<Boolean> seemFree() {
        return async.children(options.leases(), null).thenCompose(children -> areFree(children.names(), false));
    }

    /** Counts the children without listing them, which is enough unless the semaphore is full. */
    private void count() {
        beginRead();
        read(async.exists(options.leases(), null), leases -> {
            int free = size.stored().now() - leases.map(Stat::numChildren).orElse(0);
            if (free >= earlier.size() + wanted) {
                caller.onRoom(size.version(), leases.isEmpty());
            } else if (earlier.isEmpty()) {
                listAsFirst();
            } else {
                caller.onBehindOthers();
                // With free permits, several waiters are served together, so this one need not wait for all of them.
                watchWaiter(earlier.get(Math.max(earlier.size() - Math.max(free, 1), earlier.size() / 2)));
            }
        });
    }

    private void watchWaiter(String name) {
        String path = ZnodePath.child(options.locks(), name);
        watchedPaths = List.of(path);
        CompletableFuture<Boolean> isLive =
                async.get(path, watcher).thenApply(node -> node.stat().isEphemeral());
        read(Failures.ifRefused(isLive, ErrorCode.NO_NODE, false), live -> {
            isStale |= !live;
            awaitEvent();
        });
    }

    private void listAsFirst() {
        beginRead();
        watchedPaths = List.of(options.size().path(), options.leases());
        CompletableFuture<Node> sizeNode = async.get(options.size().path(), watcher);
        CompletableFuture<Optional<List<String>>> granted = Failures.ifRefused(
                async.children(options.leases(), watcher).thenApply(children -> Optional.of(children.names())),
                ErrorCode.NO_NODE,
                Optional.empty());
        read(sizeNode.thenCombine(granted, Listing::new), listing -> {
            VersionedSize before = size;
            if (!adopt(listing.size())) {
                return;
            }
            if (size.equals(before)) {
                compare(listing, false);
            } else {
                listAsFirst(); // later waiters may have been granted permits under the former size after this listing
            }
        });
    }

    /** {@return whether the caller continues with the size in this znode} */
    private boolean adopt(Node node) {
        SemaphoreSize.Stored stored = caller.decode(node);
        if (stored == null) {
            return false;
        }
        size = new VersionedSize(stored, node.version());
        return true;
    }

    private void compare(Listing listing, boolean isConfirmed) {
        read(areFree(listing.granted().orElse(List.of()), isConfirmed), free -> {
            if (free) {
                caller.onRoom(size.version(), listing.granted().isEmpty());
                return;
            }
            if (caller.onFull() && !isConfirmed) {
                // A permit that the client remembers may have been replaced by a persistent znode, and no event would
                // follow.
                attempts.later(CONFIRM_AFTER, () -> {
                    isIdle = false;
                    compare(listing, true);
                });
            }
            awaitEvent();
        });
    }

    /**
     * {@return a future of whether enough permits are free} Znodes with such names that no process has do not count.
     *
     * @param isConfirmed whether the server must confirm each permit, even if the client knew it a moment ago
     */
    private CompletableFuture<Boolean> areFree(List<String> granted, boolean isConfirmed) {
        List<String> names = granted.stream()
                .filter(name -> SemaphoreOptions.LEASE_NAMES.sequence(name).isPresent())
                .toList();
        int allowed = size.stored().now() - wanted;
        if (names.size() <= allowed) {
            return CompletableFuture.completedFuture(true);
        }
        CompletableFuture<List<String>> held = isConfirmed
                ? livePlaces.among(async, options.leases(), names)
                : livePlaces.lately(async, options.leases(), names);
        return held.thenApply(permits -> permits.size() <= allowed);
    }

    private void beginRead() {
        attempts.cancel();
        isIdle = false;
        isStale = false;
    }

    private <T> void read(CompletableFuture<T> request, Consumer<T> next) {
        var _ = attempts.await(request).whenComplete((result, failure) -> {
            if (failure == null) {
                next.accept(result);
            } else if (Failures.causeOf(failure) instanceof NoNodeException) {
                caller.onSizeMissing();
            } else {
                caller.onFailure(Failures.causeOf(failure));
            }
        });
    }

    private void awaitEvent() {
        attempts.succeeded();
        isIdle = true;
        if (isStale) {
            refresh();
        }
    }

    private void changed() {
        isStale = true;
        if (isIdle) {
            refresh();
        }
    }
}

package io.pinfold.election;

import io.pinfold.NoNodeException;
import io.pinfold.Stat;
import io.pinfold.ZnodePath;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.Children;
import io.pinfold.client.Node;
import io.pinfold.client.Watcher;
import io.pinfold.framework.PlaceNames;
import io.pinfold.internal.Attempts;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Finds the leader with one watch: on the leader's znode or, while there is none, on the directory. It sees the leader
 * at the time of each read; a term that has ended by then is skipped.
 *
 * <p>Confined to its observer's executor.
 */
final class CurrentLeaderWatcher extends LeaderWatcher {
    private final Watcher watcher = event -> findLeader();
    /** Each search is one round. The observer retries in it, and closes it. */
    private final Attempts search;

    private boolean closed;
    /** The path of the watch, if there is one. */
    private @Nullable String watched;

    CurrentLeaderWatcher(AsyncClient async, Attempts search, String path, PlaceNames names, Reports reports) {
        super(async, path, names, reports);
        this.search = search;
    }

    @Override
    void findLeader() {
        if (!closed) {
            search.cancel();
            search.await(async.children(path, null))
                    .whenComplete((listing, failure) -> onListed(false, listing, failure));
        }
    }

    @Override
    void close() {
        closed = true;
        if (watched != null) {
            async.removeWatcher(watched, watcher);
        }
    }

    private void onListed(boolean watching, @Nullable Children listing, @Nullable Throwable failure) {
        if (listing == null) {
            if (failure instanceof NoNodeException) {
                watched = path;
                search.await(async.exists(path, watcher))
                        .whenComplete((stat, missed) -> onDirectoryChecked(stat, missed));
            } else {
                reports.failed(failure);
            }
            return;
        }
        readFirst(watching, names.inOrder(listing.names()));
    }

    private void readFirst(boolean watching, List<String> queue) {
        if (!queue.isEmpty()) {
            watched = ZnodePath.child(path, queue.get(0));
            search.await(async.get(watched, watcher))
                    .whenComplete((node, missed) -> onRead(watching, queue, node, missed));
        } else if (watching) {
            reports.saw(Optional.empty());
        } else {
            // The directory is only watched while it is empty, because each arrival would otherwise wake all observers.
            watched = path;
            search.await(async.children(path, watcher)).whenComplete((again, missed) -> onListed(true, again, missed));
        }
    }

    private void onDirectoryChecked(@Nullable Optional<Stat> stat, @Nullable Throwable failure) {
        if (stat == null) {
            reports.failed(failure);
        } else if (stat.isPresent()) {
            findLeader();
        } else {
            reports.saw(Optional.empty());
        }
    }

    private void onRead(boolean watching, List<String> queue, @Nullable Node node, @Nullable Throwable failure) {
        if (node != null && !node.stat().isEphemeral()) { // left by a copy of the tree; no candidate has it
            async.removeWatcher(node.path(), watcher);
            readFirst(watching, queue.subList(1, queue.size()));
        } else if (node != null) {
            reports.saw(Optional.of(ObservedLeader.leader(node)));
        } else if (failure instanceof NoNodeException) {
            findLeader();
        } else {
            reports.failed(failure);
        }
    }
}

package io.pinfold.election;

import io.pinfold.PinfoldException;
import io.pinfold.ZnodePath;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.Children;
import io.pinfold.client.ClientRuntime;
import io.pinfold.client.Node;
import io.pinfold.client.RecipeClient;
import io.pinfold.client.Watcher;
import io.pinfold.framework.Lease;
import io.pinfold.internal.Attempts;
import io.pinfold.internal.Futures;
import io.pinfold.internal.Timers;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Makes the chosen successor the next in the queue. It writes the successor's name into the leader's znode, which the
 * next candidate watches; unless that candidate is the successor, it goes to the end of the queue. This repeats until
 * the successor is next.
 *
 * <p>Confined to {@code executor}; completing the result from outside stops the transfer.
 */
final class LeadershipTransfer {
    private final AsyncClient async;
    private final ClientRuntime runtime;
    private final Executor executor;
    private final Attempts attempts;
    private final ElectionLayout layout;
    private final String directory;
    private final Lease lease;
    private final LeaderZnode znode;
    private final String successor;
    private final CompletableFuture<Boolean> ready = new CompletableFuture<>();
    private final Watcher watcher = event -> listQueue();

    private final Map<String, String> idsByName = new HashMap<>();
    /** Persistent znodes with names of places; no candidate has them. */
    private final Set<String> noPlaces = new HashSet<>();

    private boolean asked;

    LeadershipTransfer(
            RecipeClient client,
            Executor executor,
            ElectionSettings settings,
            Lease lease,
            LeaderZnode znode,
            String successor) {
        this.async = client.async(executor);
        this.runtime = client.runtime();
        this.executor = executor;
        this.attempts = new Attempts(runtime, executor);
        this.layout = settings.layout();
        this.directory = settings.path();
        this.lease = lease;
        this.znode = znode;
        this.successor = successor;
    }

    /** {@return whether the successor is next; completes on {@code executor}} */
    CompletableFuture<Boolean> prepare(Duration timeout) {
        ClientRuntime.Cancellable timer = Timers.schedule(runtime, timeout, executor, () -> ready.complete(false));
        ready.whenComplete((next, failure) -> {
            timer.cancel();
            executor.execute(() -> cleanUp(Boolean.TRUE.equals(next)));
        });
        executor.execute(this::listQueue);
        return ready;
    }

    private void cleanUp(boolean prepared) {
        attempts.cancel();
        async.removeWatcher(directory, watcher);
        if (asked && !prepared) {
            takeBack();
        }
    }

    /**
     * Removes the successor's name, and tries again until that is done or the term is over. With the name of a candidate
     * that has left, all others would go to the end of the queue again and again.
     */
    private void takeBack() {
        znode.change(said -> said.successor().equals(successor) ? said.withSuccessor("") : said)
                .whenComplete((written, failure) -> executor.execute(() -> {
                    if (failure != null && !lease.isOver()) {
                        attempts.retry(failure, this::takeBack);
                    }
                }));
    }

    private void listQueue() {
        if (ready.isDone()) {
            return;
        }
        attempts.cancel();
        attempts.await(async.children(directory, watcher)).whenComplete(this::onListed);
    }

    private void onListed(@Nullable Children listing, @Nullable Throwable failure) {
        if (ready.isDone()) {
            return;
        }
        if (listing == null) {
            ready.completeExceptionally(failure == null ? znode.leaderNoMore() : failure);
            return;
        }
        List<String> queue = layout.names().inOrder(listing.names());
        int at = queue.indexOf(ZnodePath.name(lease.path()));
        if (at < 0) {
            ready.completeExceptionally(znode.leaderNoMore());
            return;
        }
        List<String> behind = queue.subList(at + 1, queue.size());
        List<String> unknown =
                behind.stream().filter(name -> !idsByName.containsKey(name)).toList();
        CompletableFuture<?> reads = Futures.map(
                unknown,
                name -> async.get(ZnodePath.child(directory, name), null)
                        .handle((node, missed) -> remember(name, node, missed)));
        attempts.await(reads).whenComplete((nothing, missed) -> onRead(behind));
    }

    private @Nullable Void remember(String name, @Nullable Node node, @Nullable Throwable failure) {
        if (node != null) {
            byte[] data = node.data();
            if (!node.stat().isEphemeral()) {
                noPlaces.add(name);
            }
            idsByName.put(name, data == null ? "" : CandidateData.of(data).id());
        } else if (!(failure instanceof io.pinfold.NoNodeException) && failure instanceof PinfoldException cause) {
            ready.completeExceptionally(cause);
        }
        return null;
    }

    private void onRead(List<String> behind) {
        if (ready.isDone()) {
            return;
        }
        // A candidate that has left has no name; its departure leads to another check.
        List<String> ids = behind.stream()
                .filter(name -> !noPlaces.contains(name))
                .map(name -> idsByName.getOrDefault(name, ""))
                .toList();
        if (!ids.contains(successor)) {
            ready.complete(false);
        } else if (ids.get(0).equals(successor)) {
            ready.complete(true);
        } else if (!asked) {
            asked = true;
            znode.change(said -> said.withSuccessor(successor)).whenComplete((written, failure) -> {
                if (failure instanceof CuratorLatchWaitingException) {
                    ready.complete(false);
                } else if (failure != null) {
                    ready.completeExceptionally(failure);
                }
            });
        }
    }
}

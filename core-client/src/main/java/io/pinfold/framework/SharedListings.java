package io.pinfold.framework;

import io.pinfold.client.AsyncClient;
import io.pinfold.client.RecipeClient;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Lists directories for all contenders of a client. Each directory has one listing under way; requests in the meantime
 * share the next one. A listing is always sent after it was requested, so it contains earlier creations of the same
 * client.
 *
 * <p>Thread-safe: guarded by a lock, which is not held during calls and callbacks.
 */
final class SharedListings {
    private final AsyncClient async;
    private final ReentrantLock lock = new ReentrantLock();
    /** By directory, while it is being listed: the future for requests since that listing was sent. */
    private final Map<String, CompletableFuture<PlaceListing>> next = new HashMap<>();

    private SharedListings(RecipeClient client) {
        this.async = client.async(Runnable::run);
    }

    static SharedListings of(RecipeClient client) {
        return client.runtime().shared(SharedListings.class, () -> new SharedListings(client));
    }

    /** {@return the children of a directory; completes on the client's I/O thread, so pass it on at once} */
    CompletableFuture<PlaceListing> list(String directory) {
        CompletableFuture<PlaceListing> answer = new CompletableFuture<>();
        lock.lock();
        try {
            if (next.containsKey(directory)) {
                return next.computeIfAbsent(directory, key -> answer);
            }
            next.put(directory, null);
        } finally {
            lock.unlock();
        }
        send(directory, answer);
        return answer;
    }

    private void send(String directory, CompletableFuture<PlaceListing> answer) {
        async.children(directory, null).whenComplete((children, failure) -> {
            CompletableFuture<PlaceListing> waiting = takeNext(directory);
            if (waiting != null) {
                send(directory, waiting);
            }
            if (children == null) {
                answer.completeExceptionally(failure);
            } else {
                answer.complete(new PlaceListing(children.names()));
            }
        });
    }

    private @Nullable CompletableFuture<PlaceListing> takeNext(String directory) {
        lock.lock();
        try {
            CompletableFuture<PlaceListing> waiting = next.remove(directory);
            if (waiting != null) {
                next.put(directory, null);
            }
            return waiting;
        } finally {
            lock.unlock();
        }
    }
}

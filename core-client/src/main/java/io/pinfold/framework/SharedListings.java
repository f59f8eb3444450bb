package io.pinfold.framework;

import io.pinfold.client.AsyncClient;
import io.pinfold.client.RecipeClient;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Lists directories for all contenders of a client. Each directory has one listing under way; requests in the meantime
 * share the next one. A listing is always sent after it was requested, so it contains earlier creations of the same
 * client.
 *
 * <p>Thread-safe.
 */
final class SharedListings {
    /** Marks a directory that is being listed, while nobody waits for the next listing. Never completes. */
    private static final CompletableFuture<PlaceListing> NOBODY_WAITS = new CompletableFuture<>();

    private final AsyncClient async;
    /** By directory, while it is being listed: the future for requests since that listing was sent. */
    private final Map<String, CompletableFuture<PlaceListing>> next = new ConcurrentHashMap<>();

    private SharedListings(RecipeClient client) {
        this.async = client.async(Runnable::run);
    }

    static SharedListings of(RecipeClient client) {
        return client.runtime().shared(SharedListings.class, () -> new SharedListings(client));
    }

    /** {@return the children of a directory; completes on the client's I/O thread, so pass it on at once} */
    CompletableFuture<PlaceListing> list(String directory) {
        CompletableFuture<PlaceListing> answer = new CompletableFuture<>();
        CompletableFuture<PlaceListing> shared =
                next.merge(directory, NOBODY_WAITS, (waiting, unused) -> waiting == NOBODY_WAITS ? answer : waiting);
        if (shared != NOBODY_WAITS) {
            return shared;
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

    /** Only the listing under way replaces a waiting future, so it cannot change between these two steps. */
    private @Nullable CompletableFuture<PlaceListing> takeNext(String directory) {
        return next.remove(directory, NOBODY_WAITS) ? null : next.put(directory, NOBODY_WAITS);
    }
}

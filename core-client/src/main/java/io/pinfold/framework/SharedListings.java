package io.pinfold.framework;

import static io.pinfold.internal.core.CallInternals.YOUNGEST;

import io.pinfold.client.AsyncClient;
import io.pinfold.client.Children;
import io.pinfold.client.RecipeClient;
import io.pinfold.internal.Internals;
import io.pinfold.internal.core.CallInternals;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Lists directories for all contenders of a client. Each directory has one batch of listings in flight, and requests in
 * the meantime form the next batch. A listing is always sent after it was requested, so it contains earlier creations of
 * the same client.
 *
 * <p>A contender may ask for only a <em>window</em>: its own znode and the few before it. ZooKeeper answers that
 * with all children, so a thousand waiters that reconnect to it must not each send a request. A batch therefore sends
 * several windows only if the directory's previous window was answered partially, and otherwise shares one full
 * listing. That evidence is dropped whenever the directory is idle, so a new connection has to supply it again.
 *
 * <p>Thread-safe: guarded by a lock, which is not held while a request is sent or a future completes.
 */
final class SharedListings {
    /** The number of children in the window of one contender. */
    static final int WINDOW = 8;

    /** Limits the full listings that a batch causes if it is repeated on ZooKeeper after a lost connection. */
    static final int MAX_WINDOWS = 16;

    /** Stands for a full listing where the last child of a window is expected. No child can have this name. */
    private static final String ALL = "/";

    /** The requests for one directory that are sent together. */
    private static final class Batch {
        /** By the child at which the listing ends. */
        private final Map<String, CompletableFuture<PlaceListing>> answers = new LinkedHashMap<>();
        /** How many contenders share the window of the youngest children. */
        private int newcomers;

        /** The largest window that was requested. */
        private int window;

        CompletableFuture<PlaceListing> add(String last, int size) {
            window = Math.max(window, size);
            newcomers += last.equals(YOUNGEST) ? 1 : 0;
            return answers.computeIfAbsent(last, key -> new CompletableFuture<>());
        }

        int limit(String last) {
            return last.equals(YOUNGEST) ? window - 1 + newcomers : window;
        }
    }

    private final AsyncClient async;
    private final ReentrantLock lock = new ReentrantLock();
    /** By directory, while it is being listed: the requests since its current batch was sent. */
    private final Map<String, Batch> next = new HashMap<>();

    private SharedListings(RecipeClient client) {
        this.async = client.async(Runnable::run);
    }

    static SharedListings of(RecipeClient client) {
        return client.runtime().shared(SharedListings.class, () -> new SharedListings(client));
    }

    /** {@return the children of a directory; completes on the client's I/O thread, so pass it on at once} */
    CompletableFuture<PlaceListing> list(String directory) {
        return listUpTo(directory, ALL);
    }

    /**
     * {@return like {@link #list}, but perhaps only a window}
     *
     * @param last the child at which the window ends, or {@link CallInternals#YOUNGEST}
     */
    CompletableFuture<PlaceListing> listUpTo(String directory, String last) {
        return listUpTo(directory, last, WINDOW);
    }

    /** {@return like {@link #listUpTo(String, String)}, with a window of at least this size} */
    CompletableFuture<PlaceListing> listUpTo(String directory, String last, int size) {
        lock.lock();
        try {
            Batch waiting = next.get(directory);
            if (waiting != null) {
                return waiting.add(last, size);
            }
            next.put(directory, new Batch());
        } finally {
            lock.unlock();
        }
        Batch alone = new Batch();
        CompletableFuture<PlaceListing> answer = alone.add(last, size);
        send(directory, alone, false);
        return answer;
    }

    /** @param wasPartial whether the server answered the directory's previous window with only some children */
    private void send(String directory, Batch batch, boolean wasPartial) {
        if (batch.answers.containsKey(ALL) || batch.answers.size() > (wasPartial ? MAX_WINDOWS : 1)) {
            var unused = async.children(directory, null).whenComplete((children, failure) -> {
                sendNext(directory, wasPartial);
                complete(batch.answers.values(), children, failure, Integer.MAX_VALUE);
            });
            return;
        }
        int remaining = batch.answers.size();
        for (var window : batch.answers.entrySet()) {
            boolean endsBatch = --remaining == 0;
            int limit = batch.limit(window.getKey());
            var unused = listWindow(directory, window.getKey(), limit).whenComplete((children, failure) -> {
                if (endsBatch) {
                    sendNext(directory, children != null && isPartial(children));
                }
                complete(List.of(window.getValue()), children, failure, limit);
            });
        }
    }

    private CompletableFuture<Children> listWindow(String directory, String last, int limit) {
        return Internals.of(async)
                .childrenUpTo(directory, last, limit, (names, stat) -> new Children(directory, names, stat));
    }

    private void sendNext(String directory, boolean wasPartial) {
        Batch batch;
        lock.lock();
        try {
            batch = next.remove(directory);
            if (batch == null || batch.answers.isEmpty()) {
                return;
            }
            next.put(directory, new Batch());
        } finally {
            lock.unlock();
        }
        send(directory, batch, wasPartial);
    }

    private static void complete(
            Collection<CompletableFuture<PlaceListing>> answers,
            @Nullable Children children,
            Throwable failure,
            int limit) {
        if (children == null) {
            answers.forEach(answer -> answer.completeExceptionally(failure));
        } else {
            PlaceListing listing =
                    new PlaceListing(children.names(), limit, children.stat().numChildren());
            answers.forEach(answer -> answer.complete(listing));
        }
    }

    private static boolean isPartial(Children children) {
        return children.names().size() < children.stat().numChildren();
    }
}

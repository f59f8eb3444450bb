package io.pinfold.queue.source;

import io.pinfold.client.ClientRuntime;
import io.pinfold.client.Subscription;
import io.pinfold.client.Watcher;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Everything that an {@link ItemSource} needs from outside. Replies, events and timers arrive on the queue's executor. */
public interface SourceEnvironment {
    SourceLayout layout();

    /** {@return a monotonic clock in nanoseconds} */
    long now();

    /** {@return a random number below a limit} */
    int random(int limit);

    ClientRuntime.Cancellable later(Duration delay, Runnable task);

    /** {@return an object that stays the same until the client has a new session} */
    Object session();

    /** {@return the names of a znode's children; none if the znode is missing} */
    CompletableFuture<List<String>> children(String path);

    /**
     * The versions of a znode, which are 0 if it is missing.
     *
     * @param data how often its data was written
     * @param children how often a child was created or deleted
     */
    record Versions(int data, int children) {}

    CompletableFuture<Versions> versions(String path);

    /** {@return a persistent watch on a znode and all its descendants} */
    CompletableFuture<Subscription> watch(String path, Watcher watcher);
}

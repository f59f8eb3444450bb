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

    /** {@return how often a child of a znode was created or deleted; 0 if the znode is missing} */
    CompletableFuture<Integer> childVersion(String path);

    /** {@return a persistent watch on a znode and all its descendants} */
    CompletableFuture<Subscription> watch(String path, Watcher watcher);
}

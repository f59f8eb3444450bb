package io.pinfold.groups;

import io.pinfold.ZnodePath;
import io.pinfold.client.Blocking;
import io.pinfold.client.ClientRuntime;
import io.pinfold.client.RecipeClient;
import io.pinfold.internal.Timers;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns of resources that this member lists, but that no member of the settled group requests. Such a resource has no
 * znode. Confined to the partitioner's executor.
 */
final class OwnerlessCheck {
    private static final Logger LOG = LoggerFactory.getLogger(Partitioner.class);

    /** By then, the servers have deleted the empty container that an earlier owner has left behind. */
    private static final Duration AFTER_SETTLING = Duration.ofMinutes(2);

    private final RecipeClient client;
    private final Executor executor;
    private final String path;
    private final Set<String> resources;
    private final Duration delay;

    private ClientRuntime.Cancellable timer = () -> {};

    /** Counts the cancellations, each of which outdates a check that is under way. */
    private long generation;

    OwnerlessCheck(RecipeClient client, Executor executor, String path, Set<String> resources, Duration settlingTime) {
        this.client = client;
        this.executor = executor;
        this.path = path;
        this.resources = resources;
        this.delay = AFTER_SETTLING.plusNanos(Blocking.toNanos(settlingTime));
    }

    /** Schedules the check anew, because the group has changed. */
    void restart() {
        cancel();
        long expected = generation;
        timer = Timers.schedule(client.runtime(), delay, executor, () -> check(expected));
    }

    void cancel() {
        generation++;
        timer.cancel();
    }

    private void check(long expected) {
        var _ = RetryingCalls.children(client.runtime(), client.async(executor), ZnodePath.child(path, "resources"))
                .thenAcceptAsync(
                        requested -> {
                            if (generation == expected) {
                                warnOfOthers(requested);
                            }
                        },
                        executor);
    }

    private void warnOfOthers(List<String> requested) {
        TreeSet<String> ownerless = new TreeSet<>(resources);
        requested.forEach(ownerless::remove);
        if (!ownerless.isEmpty()) {
            LOG.warn(
                    "partitions-without-owner path={} count={} first={} reason=no member has requested these resources."
                            + " Check that all members list the same resources",
                    path,
                    ownerless.size(),
                    ownerless.first());
        }
    }
}

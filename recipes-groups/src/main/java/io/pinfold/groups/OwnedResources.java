package io.pinfold.groups;

import io.pinfold.client.RecipeClient;
import io.pinfold.client.Session;
import io.pinfold.framework.Lease;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The resources of a {@link Partitioner} that are assigned and not yet revoked, with their leases. Thread-safe. */
final class OwnedResources {
    private final RecipeClient client;
    private final Map<String, Lease> leases = new ConcurrentHashMap<>();
    /** The thread that is running {@code onRevoking}. There is at most one, because the listeners run one at a time. */
    private volatile @Nullable Thread revoking;

    OwnedResources(RecipeClient client) {
        this.client = client;
    }

    void add(Partition partition) {
        leases.put(partition.resource(), partition.lease());
    }

    void remove(String resource) {
        leases.remove(resource);
    }

    /** Runs the listener that stops the work on a resource, and then removes the resource. */
    void revoke(String resource, Runnable listener) {
        revoking = Thread.currentThread();
        try {
            listener.run();
        } finally {
            revoking = null;
            remove(resource);
        }
    }

    /** {@return the answer of {@link Partitioner#owned} for the calling thread} */
    Set<String> names() {
        boolean includesLost = Thread.currentThread().equals(revoking);
        return leases.entrySet().stream()
                .filter(resource -> includesLost || !isLossFinal(resource.getValue()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * A lease that has answered {@code LOST} after a step of the clock ends unless it is asked again, so it is not asked
     * while a server may still confirm the session. It is {@code remaining()} that notices such a step.
     */
    private boolean isLossFinal(Lease lease) {
        Session session = client.session();
        return session.remaining().isZero() && session.isInDoubt()
                ? lease.lost().isDone()
                : lease.isOver();
    }
}

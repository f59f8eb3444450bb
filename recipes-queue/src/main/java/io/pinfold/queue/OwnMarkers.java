package io.pinfold.queue;

import io.pinfold.Stat;
import io.pinfold.client.RecipeClient;
import io.pinfold.internal.core.Namespace;
import io.pinfold.queue.format.Item;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The markers that the claims of one client have or are creating, whichever {@link WorkQueue} and namespace makes them. A marker of this
 * client's session that is not among them was left by an attempt whose reply was lost.
 *
 * <p>This class also measures how much of the session the claims take. Apache ZooKeeper writes the paths of all ephemeral znodes of a
 * session into the transaction that ends it, and cannot start again if that has more than 2 MB (ZOOKEEPER-4306). The limits leave room
 * for long keys, for a chroot and for other recipes. Thread-safe.
 */
final class OwnMarkers {
    /** What a claim counts at least. */
    private static final int MIN_CLAIM_BYTES = 200;
    /** What the two paths of a claim have besides their directories. */
    private static final int NAME_BYTES = 150;

    private static final int CROWDED_BYTES = 2_000 * MIN_CLAIM_BYTES;
    private static final int FULL_BYTES = 4_000 * MIN_CLAIM_BYTES;

    /**
     * The markers of all namespaces.
     *
     * @param uses the number of attempts and claims, by the absolute path of their marker
     * @param claims the markers of the claims
     * @param bytes the size of the paths of the attempts and claims
     */
    private record All(Map<String, Integer> uses, Set<Marker> claims, AtomicLong bytes) {}

    /** The claims of a batch share their token, which is the czxid of their markers. */
    private record Marker(String name, long token) {}

    private final Namespace namespace;
    private final All all;
    private final int claimBytes;

    OwnMarkers(RecipeClient client, Layout layout) {
        this.namespace = client.runtime().shared(Namespace.class, Namespace::new);
        this.all = namespace.clientWide(
                All.class, () -> new All(new ConcurrentHashMap<>(), ConcurrentHashMap.newKeySet(), new AtomicLong()));
        int directory = Math.max(sizeOf(layout.claims()), sizeOf(layout.producers()));
        this.claimBytes = Math.max(MIN_CLAIM_BYTES, 2 * directory + NAME_BYTES);
    }

    private int sizeOf(String path) {
        return namespace.absolute(path).getBytes(StandardCharsets.UTF_8).length;
    }

    /** {@return whether the client has so many claims that it must keep no further one during a retry delay} */
    boolean isCrowded() {
        return all.bytes.get() > CROWDED_BYTES;
    }

    /** {@return how many more items of this queue the client may claim in batches} */
    int room() {
        return (int) Math.max(0, (FULL_BYTES - all.bytes.get()) / claimBytes);
    }

    void begin(String marker) {
        all.uses.merge(namespace.absolute(marker), 1, Integer::sum);
        all.bytes.addAndGet(claimBytes);
    }

    void end(String marker) {
        all.uses.computeIfPresent(namespace.absolute(marker), (path, count) -> count == 1 ? null : count - 1);
        all.bytes.addAndGet(-claimBytes);
    }

    void claimed(Item item, long token) {
        all.claims.add(new Marker(item.marker(), token));
    }

    void claimEnded(Item item, long token) {
        all.claims.remove(new Marker(item.marker(), token));
    }

    /** {@return whether a marker belongs to a claim of this client that has not ended} */
    boolean isClaimed(Item item, Stat marker) {
        return all.claims.contains(new Marker(item.marker(), marker.czxid()));
    }

    /** {@return whether no other claim or attempt of this client may have created a marker that an attempt found} */
    boolean isOnlyUse(String marker) {
        return all.uses.getOrDefault(namespace.absolute(marker), 0) <= 1;
    }
}

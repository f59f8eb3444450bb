package io.pinfold.queue;

import io.pinfold.Stat;
import io.pinfold.client.RecipeClient;
import io.pinfold.internal.core.Namespace;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The markers that the claims of one client have or are creating, whichever {@link WorkQueue} and namespace makes them. A marker of this
 * client's session that is not among them was left by an attempt whose reply was lost. Thread-safe.
 */
final class OwnMarkers {
    /**
     * The markers of all namespaces.
     *
     * @param uses the number of attempts and claims, by the absolute path of their marker
     * @param claims the tokens of the claims, which are the czxids of their markers
     */
    private record All(Map<String, Integer> uses, Set<Long> claims) {}

    private final Namespace namespace;
    private final All all;

    OwnMarkers(RecipeClient client) {
        this.namespace = client.runtime().shared(Namespace.class, Namespace::new);
        this.all = namespace.clientWide(
                All.class, () -> new All(new ConcurrentHashMap<>(), ConcurrentHashMap.newKeySet()));
    }

    void begin(String marker) {
        all.uses.merge(namespace.absolute(marker), 1, Integer::sum);
    }

    void end(String marker) {
        all.uses.computeIfPresent(namespace.absolute(marker), (path, count) -> count == 1 ? null : count - 1);
    }

    void claimed(long token) {
        all.claims.add(token);
    }

    void claimEnded(long token) {
        all.claims.remove(token);
    }

    /** {@return whether a marker belongs to a claim of this client that has not ended} */
    boolean isClaimed(Stat marker) {
        return all.claims.contains(marker.czxid());
    }

    /** {@return whether no other claim or attempt of this client may have created a marker that an attempt found} */
    boolean isOnlyUse(String marker) {
        return all.uses.getOrDefault(namespace.absolute(marker), 0) <= 1;
    }
}

package io.pinfold.internal.shutdown;

import io.pinfold.internal.shutdown.ActiveWork.Entry;
import io.pinfold.internal.shutdown.ActiveWork.Work;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/** The leases that one client holds, each with the work that runs under it. Thread-safe. */
final class HeldLeases {
    /** The leases of one path. There can be several, because the same path can occur in several namespaces. */
    private record Held(int count, Set<Entry> work, CompletableFuture<Void> ended) {
        Held plus(int more) {
            return new Held(count + more, work, ended);
        }
    }

    private final Map<String, Held> byPath = new ConcurrentHashMap<>();

    void add(String path) {
        byPath.merge(
                path,
                new Held(1, ConcurrentHashMap.newKeySet(1), new CompletableFuture<>()),
                (held, one) -> held.plus(1));
    }

    void remove(String path) {
        Held held = byPath.computeIfPresent(path, (same, before) -> before.plus(-1));
        if (held != null && held.count() <= 0 && byPath.remove(path, held)) {
            held.ended().complete(null);
        }
    }

    /** {@return the modifiable set of the work under a lease; changes have no effect if the lease is not held} */
    Set<Entry> workUnder(String path) {
        Held held = byPath.get(path);
        return held == null ? new HashSet<>() : held.work();
    }

    boolean isEmpty() {
        return byPath.isEmpty();
    }

    /** {@return whether there is a lease under which none of the selected work runs} */
    boolean hasOneWithout(Predicate<Work> which) {
        return byPath.values().stream()
                .anyMatch(held -> held.work().stream().map(Entry::work).noneMatch(which));
    }

    /** {@return a future that completes when the leases that are held now have ended} */
    CompletableFuture<Void> ended() {
        return CompletableFuture.allOf(byPath.values().stream().map(Held::ended).toArray(CompletableFuture<?>[]::new));
    }
}

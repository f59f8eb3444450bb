package io.pinfold.internal.shutdown;

import io.pinfold.internal.shutdown.ActiveWork.Entry;
import io.pinfold.internal.shutdown.ActiveWork.Work;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/** The leases that one client holds, each with the work that runs under it. Thread-safe. */
final class HeldLeases {
    /** The leases of one path. There can be several, because the same path can occur in several namespaces. */
    static final class Held {
        private final Set<Entry> work = ConcurrentHashMap.newKeySet(1);
        /** Completes first, so that recipes release their znodes before a closing client ends the session. */
        private final CompletableFuture<Void> finished = new CompletableFuture<>();

        private final CompletableFuture<Void> removed = new CompletableFuture<>();
        /** Changes only while the map computes the entry. */
        private int count;

        private volatile boolean countsAsWork;

        /** {@return whether it stands for a task that Pinfold has handed out, such as a queue item} */
        boolean countsAsWork() {
            return countsAsWork;
        }

        /** {@return whether any of the selected work runs under it} */
        boolean has(Predicate<Work> which) {
            return work.stream().map(Entry::work).anyMatch(which);
        }

        CompletableFuture<Void> finished() {
            return finished;
        }
    }

    private final Map<String, Held> byPath = new ConcurrentHashMap<>();

    void add(String path) {
        byPath.compute(path, (same, before) -> {
            Held held = before == null ? new Held() : before;
            held.count++;
            return held;
        });
    }

    void remove(String path) {
        Held held = byPath.get(path);
        if (held != null && byPath.computeIfPresent(path, (same, now) -> --now.count > 0 ? now : null) == null) {
            held.finished.complete(null);
            held.removed.complete(null);
        }
    }

    /** Has no effect if the lease is not held. */
    void countAsWork(String path) {
        Held held = byPath.get(path);
        if (held != null) {
            held.countsAsWork = true;
        }
    }

    /** {@return the modifiable set of the work under a lease; changes have no effect if the lease is not held} */
    Set<Entry> workUnder(String path) {
        Held held = byPath.get(path);
        return held == null ? new HashSet<>() : held.work;
    }

    List<Held> select(Predicate<Held> which) {
        return byPath.values().stream().filter(which).toList();
    }

    boolean has(Predicate<Held> which) {
        return byPath.values().stream().anyMatch(which);
    }

    /** {@return a future that completes when the selected leases that are held now have ended} */
    CompletableFuture<Void> ended(Predicate<Held> which) {
        return CompletableFuture.allOf(
                select(which).stream().map(held -> held.removed).toArray(CompletableFuture<?>[]::new));
    }
}

package io.pinfold.internal.shutdown;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * The leases that one client holds, each with the work that runs under it. Thread-safe.
 *
 * @param <W> the type of the work
 */
final class HeldLeases<W> {
    /** A lease, from its grant until its end. */
    static final class Held {
        private final String path;
        /**
         * Completes when the lease ends or no longer counts as work. It completes first, so that recipes release their
         * znodes before a closing client ends the session.
         */
        private final CompletableFuture<Void> finished = new CompletableFuture<>();

        private final CompletableFuture<Void> removed = new CompletableFuture<>();
        private volatile boolean countsAsWork;

        private Held(String path) {
            this.path = path;
        }

        String path() {
            return path;
        }

        /** {@return whether it stands for a task that Pinfold has handed out, such as a queue item} */
        boolean countsAsWork() {
            return countsAsWork;
        }

        CompletableFuture<Void> finished() {
            return finished;
        }

        /** {@return a future that completes when the lease has ended, or is not selected once its work has finished} */
        private CompletableFuture<Void> deselected(Predicate<Held> which) {
            return finished.thenCompose(done -> which.test(this) ? removed : finished);
        }
    }

    /** The leases of one path count as one. There can be several, because the same path can occur in several namespaces. */
    private record Counted<W>(int count, Held lease, Set<W> work) {
        Counted<W> plus(int more) {
            return new Counted<>(count + more, lease, work);
        }
    }

    private final Map<String, Counted<W>> byPath = new ConcurrentHashMap<>();

    void add(String path) {
        byPath.merge(
                path, new Counted<>(1, new Held(path), ConcurrentHashMap.newKeySet(1)), (held, one) -> held.plus(1));
    }

    void remove(String path) {
        Counted<W> held = byPath.computeIfPresent(path, (same, before) -> before.plus(-1));
        if (held != null && held.count() <= 0 && byPath.remove(path, held)) {
            held.lease().finished.complete(null);
            held.lease().removed.complete(null);
        }
    }

    /** Has no effect if the lease is not held. */
    void countAsWork(String path) {
        Counted<W> held = byPath.get(path);
        if (held != null) {
            held.lease().countsAsWork = true;
        }
    }

    /** Has no effect if the lease is not held. */
    void stopCountingAsWork(String path) {
        Counted<W> held = byPath.get(path);
        if (held != null) {
            held.lease().countsAsWork = false;
            held.lease().finished.complete(null);
        }
    }

    /** {@return the modifiable set of the work under a lease; changes have no effect if the lease is not held} */
    Set<W> workUnder(String path) {
        Counted<W> held = byPath.get(path);
        return held == null ? new HashSet<>() : held.work();
    }

    List<Held> select(Predicate<Held> which) {
        return byPath.values().stream().map(Counted::lease).filter(which).toList();
    }

    boolean has(Predicate<Held> which) {
        return byPath.values().stream().map(Counted::lease).anyMatch(which);
    }

    /** {@return a future that completes when the selected leases that are held now have ended or are no longer selected} */
    CompletableFuture<Void> ended(Predicate<Held> which) {
        return CompletableFuture.allOf(
                select(which).stream().map(held -> held.deselected(which)).toArray(CompletableFuture<?>[]::new));
    }
}

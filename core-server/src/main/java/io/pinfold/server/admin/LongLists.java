package io.pinfold.server.admin;

import io.pinfold.server.engine.Connection;
import io.pinfold.server.engine.EngineView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Goes through all connections, sessions or watches of a member in short pieces on the node loop, and lets it serve its clients in between.
 * So a list shows what is true while it is made, not at one moment. Makes one answer, on a thread that may wait for the node loop.
 */
final class LongLists {

    /**
     * The sessions of the whole ensemble, by id. A leader knows when a session ends; the others know its timeout only.
     *
     * @param byEnd by their end, in milliseconds on the engine's clock
     * @param timeouts in milliseconds, of the sessions whose end is not known
     * @param ephemerals the paths of the sessions that own any
     */
    record Sessions(
            SortedMap<Long, List<Long>> byEnd, Map<Long, Integer> timeouts, Map<Long, List<String>> ephemerals) {}

    private static final long PIECE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final int PATIENCE_SECONDS = 30;

    private final AdminHttpServer.Member member;
    /** The session whose watches are being listed. */
    private long watcher;
    /** Its paths that are left; one connection may have very many. */
    private Iterator<String> watched = Collections.emptyIterator();

    LongLists(AdminHttpServer.Member member) {
        this.member = member;
    }

    /** Visits the connections that there are now on the node loop, the oldest first. */
    void connections(Consumer<Connection> visitor) {
        Iterator<Connection> connections =
                ask(view -> List.copyOf(view.connections()).iterator());
        inPieces(connections::hasNext, view -> visitor.accept(connections.next()));
    }

    Sessions sessions() {
        Sessions all = new Sessions(new TreeMap<>(), new LinkedHashMap<>(), new LinkedHashMap<>());
        Iterator<Long> ids = ask(view -> view.sessions().ids());
        inPieces(ids::hasNext, view -> {
            long id = ids.next();
            long end = view.sessionEndNanos(id);
            if (end >= 0) {
                group(all.byEnd, end / 1_000_000, id);
            } else {
                all.timeouts.put(id, view.sessions().timeoutMillis(id));
            }
            List<String> paths = view.sessions().ephemerals(id);
            if (!paths.isEmpty()) {
                all.ephemerals.put(id, paths);
            }
        });
        return all;
    }

    /** {@return the paths that each session watches, if there are any} */
    Map<Long, List<String>> watchesBySession() {
        Map<Long, List<String>> bySession = new LinkedHashMap<>();
        watches(path -> group(bySession, watcher, path));
        return bySession;
    }

    /** {@return the sessions that watch each path} */
    Map<String, List<Long>> watchesByPath() {
        Map<String, List<Long>> byPath = new TreeMap<>();
        watches(path -> group(byPath, path, watcher));
        return byPath;
    }

    private void watches(Consumer<String> visitor) {
        Iterator<Connection> connections =
                ask(view -> List.copyOf(view.connections()).iterator());
        inPieces(() -> watched.hasNext() || connections.hasNext(), view -> {
            if (watched.hasNext()) {
                visitor.accept(watched.next());
            } else {
                Connection next = connections.next();
                watcher = next.sessionId();
                watched = view.watchedBy(next);
            }
        });
    }

    static <K, V> void group(Map<K, List<V>> groups, K key, V value) {
        groups.computeIfAbsent(key, none -> new ArrayList<>()).add(value);
    }

    /** Repeats a step on the node loop for as long as there is more to do. */
    private void inPieces(BooleanSupplier hasNext, Consumer<EngineView> step) {
        boolean hasMore = true;
        while (hasMore) {
            hasMore = ask(view -> {
                long begun = System.nanoTime();
                while (hasNext.getAsBoolean()) {
                    step.accept(view);
                    if (System.nanoTime() - begun >= PIECE_NANOS) {
                        return true;
                    }
                }
                return false;
            });
        }
    }

    /** {@return the answer to one short question} */
    <T extends @Nullable Object> T ask(Function<EngineView, T> question) {
        try {
            return member.ask((view, nowNanos) -> question.apply(view)).get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new CompletionException("The member could not be asked about itself", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CompletionException("Interrupted while the member was asked about itself", e);
        }
    }
}

package io.pinfold.framework;

import io.pinfold.ErrorCode;
import io.pinfold.ReadOp;
import io.pinfold.ReadResult;
import io.pinfold.ZnodePath;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.ClientRuntime;
import io.pinfold.client.RecipeClient;
import io.pinfold.internal.Futures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tells the places of processes from persistent znodes with such names. These hold nothing: they are left when a tree is
 * copied by hand. A listing has only names, so the metadata must be read.
 *
 * <p>Thread-safe.
 *
 * <p><b>This class is not for applications.</b> It is public only because Pinfold's own recipes use it.
 *
 * @hidden
 */
public final class LivePlaces {
    /** Short, because an operator may replace a place by a persistent znode of the same name. */
    private static final long VALID_NANOS = Duration.ofSeconds(5).toNanos();

    private static final int MOST = 10_000;
    private static final int READS_PER_REQUEST = 1000;

    private final ClientRuntime runtime;
    /** Since when a path is known to be a place. */
    private final Map<String, Long> known = new ConcurrentHashMap<>();

    private LivePlaces(ClientRuntime runtime) {
        this.runtime = runtime;
    }

    /**
     * {@return what a client knows}
     *
     * @param client the client
     */
    public static LivePlaces of(RecipeClient client) {
        ClientRuntime runtime = client.runtime();
        return runtime.shared(LivePlaces.class, () -> new LivePlaces(runtime));
    }

    /**
     * {@return a future of the ephemeral znodes among some children, in the same order; fails like a read}
     *
     * @param async the calls to use
     * @param directory the parent
     * @param names the names of the children
     */
    public CompletableFuture<List<String>> among(AsyncClient async, String directory, List<String> names) {
        List<List<String>> batches = new ArrayList<>();
        for (int from = 0; from < names.size(); from += READS_PER_REQUEST) {
            batches.add(names.subList(from, Math.min(names.size(), from + READS_PER_REQUEST)));
        }
        return Futures.map(batches, batch -> askTogether(async, directory, batch))
                .thenApply(live -> live.stream().flatMap(List::stream).toList());
    }

    /**
     * {@return like {@link #among}, but perhaps with places that were replaced in the last seconds} For callers without
     * patience, which ask again and again. Whoever then waits for an event needs {@link #among}: the replacement may have
     * been the last one.
     *
     * @param async the calls to use
     * @param directory the parent
     * @param names the names of the children
     */
    public CompletableFuture<List<String>> lately(AsyncClient async, String directory, List<String> names) {
        List<String> unknown = names.stream()
                .filter(name -> !isKnown(ZnodePath.child(directory, name)))
                .toList();
        return among(async, directory, unknown).thenApply(live -> {
            Set<String> others = new HashSet<>(unknown);
            live.forEach(others::remove);
            return names.stream().filter(name -> !others.contains(name)).toList();
        });
    }

    private boolean isKnown(String path) {
        Long since = known.get(path);
        return since != null && runtime.nanoTime() - since < VALID_NANOS;
    }

    /** A batch also returns the data. If they are too large or not readable, the metadata are read separately. */
    private CompletableFuture<List<String>> askTogether(AsyncClient async, String directory, List<String> names) {
        if (names.size() == 1) {
            return askSeparately(async, directory, names);
        }
        List<ReadOp> reads = names.stream()
                .<ReadOp>map(name -> new ReadOp.GetData(ZnodePath.child(directory, name)))
                .toList();
        return async.multiRead(reads)
                .handle((results, failure) -> {
                    if (failure != null && Failures.mayPass(Failures.causeOf(failure))) {
                        return CompletableFuture.<List<String>>failedFuture(failure);
                    }
                    return failure != null || results.stream().anyMatch(LivePlaces::isRefusal)
                            ? askSeparately(async, directory, names)
                            : CompletableFuture.completedFuture(placesIn(directory, names, results));
                })
                .thenCompose(live -> live);
    }

    private static boolean isRefusal(ReadResult result) {
        return result instanceof ReadResult.Failed failed && failed.code() != ErrorCode.NO_NODE;
    }

    private List<String> placesIn(String directory, List<String> names, List<ReadResult> results) {
        List<String> live = new ArrayList<>();
        for (int i = 0; i < names.size(); i++) {
            if (results.get(i) instanceof ReadResult.Data found && found.stat().isEphemeral()) {
                remember(ZnodePath.child(directory, names.get(i)));
                live.add(names.get(i));
            }
        }
        return live;
    }

    private CompletableFuture<List<String>> askSeparately(AsyncClient async, String directory, List<String> names) {
        return Futures.filter(names, name -> ask(async, ZnodePath.child(directory, name)));
    }

    private CompletableFuture<Boolean> ask(AsyncClient async, String path) {
        return async.exists(path, null).thenApply(stat -> {
            boolean isPlace = stat.isPresent() && stat.get().isEphemeral();
            if (isPlace) {
                remember(path);
            }
            return isPlace;
        });
    }

    private void remember(String path) {
        long now = runtime.nanoTime();
        if (known.size() >= MOST) {
            known.values().removeIf(since -> now - since >= VALID_NANOS);
        }
        if (known.size() < MOST) {
            known.put(path, now);
        }
    }
}

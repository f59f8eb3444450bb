package io.pinfold.framework;

import io.pinfold.ZnodePath;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.ClientRuntime;
import io.pinfold.client.RecipeClient;
import io.pinfold.internal.Futures;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tells the places of processes from persistent znodes with such names. These hold nothing: they are left when a tree is
 * copied by hand. A listing has only names, so the metadata must be read.
 *
 * <p>Thread-safe.
 */
public final class LivePlaces {
    /** Short, because an operator may replace a place by a persistent znode of the same name. */
    private static final long VALID_NANOS = Duration.ofSeconds(5).toNanos();

    private static final int MOST = 10_000;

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
        return Futures.filter(names, name -> ask(async, ZnodePath.child(directory, name)));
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
        return Futures.filter(names, name -> {
            String path = ZnodePath.child(directory, name);
            Long since = known.get(path);
            return since != null && runtime.nanoTime() - since < VALID_NANOS
                    ? CompletableFuture.completedFuture(true)
                    : ask(async, path);
        });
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

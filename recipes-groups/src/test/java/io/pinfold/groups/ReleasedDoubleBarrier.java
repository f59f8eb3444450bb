package io.pinfold.groups;

import io.pinfold.client.RecipeClient;
import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/**
 * The double barrier of release 0.5.0, compiled from the Git history into a package of its own. It runs on the current
 * client, so that tests can simulate it and disturb its requests. Thread-safe.
 */
final class ReleasedDoubleBarrier implements AutoCloseable {
    private final URLClassLoader loader;

    private ReleasedDoubleBarrier(URLClassLoader loader) {
        this.loader = loader;
    }

    static ReleasedDoubleBarrier compile(Path directory) throws IOException, InterruptedException {
        return new ReleasedDoubleBarrier(ReleasedSources.compile(
                "c1de3bed", directory, "DistributedDoubleBarrier", "BarrierSign", "RetryingCalls"));
    }

    CompletableFuture<DoubleBarrierEntry> enterAsync(RecipeClient client, String path, int parties)
            throws ReflectiveOperationException {
        Class<?> type = loader.loadClass("released.DistributedDoubleBarrier");
        Object barrier = type.getMethod("at", RecipeClient.class, String.class, int.class)
                .invoke(null, client, path, parties);
        return ((CompletableFuture<?>) type.getMethod("enterAsync").invoke(barrier))
                .thenApply(DoubleBarrierEntry.class::cast);
    }

    @Override
    public void close() throws IOException {
        loader.close();
    }
}

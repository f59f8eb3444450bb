package io.pinfold.groups;

import io.pinfold.NoNodeException;
import io.pinfold.PinfoldException;
import io.pinfold.WatchEvent;
import io.pinfold.client.RecipeClient;
import io.pinfold.framework.SerialExecutor;
import java.util.concurrent.CompletableFuture;

/** One wait until a {@link DistributedLatch} opens. Confined to {@code executor}; any thread may complete the future. */
final class LatchWait implements WatchedChildren.Listener {
    private final String path;
    private final int count;
    private final Runnable ifClosed;
    private final SerialExecutor executor;
    private final WatchedChildren counted;
    private final CompletableFuture<Void> open = new CompletableFuture<>();

    /** Creates a wait, which runs {@code ifClosed} whenever the server reports that names are missing. */
    LatchWait(RecipeClient client, String path, int count, Runnable ifClosed) {
        this.path = path;
        this.count = count;
        this.ifClosed = ifClosed;
        this.executor = new SerialExecutor(client.runtime().callbackExecutor());
        this.counted = new WatchedChildren(client, path, executor, this);
    }

    CompletableFuture<Void> begin() {
        executor.execute(counted::start);
        var _ = open.whenComplete((done, failure) -> executor.execute(counted::close));
        return open;
    }

    @Override
    public void listed() {
        check();
    }

    @Override
    public void changed(WatchEvent event) {
        check();
    }

    @Override
    public void failed(PinfoldException cause) {
        counted.close();
        open.completeExceptionally(
                cause instanceof NoNodeException
                        ? new NoNodeException(path, "Another client deleted the latch " + path)
                        : cause);
    }

    private void check() {
        if (counted.names().size() >= count) {
            counted.close(); // first, because the caller's stages may block the executor
            open.complete(null);
        } else {
            ifClosed.run();
        }
    }
}

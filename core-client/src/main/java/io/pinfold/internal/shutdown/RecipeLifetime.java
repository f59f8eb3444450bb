package io.pinfold.internal.shutdown;

import io.pinfold.internal.shutdown.ActiveWork.Entry;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * Keeps a closed recipe usable until the running work that may use it has finished. The recipe stops taking work when it
 * is {@linkplain #isClosed closed}, but refuses calls only when it is {@linkplain #isReleased released}. In between it
 * serves every thread, because work can continue in threads that Pinfold does not know.
 *
 * <p>Work that is older than the recipe counts only if it created the recipe and ends by itself. Otherwise a leader would
 * retain every short-lived recipe of its process. The work that closes the recipe does not count either. A leader or an
 * owner of a partition counts only for a grace period, unless it is told to stop within that period. Thread-safe.
 */
public final class RecipeLifetime {
    private final ActiveWork active;
    private final Executor afterGrace;
    private final long created;
    private final List<Entry> creators;
    private final AtomicBoolean closed = new AtomicBoolean();
    private volatile boolean released;

    /**
     * Begins the lifetime of a recipe that the calling thread is creating.
     *
     * @param active the work of the recipe's client
     * @param afterGrace runs a task when a grace period has passed
     */
    public RecipeLifetime(ActiveWork active, Executor afterGrace) {
        this.afterGrace = afterGrace;
        this.active = active;
        this.created = active.mark();
        this.creators = active.currentEntries();
    }

    /** {@return whether the recipe must not take new work} */
    public boolean isClosed() {
        return closed.get();
    }

    /** {@return whether the recipe must refuse calls} */
    public boolean isReleased() {
        return released;
    }

    /** Closes a recipe that has nothing to release later. */
    public void close() {
        close(() -> {});
    }

    /**
     * Closes the recipe. Does not block. Only the first call has an effect.
     *
     * @param release runs before this method returns if no work is running, and otherwise in the thread that ends the last
     *     work, before a closing client ends its session. Must not block or throw
     */
    public void close(Runnable release) {
        if (closed.compareAndSet(false, true)) {
            List<Entry> closers = active.currentEntries();
            Stream<Entry> users = Stream.concat(
                    creators.stream().filter(entry -> entry.work().isFinishing()), active.begunSince(created));
            var unused = finished(users.filter(entry -> !closers.contains(entry)))
                    .thenCompose(done -> finished(lastWorkOfClient().filter(entry -> !closers.contains(entry))))
                    .thenRun(() -> {
                        released = true;
                        release.run();
                    });
        }
    }

    /** Work may begin between the closing of the recipe and that of its client. */
    private Stream<Entry> lastWorkOfClient() {
        return active.isClientClosing() ? active.begunSince(0) : Stream.empty();
    }

    private CompletableFuture<Void> finished(Stream<Entry> work) {
        List<Entry> users = work.toList();
        CompletableFuture<Void> finished = allFinished(users.stream());
        if (!users.stream().allMatch(entry -> entry.work().isFinishing())) {
            afterGrace.execute(() -> {
                var unused = allFinished(
                                users.stream().filter(entry -> entry.work().isFinishing()))
                        .thenAccept(finished::complete);
            });
        }
        return finished;
    }

    private static CompletableFuture<Void> allFinished(Stream<Entry> work) {
        return CompletableFuture.allOf(work.map(Entry::finished).toArray(CompletableFuture<?>[]::new));
    }
}

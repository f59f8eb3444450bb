package io.pinfold.internal.shutdown;

import static java.util.Objects.requireNonNull;

import io.pinfold.internal.shutdown.ActiveWork.Entry;
import io.pinfold.internal.shutdown.Admission.Operation;
import io.pinfold.internal.shutdown.Admission.RecipeState;
import io.pinfold.internal.shutdown.HeldLeases.Held;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * Keeps a closed recipe usable while the earlier work that may use it runs. Until then it serves every thread, because
 * work can continue in threads that Pinfold does not know. Queue handlers count until they return. Other work counts only
 * for a grace period, because it may be a loop that the closing is meant to end.
 *
 * <p>Work that is older than the recipe counts only if it created the recipe and ends by itself. Otherwise a leader would
 * retain every short-lived recipe of its process. The work that closes the recipe does not count either. Thread-safe.
 */
public final class RecipeLifetime {
    private final Shutdown shutdown;
    private final ActiveWork active;
    private final BiFunction<Duration, Runnable, Runnable> timers;
    private final long created;
    private final List<Entry> creators;
    private final AtomicReference<RecipeState> state = new AtomicReference<>(RecipeState.OPEN);
    private final Admission calls;

    /**
     * Begins the lifetime of a recipe that the calling thread is creating.
     *
     * @param shutdown belongs to the recipe's client
     * @param timers runs a task after a delay, and returns the action that cancels it
     */
    public RecipeLifetime(Shutdown shutdown, BiFunction<Duration, Runnable, Runnable> timers) {
        this.shutdown = shutdown;
        this.active = shutdown.work();
        this.timers = timers;
        this.created = active.mark();
        this.creators = active.currentEntries();
        this.calls = admission(Operation.CALL);
    }

    /** {@return the state of the recipe} */
    public RecipeState state() {
        return requireNonNull(state.get());
    }

    /**
     * {@return the admission of an operation of the calling thread}
     *
     * @param operation the operation
     */
    public Admission admission(Operation operation) {
        return shutdown.admission(operation, this::state);
    }

    /** {@return the admission of ordinary calls, which is the same for all threads} */
    public Admission calls() {
        return calls;
    }

    /** Closes a recipe that has nothing to release later. */
    public void close() {
        close(() -> {});
    }

    /**
     * Closes the recipe. Does not block. Only the first call has an effect.
     *
     * @param release runs before this method returns if no work is running, and otherwise when the last work ends or the
     *     grace period has passed, before a closing client ends its session. Must not block or throw
     */
    public void close(Runnable release) {
        close(() -> {}, release);
    }

    /**
     * Closes a recipe whose calls can wait for other processes.
     *
     * @param endWaits runs as soon as only taken items keep the recipe usable. Their threads are the application's own, and
     *     closing the recipe is how it wakes them. Must not block or throw
     * @param release as for {@link #close(Runnable)}; runs after {@code endWaits}
     */
    public void close(Runnable endWaits, Runnable release) {
        if (!state.compareAndSet(RecipeState.OPEN, RecipeState.CLOSED)) {
            return;
        }
        List<Entry> closers = active.currentEntries();
        CompletableFuture<Void> graceOver = new CompletableFuture<>();
        Stream<Entry> earlier = Stream.concat(
                creators.stream().filter(entry -> entry.work().isFinishing()), active.begunSince(created));
        CompletableFuture<Void> workEnded = finished(earlier, closers, graceOver)
                .thenCompose(done -> finished(lastWorkOfClient(), closers, graceOver))
                .thenRun(endWaits);
        CompletableFuture<Void> released = CompletableFuture.allOf(takenItems(graceOver), workEnded)
                .thenCompose(done -> finished(lastWorkOfClient(), closers, graceOver))
                .thenRun(() -> {
                    state.set(RecipeState.RELEASED);
                    release.run();
                });
        if (!released.isDone()) {
            var _ = released.thenRun(timers.apply(shutdown.recipeGrace(), () -> graceOver.complete(null)));
        }
    }

    /** Once the JVM is shutting down, an item that the application has taken counts as work. */
    private CompletableFuture<?> takenItems(CompletableFuture<Void> graceOver) {
        List<Held> items =
                shutdown.gracePeriod() == null ? List.of() : active.leases().select(Held::countsAsWork);
        return CompletableFuture.anyOf(
                CompletableFuture.allOf(items.stream().map(Held::finished).toArray(CompletableFuture<?>[]::new)),
                graceOver);
    }

    /** Work may begin between the closing of the recipe and that of its client. */
    private Stream<Entry> lastWorkOfClient() {
        return shutdown.phase() == Phase.OPEN ? Stream.empty() : active.begunSince(0);
    }

    private static CompletableFuture<Void> finished(
            Stream<Entry> users, List<Entry> closers, CompletableFuture<Void> graceOver) {
        return CompletableFuture.allOf(users.filter(entry -> !closers.contains(entry))
                .map(entry -> entry.work().isHandler()
                        ? entry.finished()
                        : CompletableFuture.anyOf(entry.finished(), graceOver))
                .toArray(CompletableFuture<?>[]::new));
    }
}

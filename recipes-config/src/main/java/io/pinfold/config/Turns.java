package io.pinfold.config;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.pinfold.CreateMode;
import io.pinfold.ErrorCode;
import io.pinfold.Op;
import io.pinfold.ZnodePath;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.ClientRuntime;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.Watcher;
import io.pinfold.framework.Failures;
import io.pinfold.internal.Timers;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Lets writers that keep conflicting take turns. Each creates an ephemeral sequential znode below the value, waits for
 * the deletion of the one before it, and deletes its own in the transaction of its change.
 *
 * <p>A writer notices the queue in the metadata that its change returns, and lets it drain before its next change, so
 * that the writers stop taking turns when their conflicts end.
 *
 * <p>Turns only avoid conflicts; the versions keep the value correct. So a writer ignores a turn that takes too long.
 *
 * <p>Confined to its writer's executor.
 */
final class Turns {
    private static final String NAME = "_pinfold-turn-";
    private static final int COUNTER_DIGITS = 10;
    private static final Comparator<String> BY_NUMBER =
            Comparator.comparing(name -> name.substring(name.length() - COUNTER_DIGITS));
    /** How long the first turn may last on a fast disk, because its writer may have crashed. */
    private static final Duration TURN_TIMEOUT = Duration.ofSeconds(1);
    /** A longer write was probably delayed by an outage. */
    private static final Duration MAX_WRITE_TIME = Duration.ofSeconds(3);
    /** With this many writers in the queue, a turn is cheaper than the conflicts without one. */
    private static final int CROWD = 4;

    private final AsyncClient async;
    private final ProgressClock clock;
    private final ClientRuntime runtime;
    private final Executor executor;
    private final String path;
    /** The turns that have timed out, while they exist. */
    private final Set<String> stalled = new HashSet<>();

    private boolean requested;
    private @Nullable String own;
    /** The number of turns that the last request found before its own. */
    private int ahead;

    private int seenChildren = -1;
    private Duration turnTimeout = TURN_TIMEOUT;

    Turns(AsyncClient async, ProgressClock clock, ClientRuntime runtime, Executor executor, String path) {
        this.async = async;
        this.clock = clock;
        this.runtime = runtime;
        this.executor = executor;
        this.path = path;
    }

    /** {@return a future that completes when it is this writer's turn} */
    CompletableFuture<Void> request() {
        requested = true;
        long sentNanos = runtime.nanoTime();
        CreateOptions options = CreateOptions.of(CreateMode.EPHEMERAL_SEQUENTIAL);
        return clock.track(async.create(ZnodePath.child(path, NAME), new byte[0], options.withGuard()))
                .thenCompose(made -> {
                    own = made.path();
                    writeAnswered(sentNanos);
                    return list().thenApply(queue -> queue.stream()
                            .filter(name -> BY_NUMBER.compare(name, made.path()) < 0)
                            .toList());
                })
                .thenCompose(earlier -> {
                    ahead = earlier.size();
                    return awaitEnd(earlier);
                });
    }

    /** A turn includes a write, so its timeout grows with the time that this writer's last write took. */
    void writeAnswered(long sentNanos) {
        turnTimeout = TURN_TIMEOUT.plusNanos(4 * Math.min(runtime.nanoTime() - sentNanos, MAX_WRITE_TIME.toNanos()));
    }

    /** {@return whether the current change has requested a turn} */
    boolean isRequested() {
        return requested;
    }

    /** {@return the operation that passes the turn on, if this writer has one} */
    Optional<Op> endingOp() {
        return Optional.ofNullable(own).map(Op::delete);
    }

    /** The transaction with {@link #endingOp} has succeeded. */
    void ended() {
        own = null;
    }

    /** The current change continues without its turn. */
    void abandon() {
        if (own != null) {
            async.deleteGuaranteed(own);
            own = null;
        }
    }

    /** The current change is over. */
    void end() {
        abandon();
        requested = false;
        ahead = 0;
    }

    /**
     * Waits for the writers in the queue, and once more for those that join it meanwhile. Waiting any longer would starve
     * a slow writer. Costs nothing unless the children of the value have changed.
     *
     * @return a future of whether the queue was crowded
     */
    CompletableFuture<Boolean> giveWay(int childrenVersion) {
        if (childrenVersion == seenChildren) {
            return completedFuture(false);
        }
        seenChildren = childrenVersion;
        int before = ahead;
        return list().thenCompose(queue -> queue.isEmpty()
                ? completedFuture(before >= CROWD)
                : awaitEnd(queue)
                        .thenCompose(over -> list())
                        .thenCompose(this::awaitEnd)
                        .thenApply(over -> before + queue.size() >= CROWD));
    }

    /** {@return the turns that have not timed out, in order} */
    private CompletableFuture<List<String>> list() {
        return clock.track(async.children(path, null)).thenApply(children -> {
            stalled.retainAll(children.names());
            return children.names().stream()
                    .filter(name -> name.startsWith(NAME, name.length() - NAME.length() - COUNTER_DIGITS))
                    .filter(name -> !stalled.contains(name))
                    .sorted(BY_NUMBER)
                    .toList();
        });
    }

    /** Waits until the last of some turns has ended, or the first one has timed out. */
    private CompletableFuture<Void> awaitEnd(List<String> turns) {
        if (turns.isEmpty()) {
            return completedFuture(null);
        }
        return awaitDeletion(turns.get(turns.size() - 1)).thenCompose(deleted -> {
            if (deleted) {
                return completedFuture(null);
            }
            Set<String> awaited = Set.copyOf(turns);
            return list().thenCompose(queue -> {
                List<String> left = queue.stream().filter(awaited::contains).toList();
                if (!left.contains(turns.get(0))) {
                    return awaitEnd(left);
                }
                stalled.addAll(left); // many writers may have crashed together, and each must not cost another timeout
                return completedFuture(null);
            });
        });
    }

    /** {@return a future of whether a turn has ended within the timeout} */
    private CompletableFuture<Boolean> awaitDeletion(String name) {
        String turn = ZnodePath.child(path, name);
        CompletableFuture<Boolean> deleted = new CompletableFuture<>();
        Watcher watcher = event -> deleted.complete(true);
        CompletableFuture<Boolean> watched = clock.track(async.get(turn, watcher))
                .thenCompose(node -> {
                    ClientRuntime.Cancellable timeout = Timers.schedule(runtime, turnTimeout, executor, () -> {
                        async.removeWatcher(turn, watcher);
                        deleted.complete(false);
                    });
                    return deleted.whenComplete((inTime, failure) -> timeout.cancel());
                });
        return Failures.ifRefused(watched, ErrorCode.NO_NODE, true);
    }
}

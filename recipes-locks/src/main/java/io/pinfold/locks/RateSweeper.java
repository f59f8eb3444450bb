package io.pinfold.locks;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.pinfold.ErrorCode;
import io.pinfold.Op;
import io.pinfold.Stat;
import io.pinfold.ZnodePath;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.Children;
import io.pinfold.client.ClientRuntime;
import io.pinfold.client.Node;
import io.pinfold.client.RecipeClient;
import io.pinfold.framework.Failures;
import io.pinfold.framework.SerialExecutor;
import io.pinfold.internal.FailureKind;
import io.pinfold.internal.Futures;
import io.pinfold.internal.Timers;
import io.pinfold.locks.format.RateLog;
import io.pinfold.locks.format.RatePaths;
import io.pinfold.mistakes.MistakeLog;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the idle names of a client's rate limiters from the servers, in the background.
 *
 * <p>A client that creates a name writes to the limiter's directory, which tells it the leader's time. The first such
 * write in each interval starts a sweep, so the clients need not agree on a sweeper. A name is deleted with the version
 * of its log, so a sweep that was paused cannot delete a name that has been used since.
 *
 * <p>Thread-safe: all state is confined to the executor.
 */
final class RateSweeper {
    private static final MistakeLog LOG = new MistakeLog(DistributedRateLimiter.class);

    /** How long a name stays after its permits have run out. It is also the shortest interval of the sweeps. */
    private static final long MAX_IDLE_MILLIS = Duration.ofMinutes(1).toMillis();
    /** A client that creates many names writes to their directory only once in this time. */
    private static final Duration PAUSE = Duration.ofSeconds(1);
    /** Each has one request in flight, so a caller's request waits behind only a few. */
    private static final int PARALLEL_BUCKETS = 64;
    /** The refusals which show that another client has used or deleted a znode meanwhile. */
    private static final Set<ErrorCode> OVERTAKEN =
            Set.of(ErrorCode.NO_NODE, ErrorCode.BAD_VERSION, ErrorCode.NOT_EMPTY);

    private final ClientRuntime runtime;
    private final SerialExecutor executor;
    private final AsyncClient async;
    /** The sweeps that run or have just ended. */
    private final Map<String, Sweep> sweepsByDirectory = new HashMap<>();

    RateSweeper(RecipeClient client) {
        this.runtime = client.runtime();
        this.executor = new SerialExecutor(runtime.callbackExecutor());
        this.async = client.async(executor);
    }

    /** Starts a sweep of the limiter that has a new name, unless a client has done so in the present interval. */
    void sweepIfDue(RateName name) {
        executor.execute(() -> {
            Sweep sweep = new Sweep(name.directory(), name.period());
            if (sweepsByDirectory.putIfAbsent(name.directory(), sweep) == null) {
                var _ = sweep.runIfDue()
                        .thenRun(() -> Timers.schedule(
                                runtime, sweep.pause(), executor, () -> sweepsByDirectory.remove(name.directory())));
            }
        });
    }

    /** One pass over the names of a limiter. A refusal skips a znode, and an outage ends the pass. */
    private final class Sweep {
        private final String directory;
        private final long period;
        private final Deque<String> buckets = new ArrayDeque<>();
        /** A name is idle if it was last written before this time of the leader. */
        private long idleBefore;

        private @Nullable Throwable firstFailure;
        private boolean isAborted;

        Sweep(String directory, long period) {
            this.directory = directory;
            this.period = period;
        }

        CompletableFuture<Void> runIfDue() {
            var swept = async.exists(directory)
                    .thenCompose(found -> found.isEmpty() ? completedFuture(null) : runIfDue(found.get()));
            return tolerating(swept).thenRun(this::logFailure);
        }

        /** {@return the time until this client tries again} A lasting refusal must not fill the log. */
        Duration pause() {
            return firstFailure == null ? PAUSE : Duration.ofMillis(MAX_IDLE_MILLIS);
        }

        private CompletableFuture<Void> runIfDue(Stat before) {
            if (before.dataLength() > 0) {
                throw new IllegalStateException("The znode " + directory + " has data that is not a rate limiter's");
            }
            long interval = Math.max(MAX_IDLE_MILLIS, period / 4); // a sweep reads each name, also those in use
            return async.set(directory, null, before.version()).thenCompose(after -> {
                idleBefore = after.mtime() - period - MAX_IDLE_MILLIS;
                return after.mtime() / interval == before.mtime() / interval
                        ? completedFuture(null)
                        : async.children(directory).thenCompose(this::sweepBuckets);
            });
        }

        private CompletableFuture<Void> sweepBuckets(Children children) {
            children.names().stream()
                    .filter(RatePaths::isBucket)
                    .forEach(bucket -> buckets.add(ZnodePath.child(directory, bucket)));
            return CompletableFuture.allOf(IntStream.range(0, PARALLEL_BUCKETS)
                    .mapToObj(_ -> new Worker().start())
                    .toArray(CompletableFuture<?>[]::new));
        }

        /** Examines one name after another, and then takes the next bucket. */
        private final class Worker {
            private final Deque<String> names = new ArrayDeque<>();
            private final CompletableFuture<Void> done = new CompletableFuture<>();

            CompletableFuture<Void> start() {
                next();
                return done;
            }

            private void next() {
                if (isAborted || (names.isEmpty() && buckets.isEmpty())) {
                    done.complete(null);
                    return;
                }
                var step = names.isEmpty()
                        ? async.children(buckets.remove()).thenAccept(bucket -> names.addAll(pathsOf(bucket)))
                        : async.children(names.remove()).thenCompose(Sweep.this::examine);
                var _ = tolerating(step).thenRun(this::next);
            }
        }

        private CompletableFuture<Void> examine(Children name) {
            if (name.stat().mtime() >= idleBefore || name.stat().dataLength() > 0) {
                return completedFuture(null);
            }
            return Futures.map(pathsOf(name), async::get).thenCompose(logs -> {
                if (!logs.stream().allMatch(this::isIdle)) {
                    return completedFuture(null);
                }
                List<Op> deletion = new ArrayList<>();
                logs.forEach(log -> deletion.add(Op.delete(log.path(), log.version())));
                deletion.add(Op.delete(name.path()));
                return async.multi(deletion).thenAccept(_ -> {});
            });
        }

        /** Fails for other data and for a newer format, which are never deleted. */
        private boolean isIdle(Node log) {
            return RateLog.read(log.path(), log.data(), log.stat().mtime(), period)
                            .time()
                    < idleBefore;
        }

        private CompletableFuture<Void> tolerating(CompletableFuture<Void> step) {
            return step.exceptionally(failure -> {
                isAborted |= FailureKind.of(failure) != FailureKind.REFUSED;
                if (firstFailure == null
                        && !OVERTAKEN.contains(Failures.causeOf(failure).code())) {
                    firstFailure = Failures.innermost(failure);
                }
                return null;
            });
        }

        private void logFailure() {
            if (firstFailure != null && FailureKind.of(firstFailure) != FailureKind.FINAL) {
                LOG.warn(
                        "rate-sweep-failed path={} reason={}; idle names stay until a later sweep",
                        directory,
                        firstFailure.getMessage());
            }
        }
    }

    private static List<String> pathsOf(Children children) {
        return children.names().stream()
                .map(child -> ZnodePath.child(children.path(), child))
                .toList();
    }
}

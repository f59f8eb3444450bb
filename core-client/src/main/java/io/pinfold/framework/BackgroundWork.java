package io.pinfold.framework;

import io.pinfold.ErrorCode;
import io.pinfold.PinfoldException;
import io.pinfold.client.ClientRuntime;
import io.pinfold.client.RecipeClient;
import io.pinfold.client.SessionState;
import io.pinfold.client.Subscription;
import io.pinfold.internal.Attempts;
import io.pinfold.internal.FailureKind;
import io.pinfold.internal.core.Namespace;
import io.pinfold.mistakes.MistakeLog;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Work that a recipe does in the background. Only the end of the recipe or of its client ends it. After any other failure
 * it is tried again, with growing pauses, because quotas, limits and permissions change. Meanwhile {@link StalledWork#of}
 * lists it, unless only the connection is lost.
 *
 * <p>Confined to its recipe's executor.
 */
public final class BackgroundWork {
    private static final MistakeLog LOG = new MistakeLog(BackgroundWork.class);

    /** The stalled work of a client and all its namespaces, with absolute paths. Thread-safe. */
    private record Stalled(Map<BackgroundWork, StalledWork> now) {}

    private final RecipeClient client;
    private final ClientRuntime runtime;
    private final String path;
    private final Executor executor;
    private final Namespace namespace;
    private final Stalled stalled;
    private int failures;
    private boolean closed;
    private ClientRuntime.@Nullable Cancellable pause;
    /** Ends the pause with the client: the timers of a process stop soon after its last client. */
    private Subscription sessions = () -> {};

    /**
     * Creates work that has not failed.
     *
     * @param client the client that does it
     * @param path the path of the recipe, for health checks and the log
     * @param executor runs the steps of the recipe
     */
    public BackgroundWork(RecipeClient client, String path, Executor executor) {
        this.client = client;
        this.runtime = client.runtime();
        this.path = path;
        this.executor = executor;
        this.namespace = runtime.shared(Namespace.class, Namespace::new);
        this.stalled = stalledWork(namespace);
    }

    private static Stalled stalledWork(Namespace namespace) {
        return namespace.clientWide(Stalled.class, () -> new Stalled(new ConcurrentHashMap<>()));
    }

    static List<StalledWork> stalledOf(RecipeClient client) {
        Namespace namespace = client.runtime().shared(Namespace.class, Namespace::new);
        return stalledWork(namespace).now().values().stream()
                .flatMap(work ->
                        namespace
                                .relative(work.path())
                                .map(path -> new StalledWork(path, work.reason(), work.since()))
                                .stream())
                .distinct()
                .sorted(Comparator.comparing(StalledWork::since).thenComparing(StalledWork::path))
                .toList();
    }

    /**
     * {@return whether a failure ends all background work of a client: the client is closed, or the servers have refused
     * its credentials, which ends it as well}
     *
     * @param failure the exception with which an attempt failed
     */
    public static boolean isEndedBy(@Nullable Throwable failure) {
        return FailureKind.of(failure) == FailureKind.FINAL;
    }

    /**
     * Schedules the next attempt after a failure. It replaces one that has not begun.
     *
     * @param failure the exception with which the last attempt failed
     * @param attempt runs on the recipe's executor, unless the work has been closed by then
     * @return whether there will be another attempt; if not, the recipe or its client is closed
     */
    public boolean tryAgain(@Nullable Throwable failure, Runnable attempt) {
        if (closed || isEndedBy(failure)) {
            close();
            return false;
        }
        PinfoldException cause = Failures.causeOf(failure);
        boolean isOffline = Failures.mayPass(cause) && cause.code() != ErrorCode.NO_ROOM;
        if (!isOffline) {
            stall(
                    failure == null
                            ? new IllegalStateException("The attempt had no result")
                            : Failures.innermost(failure));
        }
        // No caller waits for background work, so it skips the immediate retry.
        Duration delay = isOffline ? Attempts.outageDelay(failures + 1) : Attempts.refusalDelay(failures);
        failures++;
        if (client.session().state() == SessionState.CLOSED) {
            delay = Attempts.refusalDelay(0); // the next attempt learns of it
        }
        cancelPause();
        pause = runtime.schedule(delay, () -> executor.execute(() -> endPause(attempt)));
        sessions = client.addSessionListener(
                (session, state) -> {
                    if (state == SessionState.CLOSED) {
                        endPause(attempt);
                    }
                },
                executor);
        return true;
    }

    private void endPause(Runnable attempt) {
        if (pause != null) {
            cancelPause();
            attempt.run();
        }
    }

    /**
     * Lists the work as stalled until the next success, for recipes that repeat it themselves.
     *
     * @param cause why the last attempt failed
     */
    public void stall(Throwable cause) {
        String message = cause.getMessage();
        String reason = cause instanceof PinfoldException && message != null ? message : cause.toString();
        StalledWork before = stalled.now().get(this);
        if (before == null) {
            LOG.warn(
                    "background-work-stalled path={} reason={}",
                    path,
                    reason,
                    cause instanceof PinfoldException ? null : cause);
        }
        Instant since = before == null ? Instant.ofEpochMilli(runtime.wallMillis()) : before.since();
        stalled.now().put(this, new StalledWork(namespace.absolute(path), reason, since));
    }

    /** An attempt succeeded, or there is nothing to do any more: the next pause is short again. */
    public void succeeded() {
        failures = 0;
        if (stalled.now().remove(this) != null) {
            LOG.info("background-work-resumed path={}", path);
        }
    }

    /** The recipe has ended: there will be no further attempt. */
    public void close() {
        closed = true;
        cancelPause();
        stalled.now().remove(this);
    }

    private void cancelPause() {
        if (pause != null) {
            pause.cancel();
            pause = null;
        }
        sessions.close();
        sessions = () -> {};
    }
}

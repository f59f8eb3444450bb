package io.pinfold.groups;

import io.pinfold.ClientClosedException;
import io.pinfold.ErrorCode;
import io.pinfold.PinfoldException;
import io.pinfold.QuotaExceededException;
import io.pinfold.WatchEvent;
import io.pinfold.WatchMode;
import io.pinfold.ZnodePath;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.ClientRuntime;
import io.pinfold.client.RecipeClient;
import io.pinfold.client.SessionState;
import io.pinfold.client.Subscription;
import io.pinfold.framework.BackgroundWork;
import io.pinfold.framework.Failures;
import io.pinfold.internal.Timers;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * The names of a znode's children, kept up to date by the events of a recursive watch. Unlike a {@link
 * io.pinfold.framework.WatchedTree}, it sends no request for an event, so n processes can follow each other without n²
 * requests. In return, it may show a part of a transaction.
 *
 * <p>Confined to its executor, on which it calls the listener.
 */
final class WatchedChildren {
    /** The server withholds the events of znodes that the client may not read, so the children are also listed regularly. */
    private static final Duration AUDIT_INTERVAL = Duration.ofSeconds(10);

    interface Listener {
        /** The children were listed. Anything may have changed before that without an event. */
        void listed();

        /** The znode's data changed, or a child was created, changed or deleted. */
        void changed(WatchEvent event);

        /** The children cannot be followed, for example because the znode does not exist. */
        void failed(PinfoldException cause);
    }

    private final RecipeClient client;
    private final String path;
    private final Executor executor;
    private final AsyncClient async;
    private final Listener listener;
    private final BackgroundWork work;
    private final Set<String> names = new LinkedHashSet<>();

    private Subscription watch = () -> {};
    private Subscription sessions = () -> {};
    private ClientRuntime.Cancellable audit = () -> {};
    /** Replies and timers of earlier generations are ignored. */
    private int generation;

    private boolean wasListed;
    private boolean current;
    private boolean closed;

    WatchedChildren(RecipeClient client, String path, Executor executor, Listener listener) {
        this.client = client;
        this.path = path;
        this.executor = executor;
        this.async = client.async(executor);
        this.listener = listener;
        this.work = new BackgroundWork(client, path, executor);
    }

    void start() {
        sessions = client.addSessionListener((session, state) -> onSession(state), executor);
        subscribe();
    }

    /** {@return the names; those that were created since the last listing come last, in the order of their creation} */
    Set<String> names() {
        return Collections.unmodifiableSet(names);
    }

    /** {@return whether no event can have been missed since the last listing} */
    boolean isCurrent() {
        return current;
    }

    /** Lists the children again after a pause if a request has failed transiently, and otherwise reports the failure. */
    void recoverFrom(Throwable failure) {
        invalidate();
        retry(failure, this::list);
    }

    void close() {
        closed = true;
        invalidate();
        work.close();
        sessions.close();
        watch.close();
    }

    private void subscribe() {
        var unused = async.watch(path, WatchMode.PERSISTENT_RECURSIVE, this::onEvent)
                .whenComplete((subscription, failure) -> {
                    if (subscription == null) {
                        retry(failure, this::subscribe);
                    } else if (closed) {
                        subscription.close();
                    } else {
                        watch = subscription;
                        list();
                    }
                });
    }

    private void list() {
        int asked = invalidate();
        var unused = sync().thenCompose(synced -> async.children(path, null)).whenComplete((children, failure) -> {
            if (asked != generation) {
                return;
            }
            if (children == null) {
                recoverFrom(failure);
            } else {
                onListed(children.names());
            }
        });
    }

    /** A server without a quorum refuses the sync. Its state is better than none, but may be older than the last listing. */
    private CompletableFuture<Boolean> sync() {
        CompletableFuture<Boolean> synced = async.sync(path).thenApply(done -> true);
        return wasListed ? synced : Failures.ifRefused(synced, ErrorCode.NOT_READ_ONLY, false);
    }

    private void onListed(List<String> listed) {
        work.succeeded();
        names.clear();
        names.addAll(listed);
        wasListed = true;
        current = true;
        int scheduled = generation;
        audit = Timers.schedule(client.runtime(), AUDIT_INTERVAL, executor, () -> {
            if (scheduled == generation) {
                list();
            }
        });
        listener.listed();
    }

    private void onEvent(WatchEvent event) {
        WatchEvent.Type type = event.type();
        boolean isTop = event.path().equals(path);
        if (type == WatchEvent.Type.WATCH_LOST) {
            invalidate();
            subscribe();
        } else if (type == WatchEvent.Type.RESYNC || isTop && type == WatchEvent.Type.NODE_DELETED) {
            list();
        } else if (current && isTop) {
            listener.changed(event);
        } else if (current && ZnodePath.parent(event.path()).equals(path)) {
            if (type == WatchEvent.Type.NODE_CREATED) {
                names.add(ZnodePath.name(event.path()));
            } else if (type == WatchEvent.Type.NODE_DELETED) {
                names.remove(ZnodePath.name(event.path()));
            }
            listener.changed(event);
        }
    }

    private void onSession(SessionState state) {
        if (state == SessionState.CLOSED) {
            listener.failed(new ClientClosedException(path, "Cannot use " + path + ": its client was closed"));
        } else if (state == SessionState.SUSPENDED || state == SessionState.EXPIRED) {
            invalidate(); // a RESYNC event follows when the server has set the watch again
        }
    }

    private void retry(Throwable failure, Runnable attempt) {
        PinfoldException cause = Failures.causeOf(failure);
        if (Failures.mayPass(cause) || cause instanceof QuotaExceededException) {
            work.tryAgain(cause, attempt);
        } else {
            listener.failed(cause);
        }
    }

    private int invalidate() {
        current = false;
        audit.cancel();
        return ++generation;
    }
}

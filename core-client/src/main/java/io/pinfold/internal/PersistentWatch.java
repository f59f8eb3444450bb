package io.pinfold.internal;

import io.pinfold.WatchEvent;
import io.pinfold.WatchMode;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.RecipeClient;
import io.pinfold.client.SessionState;
import io.pinfold.client.Subscription;
import java.util.concurrent.Executor;

/**
 * Keeps a recursive watch set through outages, expired sessions and refusals, for an owner that keeps a copy of the
 * znodes. Confined to the owner's executor, on which it calls the listener.
 */
public final class PersistentWatch {
    /** Keeps the copy. */
    public interface Listener {
        /** The watch has been set, or set again. Earlier changes caused no event, so the owner must list the znodes. */
        void list();

        /**
         * A znode was created, changed or deleted.
         *
         * @param event the change
         */
        void changed(WatchEvent event);

        /** Events may be missed until the next {@link #list}. */
        void outdated();

        /**
         * The watch cannot be set. It is tried again, unless the failure is {@linkplain FailureKind#FINAL final}.
         *
         * @param failure the server's refusal, or the end of the client
         */
        void refused(Throwable failure);
    }

    private final RecipeClient client;
    private final String path;
    private final Executor executor;
    private final AsyncClient async;
    private final Listener listener;
    private final Attempts attempts;

    private Subscription watch = () -> {};
    private Subscription sessions = () -> {};
    private boolean closed;

    /**
     * Creates a watch that is not set before {@link #start}.
     *
     * @param client the client that sets it
     * @param path the root of the subtree, which need not exist
     * @param executor the owner's executor
     * @param listener keeps the copy
     */
    public PersistentWatch(RecipeClient client, String path, Executor executor, Listener listener) {
        this.client = client;
        this.path = path;
        this.executor = executor;
        this.async = client.async(executor);
        this.listener = listener;
        this.attempts = new Attempts(client.runtime(), executor);
    }

    /** Sets the watch. */
    public void start() {
        sessions = client.addSessionListener((session, state) -> onSession(state), executor);
        subscribe();
    }

    /** Removes the watch. The listener is not called any more. */
    public void close() {
        closed = true;
        attempts.close();
        sessions.close();
        watch.close();
    }

    private void subscribe() {
        var _ = async.watch(path, WatchMode.PERSISTENT_RECURSIVE, this::onEvent)
                .whenComplete((subscription, failure) -> {
                    if (subscription == null) {
                        onFailure(Futures.unwrap(failure));
                    } else if (closed) {
                        subscription.close();
                    } else {
                        watch = subscription;
                        attempts.succeeded();
                        listener.list();
                    }
                });
    }

    private void onFailure(Throwable failure) {
        FailureKind kind = FailureKind.of(failure);
        if (kind != FailureKind.FINAL) {
            attempts.retry(failure, this::subscribe);
        }
        if (!kind.isOutage() && !closed) {
            listener.refused(failure);
        }
    }

    private void onEvent(WatchEvent event) {
        if (closed) {
            return;
        }
        switch (event.type()) {
            case RESYNC -> listener.list();
            case WATCH_LOST -> {
                listener.outdated();
                subscribe();
            }
            default -> listener.changed(event);
        }
    }

    private void onSession(SessionState state) {
        if (state == SessionState.CLOSED) {
            onFailure(ClosedClient.failure(client.session(), path));
        } else if (state == SessionState.SUSPENDED || state == SessionState.EXPIRED) {
            listener.outdated(); // a RESYNC event follows when the server has set the watch again
        }
    }
}

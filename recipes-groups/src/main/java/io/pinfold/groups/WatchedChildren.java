package io.pinfold.groups;

import io.pinfold.ErrorCode;
import io.pinfold.PinfoldException;
import io.pinfold.WatchEvent;
import io.pinfold.ZnodePath;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.Children;
import io.pinfold.client.RecipeClient;
import io.pinfold.framework.BackgroundWork;
import io.pinfold.framework.Failures;
import io.pinfold.internal.Attempts;
import io.pinfold.internal.FailureKind;
import io.pinfold.internal.PersistentWatch;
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
final class WatchedChildren implements PersistentWatch.Listener {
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

    private final String path;
    private final AsyncClient async;
    private final Listener listener;
    private final PersistentWatch watch;
    private final Attempts listing;
    private final BackgroundWork work;
    private final Set<String> names = new LinkedHashSet<>();

    private boolean wasListed;
    private boolean current;

    WatchedChildren(RecipeClient client, String path, Executor executor, Listener listener) {
        this.path = path;
        this.async = client.async(executor);
        this.listener = listener;
        this.watch = new PersistentWatch(client, path, executor, this);
        this.listing = new Attempts(client.runtime(), executor);
        this.work = new BackgroundWork(client, path, executor);
    }

    void start() {
        watch.start();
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
        outdated();
        switch (FailureKind.of(failure)) {
            case TRANSIENT, OUTCOME_UNKNOWN, NO_ROOM -> work.tryAgain(failure, this::list);
            case REFUSED, FINAL -> listener.failed(Failures.causeOf(failure));
        }
    }

    void close() {
        outdated();
        work.close();
        watch.close();
    }

    @Override
    public void list() {
        outdated();
        CompletableFuture<Children> reply = sync().thenCompose(synced -> async.children(path, null));
        var _ = listing.await(reply).whenComplete((children, failure) -> {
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
        listing.later(AUDIT_INTERVAL, this::list);
        listener.listed();
    }

    @Override
    public void changed(WatchEvent event) {
        WatchEvent.Type type = event.type();
        boolean isTop = event.path().equals(path);
        if (isTop && type == WatchEvent.Type.NODE_DELETED) {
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

    @Override
    public void outdated() {
        current = false;
        listing.cancel();
    }

    @Override
    public void refused(Throwable failure) {
        if (FailureKind.of(failure) == FailureKind.NO_ROOM) {
            work.stall(failure); // a limit may admit the watch in a moment
        } else {
            listener.failed(Failures.causeOf(failure));
        }
    }
}

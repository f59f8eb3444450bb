package io.pinfold.client;

import io.pinfold.WatchMode;
import io.pinfold.client.session.WatchRequest;

/** A subscription to all changes of a znode or of its subtree. Thread-safe. */
final class PersistentWatch implements Subscription {
    private final ClientCore core;
    private final WatcherAdapter adapter;
    private final WatchRequest request;

    PersistentWatch(AsyncCalls calls, String serverPath, WatchMode mode, Watcher watcher) {
        this.core = calls.core();
        this.adapter = new WatcherAdapter(calls, watcher);
        WatchRequest.Kind kind =
                mode == WatchMode.PERSISTENT ? WatchRequest.Kind.PERSISTENT : WatchRequest.Kind.RECURSIVE;
        // A target of its own, which equals no other: two subscriptions with one watcher both get each event.
        this.request = new WatchRequest(kind, serverPath, adapter::onEvent);
    }

    WatchRequest request() {
        return request;
    }

    @Override
    public void close() {
        adapter.close();
        core.submit(() -> core.forget(core.session().removePersistent(request)));
    }
}

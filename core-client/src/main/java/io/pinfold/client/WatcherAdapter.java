package io.pinfold.client;

import io.pinfold.WatchEvent;
import io.pinfold.client.ClientObserver.Delivery;
import io.pinfold.client.net.ClientEnvironment;
import io.pinfold.client.session.WatchTarget;
import java.time.Duration;

/**
 * Connects a user's watcher to the session: passes events to the watcher's callback executor, with the user's paths.
 * Two adapters are equal if they have the same watcher, so that a watcher gets each event once. Thread-safe.
 */
final class WatcherAdapter implements WatchTarget {
    private final AsyncCalls calls;
    private final Watcher watcher;
    private volatile boolean closed;

    WatcherAdapter(AsyncCalls calls, Watcher watcher) {
        this.calls = calls;
        this.watcher = watcher;
    }

    /** Drops the events whose delivery has not begun. */
    @Override
    public void close() {
        closed = true;
    }

    @Override
    public boolean isClosed() {
        return closed;
    }

    @Override
    public void onEvent(WatchEvent.Type type, String path, long zxid) {
        WatchEvent event = new WatchEvent(type, calls.chroot().toUser(path), zxid);
        ClientEnvironment clock = calls.core().environment();
        long arrived = clock.nanoTime();
        calls.events().execute(() -> {
            if (!closed) {
                long begun = clock.nanoTime();
                UserCode.run(() -> watcher.onEvent(event));
                Duration took = Duration.ofNanos(clock.nanoTime() - begun);
                calls.core().observers().delivered(new Delivery(event, Duration.ofNanos(begun - arrived), took));
            }
        });
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof WatcherAdapter that && watcher == that.watcher;
    }

    @Override
    public int hashCode() {
        return System.identityHashCode(watcher);
    }
}

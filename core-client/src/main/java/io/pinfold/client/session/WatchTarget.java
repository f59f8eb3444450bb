package io.pinfold.client.session;

import io.pinfold.WatchEvent;

/**
 * Receives a watch's events. Called on the client's loop, in the order in which the events arrived; must only pass them
 * on. Two registrations of equal targets on one path count as one.
 */
@FunctionalInterface
public interface WatchTarget {
    /**
     * An event of the watch.
     *
     * @param type the type of the event
     * @param path the znode, with the server's path; for {@code RESYNC} and {@code WATCH_LOST} the watched one
     * @param zxid zxid of the change, or −1
     */
    void onEvent(WatchEvent.Type type, String path, long zxid);

    /** The watch was removed while its call was under way. Affects only this object, and not those that equal it. */
    default void close() {}

    /** {@return whether {@link #close} was called, so that the call must not register this target even if it is retried} */
    default boolean isClosed() {
        return false;
    }
}

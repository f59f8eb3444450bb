package io.pinfold.client;

import io.pinfold.ErrorCode;
import io.pinfold.WatchEvent;
import java.time.Duration;
import java.util.Optional;

/**
 * Observes a client, for metrics and traces. Every method does nothing unless it is overridden. The client also writes
 * the same information to the JVM's flight recorder, in events called {@code io.pinfold.*}, without any observer.
 *
 * <p><b>Threads.</b> The client calls these methods during its work, also on its I/O thread. They must be fast, must
 * not block, and must not call the client. Several may run at the same time. Exceptions are logged and have no other
 * effect.
 */
public interface ClientObserver {
    /** Ignores everything. */
    ClientObserver NONE = new ClientObserver() {};

    /**
     * A request was answered or failed. A blocking call or a recipe's step may need several requests. Requests that the
     * caller cancelled are not reported.
     *
     * @param call the request
     */
    default void called(Call call) {}

    /**
     * A watcher was called.
     *
     * @param delivery the event and its timing
     */
    default void delivered(Delivery delivery) {}

    /**
     * The client's number of watches changed. Reported after each batch of work. A number that only grows indicates
     * watches that are never removed.
     *
     * @param count the number of watches, one for each znode and kind of watch
     */
    default void watchesChanged(int count) {}

    /**
     * The session's state changed, as for a {@link SessionListener}.
     *
     * @param session the session
     * @param state its state from now on
     */
    default void sessionChanged(Session session, SessionState state) {}

    /**
     * The client was closed. An observer releases here what it holds for the client, such as meters. Calls and leases
     * that end with the client may still be reported afterwards.
     */
    default void clientClosed() {}

    /**
     * The wait for a lock, the leadership or another place in a queue ended.
     *
     * @param waiting the wait
     */
    default void waited(Waiting waiting) {}

    /**
     * A lease began: this client holds a lock, a permit or the leadership.
     *
     * @param path the lease's znode
     * @param fencingToken the lease's token
     */
    default void leaseBegan(String path, long fencingToken) {}

    /**
     * A lease ended.
     *
     * @param hold the lease
     */
    default void leaseEnded(Hold hold) {}

    /**
     * This client moved an item of a work queue to the dead letters.
     *
     * @param queue the path of the queue
     * @param item the ID of the item
     */
    default void deadLettered(String queue, String item) {}

    /**
     * One request with all its attempts.
     *
     * @param kind the kind of request, such as {@code GetData}
     * @param path the znode, with the caller's path
     * @param took from the call to its answer
     * @param retries how often the retry policy was asked after lost connections
     * @param failure the error, if the request failed
     */
    record Call(String kind, String path, Duration took, int retries, Optional<ErrorCode> failure) {}

    /**
     * One event, delivered to one watcher.
     *
     * @param event the event
     * @param waited time from its arrival until the watcher was called on the callback executor
     * @param took how long the watcher ran
     */
    record Delivery(WatchEvent event, Duration waited, Duration took) {}

    /**
     * The end of a wait for a lease.
     *
     * @param directory the znode of the lock or the election
     * @param took how long the wait took
     * @param granted whether the wait ended with a lease
     */
    record Waiting(String directory, Duration took, boolean granted) {}

    /**
     * A lease that ended.
     *
     * @param path the lease's znode
     * @param fencingToken the lease's token
     * @param took how long it was held
     * @param end why it ended
     */
    record Hold(String path, long fencingToken, Duration took, HoldEnd end) {}

    /** Why a lease ended. */
    enum HoldEnd {
        /** The holder released it. */
        RELEASED,
        /** The connection was silent for so long that the server could soon end the session. */
        TIME_RAN_OUT,
        /** The server ended the session. */
        SESSION_EXPIRED,
        /** Another client deleted the znode. */
        NODE_DELETED,
        /** The client was closed. */
        CLIENT_CLOSED
    }
}

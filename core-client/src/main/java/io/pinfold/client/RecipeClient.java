package io.pinfold.client;

import java.util.concurrent.Executor;

/**
 * The part of a {@link PinfoldClient} that recipes use. Another implementation must return the session, the runtime and the calls of such a
 * client, because the protections of recipes depend on their internals. Thread-safe.
 */
public interface RecipeClient {
    /**
     * {@return the asynchronous calls, with their callbacks on the recipe's own executor}
     *
     * @param ordered runs completions and events one at a time, in the order in which the server sent them. If it runs
     *     tasks in the thread that submits them, they run on the client's I/O thread: they must be short, must never
     *     block, and must not run users' code
     */
    AsyncClient async(Executor ordered);

    /**
     * {@return the same calls, bound to a session: each of them runs in this session or fails} A call that is made, or
     * could first be sent, after the end of the session fails with {@link io.pinfold.SessionExpiredException}, without
     * effect. So a change that belongs to an ephemeral znode cannot reach a znode that another client has created at
     * its path since.
     *
     * @param session a session of this client
     * @param ordered as for {@link #async(Executor)}
     * @throws io.pinfold.BadArgumentsException if the session does not belong to this client
     */
    AsyncClient bound(Session session, Executor ordered);

    /**
     * {@return the current session; a new object after the client opened a new session}
     *
     * <p>Before the first session was opened: an object whose id is 0, whose state is {@code SUSPENDED} and whose
     * remaining time is zero. While no new one is open yet, and after close: the last one.
     */
    Session session();

    /** {@return the client's clock, timers and threads} */
    ClientRuntime runtime();

    /**
     * Adds a listener for every later change of a session's state; it does not get the present state.
     *
     * @param listener the listener
     * @param ordered runs the listener; as for {@link #async(Executor)}
     * @return removes the listener when closed
     */
    Subscription addSessionListener(SessionListener listener, Executor ordered);
}

package io.pinfold.internal.core;

import io.pinfold.PinfoldException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What recipes need of every {@code Session} besides its public methods. Thread-safe. */
public interface SessionInternals {
    /**
     * {@return whether the last proof of the session is recent enough for a lease to begin} On Apache ZooKeeper only writes prove that a
     * session is alive, and a client without a lease sends none for this purpose. If no write has confirmed the last heartbeat, this
     * method sends one. Its reply precedes the replies to all later calls.
     */
    boolean prepareLease();

    /**
     * Adds a listener, which is called when a step of the wall clock puts the session in doubt, and again when a server has answered. Such
     * a step may mean that the machine was suspended, which no timer notices, because the monotonic clock may have stopped as well.
     *
     * @param listener runs in any thread, and must neither block nor throw
     */
    void addClockStepListener(Runnable listener);

    /**
     * Removes a listener. The session looks for steps only while it has one.
     *
     * @param listener the listener that was added
     */
    void removeClockStepListener(Runnable listener);

    /**
     * {@return whether the client is opening its first session, and does not know that the servers are unreachable} The public state is
     * {@code SUSPENDED} meanwhile.
     */
    boolean isOpening();

    /**
     * {@return the reason, followed by the duration of a pause of this process if one was long enough to contribute}
     *
     * @param reason why the session or one of its leases has ended, as the end of a sentence
     */
    String withPause(String reason);

    /**
     * {@return the exception for a call if an error or refused credentials, rather than the application, have closed the client}
     *
     * @param path the znode of the call, or {@code null}
     */
    Optional<PinfoldException> stopFailure(@Nullable String path);

    /**
     * {@return the password, for the sole purpose of closing the session after its process has ended} Unlike the public accessor, this does
     * not tell the client that another one may continue the session.
     */
    byte[] passwordForClosing();
}

package io.pinfold.client;

import java.time.Duration;

/**
 * One session of a client, as this process sees it. When it ends, the client opens a new one, which is another object.
 * Thread-safe; reads never block.
 */
public interface Session {
    /** {@return the id that the server assigned; the {@code ephemeralOwner} of the session's ephemeral znodes} */
    long id();

    /**
     * {@return the secret with which another client can {@linkplain ClientBuilder#resume take the session over}; empty if
     * there is none} Once this has been called, the client does not close the session if it gives it up after an outage,
     * because another client may be using it.
     */
    default byte[] password() {
        return new byte[0];
    }

    /** {@return the negotiated timeout} */
    Duration timeout();

    /**
     * {@return the present state; {@code SUSPENDED} also while the server has been silent for a third of the timeout}
     */
    SessionState state();

    /**
     * {@return how long the session has been in its present {@link #state()}, by this process's monotonic clock; if the
     * server is silent, since the silence reached a third of the timeout}
     */
    Duration stateAge();

    /**
     * {@return how long ago a message of the server arrived last, by this process's monotonic clock} If the server has sent others since,
     * this process does not know them.
     */
    default Duration silence() {
        return stateAge();
    }

    /**
     * {@return how long the server cannot expire this session yet, by this process's clock; zero if it may have expired
     * it}
     *
     * <p>Counted from the sending of the last ping or handshake that was answered, plus the timeout, minus the client's
     * lease margin (at most half of the timeout). The client sends a ping every sixth of the timeout. Answers to other
     * requests do not count, because a follower answers them without the leader. This is a guarantee, as far as both
     * clocks run at the same rate.
     *
     * <p>Apache ZooKeeper answers pings without a quorum, so there it is a guarantee only while the session has a lease.
     * The client then follows each ping with an empty transaction, and counts the ping once that is committed. This needs
     * at least the default lease margin, because the leader may only have heard of the previous ping.
     *
     * <p>Also zero when the wall clock has advanced further than the monotonic clock since then, by more than the lease
     * margin: a suspended virtual machine may not have counted the time. It may also be that the wall clock was set
     * forward, so the client asks the server at once; see {@link #isInDoubt()}. Setting it back has no effect.
     */
    Duration remaining();

    /**
     * {@return whether {@link #remaining()} is zero only because the wall clock has advanced too far, which the server's
     * next answer explains}
     */
    default boolean isInDoubt() {
        return false;
    }
}

package io.pinfold.client.session;

import java.util.ArrayDeque;

/**
 * Tracks whether the session can still be alive, by this process's clock; T is the negotiated timeout.
 *
 * <p>The client sends a ping every T/6, whatever else it sends. Only answered pings and handshakes prove that the
 * session is alive: a server answers them after its leader has registered them. It answers reads by itself, and
 * continues to do so for a while after it lost the leader. The proof counts from the time of sending, because the
 * leader cannot have registered the ping earlier. On Apache ZooKeeper, a later write must confirm the answer; see
 * {@link HeartbeatConfirmer}.
 *
 * <p>The client drops a connection that was silent for T/3, which leaves time to reach another server. After 4/3 T of
 * silence it treats the session as expired: the server received our last message at most T/3 after we received its last
 * one. All leases are lost after T of silence at the latest. Confined to the client's loop.
 */
final class Heartbeat {
    static final long NEVER = Long.MAX_VALUE;

    /** More pings than can be under way: one every T/6, and the connection is dropped after T/3. */
    private static final int MOST_PINGS = 8;

    /** The times at which the pings under way were sent. */
    private final ArrayDeque<Long> pings = new ArrayDeque<>();

    private long timeoutNanos;
    private long lastContactNanos;
    private long lastPingNanos;

    /** When this process noticed that the silence had lasted for T, which is later than that if it was paused. */
    private long lapsedNanos = NEVER;

    private boolean known;
    private boolean attached;

    /** A server accepted the handshake that was sent at the given time. */
    void attached(long nowNanos, long sentNanos, long newTimeoutNanos) {
        known = true;
        attached = true;
        timeoutNanos = newTimeoutNanos;
        lastContactNanos = nowNanos;
        lapsedNanos = NEVER;
        lastPingNanos = sentNanos;
        pings.clear();
    }

    void detached() {
        attached = false;
        pings.clear();
    }

    /** The session has ended. */
    void forget() {
        known = false;
        detached();
    }

    void bytesReceived(long nowNanos) {
        lastContactNanos = nowNanos;
        lapsedNanos = NEVER;
    }

    /** This process is running at the given time. */
    void advance(long nowNanos) {
        if (known && lapsedNanos == NEVER && nowNanos - (lastContactNanos + timeoutNanos) >= 0) {
            lapsedNanos = nowNanos;
        }
    }

    /** {@return the time at which the holders of an expired session's leases have known of their loss for T/2} */
    long closableAtNanos() {
        return lapsedNanos + timeoutNanos / 2;
    }

    void pinged(long nowNanos) {
        lastPingNanos = nowNanos;
        pings.add(nowNanos);
    }

    boolean hasPingUnderWay() {
        return !pings.isEmpty();
    }

    /** {@return the time at which the answered ping was sent} */
    long pingAnswered() {
        return pings.remove();
    }

    boolean isPingDue(long nowNanos) {
        return mayPing() && nowNanos - (lastPingNanos + timeoutNanos / 6) >= 0;
    }

    boolean mayPing() {
        return attached && pings.size() < MOST_PINGS;
    }

    boolean isSilent(long nowNanos) {
        return attached && nowNanos - silentAtNanos() >= 0;
    }

    /** {@return the time at which a silent connection is dropped} */
    long silentAtNanos() {
        return lastContactNanos + timeoutNanos / 3;
    }

    boolean isSessionExpired(long nowNanos) {
        return known && nowNanos - overAtNanos() >= 0;
    }

    private long overAtNanos() {
        return lastContactNanos + timeoutNanos + timeoutNanos / 3;
    }

    /** {@return the earlier of two times, each of which may be {@link #NEVER}} */
    static long earlier(long a, long b) {
        if (a == NEVER || b == NEVER) {
            return Math.min(a, b);
        }
        return a - b < 0 ? a : b;
    }

    /** {@return the time of the next check, or {@link #NEVER}} */
    long nextDueNanos() {
        if (!known) {
            return NEVER;
        }
        if (!attached) {
            return lapsedNanos == NEVER ? lastContactNanos + timeoutNanos : overAtNanos();
        }
        long silent = silentAtNanos();
        long ping = lastPingNanos + timeoutNanos / 6;
        return mayPing() && ping - silent < 0 ? ping : silent;
    }
}

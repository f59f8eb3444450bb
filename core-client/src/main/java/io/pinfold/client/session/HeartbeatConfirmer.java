package io.pinfold.client.session;

import io.pinfold.wire.MalformedFrameException;
import io.pinfold.wire.Request;
import io.pinfold.wire.Xid;
import java.util.ArrayDeque;
import java.util.List;

/**
 * Decides when an answered heartbeat, which is a ping or a handshake, proves that the session was alive. On Pinfold's
 * server it does so at once. Apache ZooKeeper answers heartbeats and {@code sync} without a quorum, even after the other
 * servers have elected a new leader. There, a heartbeat counts only when a write that was sent after it has succeeded.
 *
 * <p>Any write serves. While the session needs a proof, an empty transaction follows each heartbeat.
 *
 * <p>Confined to the client's loop.
 */
final class HeartbeatConfirmer {
    /** This write needs a quorum but no permission, changes no znode and fires no watch. */
    private static final Request EMPTY_WRITE = new Request.Multi(List.of());

    private final SessionIdentity identity;
    private final SessionEvents events;
    private final SendBuffer out;

    /**
     * For each write of a call that is in flight, the time of the last heartbeat before it. The order of the replies does
     * not show that, because a member that follows ZooKeeper lets the reply to a ping overtake a slow write.
     */
    private final ArrayDeque<Long> beforeCalls = new ArrayDeque<>();
    /** The same for the empty writes, whose replies Pinfold's server lets overtake those of calls. */
    private final ArrayDeque<Long> beforeEmptyWrites = new ArrayDeque<>();

    private long lastSentNanos;
    private long lastAnsweredNanos;
    /** Whether a connection broke with calls pending, and no write has succeeded since. Such a call may have won a lease. */
    private boolean hasLostCalls;

    HeartbeatConfirmer(SessionIdentity identity, SessionEvents events, SendBuffer out) {
        this.identity = identity;
        this.events = events;
        this.out = out;
    }

    /** A server has accepted the handshake, and has been sent the credentials, which it may require before any write. */
    void attached(long handshakeSentNanos, boolean isNewSession) {
        if (isNewSession) {
            hasLostCalls = false;
        }
        heartbeatSent(handshakeSentNanos);
    }

    void heartbeatSent(long sentNanos) {
        lastSentNanos = sentNanos;
        if (identity.needsConfirmingWrite() && (hasLostCalls || events.needsProof())) {
            beforeEmptyWrites.add(sentNanos);
            out.add(Xid.PING_SYNC, EMPTY_WRITE);
        }
    }

    void heartbeatAnswered(long sentNanos) {
        lastAnsweredNanos = sentNanos;
        if (identity.needsConfirmingWrite()) {
            events.heartbeatUnconfirmed(sentNanos, beforeEmptyWrites.contains(sentNanos));
        } else {
            events.heartbeatAnswered(sentNanos);
        }
    }

    void callSent(Call call) {
        if (confirms(call)) {
            beforeCalls.add(lastSentNanos);
        }
    }

    void callAnswered(Call call, int err) {
        if (confirms(call)) {
            writeAnswered(beforeCalls.remove(), err);
        }
    }

    private boolean confirms(Call call) {
        return identity.needsConfirmingWrite() && call.isWrite();
    }

    void emptyWriteAnswered(int err) throws MalformedFrameException {
        if (beforeEmptyWrites.isEmpty()) {
            throw new MalformedFrameException("Unexpected reply: no empty transaction was sent");
        }
        writeAnswered(beforeEmptyWrites.remove(), err);
    }

    private void writeAnswered(long heartbeatNanos, int err) {
        if (err == 0) {
            hasLostCalls = false;
            events.heartbeatAnswered(Heartbeat.earlier(heartbeatNanos, lastAnsweredNanos));
        }
    }

    /** The connection is closed. */
    void detached(boolean hadCallsPending) {
        hasLostCalls |= hadCallsPending;
        beforeCalls.clear();
        beforeEmptyWrites.clear();
    }
}

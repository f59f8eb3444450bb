package io.pinfold.server.engine;

import io.pinfold.ErrorCode;
import io.pinfold.server.consensus.Replica;
import io.pinfold.server.engine.stats.Latencies;
import io.pinfold.server.tree.DataTree;
import io.pinfold.server.tree.PrepareResult;
import io.pinfold.server.tree.SessionTable;
import io.pinfold.server.tree.Txn;
import io.pinfold.server.tree.TxnPreparer;
import io.pinfold.server.tree.Znode;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The sessions of all members: which connection may send requests for each, and when it expires. Belongs to a
 * {@link LocalLeader}. Confined to the node loop.
 */
final class LeaderSessions {
    private static final long NANOS_PER_MILLI = 1_000_000;
    /** For how many of its timeouts a session may wait at most until its client comes back to a new leader. */
    private static final int MOST_TIMEOUTS = 4;

    private final int self;
    private final Replica replica;
    private final Effects effects;
    private final SessionTable sessions;
    private final TxnPreparer preparer;
    private final DecisionSender decisions;
    private final Latencies latencies;
    private final Function<Txn, Decision> proposer;
    private final SessionTracker tracker;
    private final StepwiseSessionCloser closer;
    private final long begunNanos;
    /** When the last client came back that this leader had not heard of. */
    private long returnedNanos;

    /** @param proposer proposes a transaction */
    LeaderSessions(
            EngineContext context,
            TxnPreparer preparer,
            DecisionSender decisions,
            Function<Txn, Decision> proposer,
            long now) {
        EngineOptions options = context.options();
        DataTree tree = context.tree();
        this.self = options.memberId();
        this.replica = context.replica();
        this.effects = context.effects();
        this.sessions = tree.sessions();
        this.preparer = preparer;
        this.decisions = decisions;
        this.latencies = context.latencies();
        this.proposer = proposer;
        this.begunNanos = now;
        this.returnedNanos = now;
        this.closer =
                new StepwiseSessionCloser(tree, preparer, options.turnLimits().ephemerals());
        this.tracker = new SessionTracker(
                options.tickMillis() * NANOS_PER_MILLI, options.turnLimits().sessions());
        tree.sessions().forEach((id, timeoutMillis) -> tracker.add(id, timeoutMillis * NANOS_PER_MILLI, now));
    }

    boolean exists(long sessionId) {
        return tracker.find(sessionId) != null;
    }

    // ---- connections ----

    /** A session begins, on the connection that requested it. */
    void open(long sessionId, ForwardedRequest forwarded, long now) {
        SessionLease lease = tracker.add(sessionId, forwarded.timeoutMillis() * NANOS_PER_MILLI, now);
        lease.ownedBy(forwarded.member(), forwarded.connection());
        lease.recordedMember = forwarded.member();
    }

    /**
     * {@return whether the log has to say that a session moves to this member} Another one may not hear of it before it has the next
     * leader, and would then send what the client is told to be lost.
     */
    boolean mustRecord(ForwardedRequest forwarded) {
        SessionLease lease = tracker.find(forwarded.sessionId());
        return lease != null
                && lease.recordedMember != forwarded.member()
                && replica.membership().members().size() > 1;
    }

    /** Moves a session to a new connection. {@return OK, or why that is not possible} */
    ErrorCode attach(ForwardedRequest forwarded, long now) {
        if (forwarded.member() != self) {
            latencies.increment(Latencies.Event.SESSION_CONTINUED_ELSEWHERE);
        }
        SessionLease lease = tracker.find(forwarded.sessionId());
        if (lease == null || lease.closing) {
            return ErrorCode.SESSION_EXPIRED;
        }
        if (lease.member == 0) {
            returnedNanos = now;
        }
        if (lease.member != 0 && !lease.isOwnedBy(forwarded.member(), forwarded.connection())) {
            decisions.sessionMoved(lease.member, lease.connection, lease.id, "its session moved to another connection");
        }
        lease.ownedBy(forwarded.member(), forwarded.connection());
        lease.recordedMember = forwarded.member();
        tracker.renew(lease, forwarded.timeoutMillis() * NANOS_PER_MILLI, now);
        return ErrorCode.OK;
    }

    /** A member registers the connection that carries a session. */
    void claim(long sessionId, int member, long connection, long timeoutNanos, long now) {
        SessionLease lease = tracker.find(sessionId);
        if (lease == null || lease.closing) {
            decisions.sessionMoved(member, connection, sessionId, "its session is closed");
        } else if (lease.member == 0 || lease.member == member) {
            lease.ownedBy(member, connection);
            tracker.renew(lease, timeoutNanos, now);
        } else if (!lease.isOwnedBy(member, connection)) {
            decisions.sessionMoved(member, connection, sessionId, "its session moved to another connection");
        }
    }

    // ---- signs of life ----

    /** A sign of life of the client, which also renews the lease. {@return OK, or that the session has expired} */
    ErrorCode check(ForwardedRequest forwarded, long now) {
        SessionLease lease = tracker.find(forwarded.sessionId());
        if (lease == null || lease.closing) {
            return ErrorCode.SESSION_EXPIRED;
        }
        if (forwarded.kind() == PendingRequest.Kind.ATTACH
                || lease.isOwnedBy(forwarded.member(), forwarded.connection())) {
            lease.touchedNanos = now;
        }
        return ErrorCode.OK;
    }

    /**
     * A write, which also renews the lease. {@return OK, or why this connection may not write} An unknown session is OK here,
     * because the preparer refuses it.
     */
    ErrorCode checkWriter(ForwardedRequest forwarded, long now) {
        SessionLease lease = tracker.find(forwarded.sessionId());
        if (lease == null) {
            return ErrorCode.OK;
        }
        if (!lease.isOwnedBy(forwarded.member(), forwarded.connection())) {
            return ErrorCode.SESSION_MOVED;
        }
        lease.touchedNanos = now;
        return lease.closing ? ErrorCode.SESSION_EXPIRED : ErrorCode.OK;
    }

    void touch(long sessionId, int member, long connection, long now) {
        SessionLease lease = tracker.find(sessionId);
        if (lease != null && lease.isOwnedBy(member, connection)) {
            lease.touchedNanos = now;
        }
    }

    // ---- ends ----

    /** {@return when a session ends if its client stays silent; -1 if there is no such session} */
    long endNanos(long sessionId) {
        return tracker.endNanos(sessionId);
    }

    long nextDeadlineNanos() {
        return preparer.mayExpireSessions() ? tracker.nextDeadlineNanos() : Long.MAX_VALUE;
    }

    /** Ends the sessions whose clients were silent for too long. */
    void expire(long now, long wallMillis) {
        if (tracker.nextDeadlineNanos() <= now && replica.accepting()) {
            tracker.expire(now, preparer::mayExpireSessions, lease -> {
                if (isAwaited(lease, now)) {
                    tracker.renew(lease, lease.timeoutNanos, returnedNanos);
                } else {
                    latencies.increment(Latencies.Event.SESSION_EXPIRED);
                    reportExpiry(lease);
                    end(lease, wallMillis);
                }
            });
        }
    }

    private void reportExpiry(SessionLease lease) {
        Znode first = sessions.ephemeralAfter(lease.id, null);
        effects.sessionExpired(
                lease.id,
                lease.timeoutNanos / NANOS_PER_MILLI,
                sessions.ephemeralCount(lease.id),
                first == null ? "" : first.path());
    }

    /**
     * {@return whether the client of a session may still be on its way to this new leader} Hundreds of clients need their time to come back
     * to a slow machine. Those that are late get their timeout from when the last other one came back.
     */
    private boolean isAwaited(SessionLease lease, long now) {
        return lease.member == 0
                && now < returnedNanos + lease.timeoutNanos
                && now < begunNanos + MOST_TIMEOUTS * lease.timeoutNanos;
    }

    /** Ends a session for an operator. {@return whether there is such a session} */
    boolean end(long sessionId, long wallMillis) {
        SessionLease lease = tracker.find(sessionId);
        if (lease == null || lease.closing || !replica.accepting()) {
            return false;
        }
        end(lease, wallMillis);
        return true;
    }

    private void end(SessionLease lease, long wallMillis) {
        lease.closing = true;
        if (lease.member != 0) {
            // From now on the client must not get any answer that shows its session as alive.
            decisions.sessionMoved(lease.member, lease.connection, lease.id, "its session is closed");
        }
        if (!closer.begin(lease.id, 0)) {
            preparer.skipTo(replica.lastZxid());
            PrepareResult closing = preparer.prepareCloseSession(lease.id, 0, wallMillis);
            if (closing.txn() != null) {
                proposer.apply(closing.txn());
            }
        }
    }

    /** The client closes its session. {@return whether that takes several steps; if not, one entry can close it} */
    boolean beginStepwiseClose(long sessionId, int xid) {
        SessionLease lease = tracker.find(sessionId);
        if (lease == null || !closer.begin(sessionId, xid)) {
            return false;
        }
        lease.closing = true;
        return true;
    }

    /** Takes the next step of ending sessions with many ephemeral znodes, if the last one is applied. */
    void continueClosing(long appliedZxid, long wallMillis) {
        if (replica.accepting()) {
            preparer.skipTo(replica.lastZxid());
            closer.next(appliedZxid, wallMillis, proposer);
        }
    }

    /** {@return the decision that closed a session in steps, or null before that} */
    @Nullable
    Decision closeOutcome(long sessionId) {
        return closer.outcome(sessionId);
    }

    /** A transaction that closes a session is applied. */
    void closed(long sessionId) {
        tracker.remove(sessionId);
    }
}

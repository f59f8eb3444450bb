package io.pinfold.server.engine;

import io.pinfold.ErrorCode;
import io.pinfold.server.consensus.Replica;
import io.pinfold.server.engine.PendingRequest.Kind;
import io.pinfold.server.tree.Caller;
import io.pinfold.server.tree.DataTree;
import io.pinfold.server.tree.PrepareResult;
import io.pinfold.server.tree.Txn;
import io.pinfold.server.tree.TxnCodec;
import io.pinfold.server.tree.TxnPreparer;
import io.pinfold.server.tree.Znode;
import io.pinfold.wire.Request;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * This member leads: checks the requests of all members in their order, proposes transactions, and sends each decision once it may be
 * known; also deletes containers. Its {@link LeaderSessions} know which connections may send requests. Exists while this member serves
 * as leader, and is created when everything of earlier epochs is applied. Confined to the node loop.
 */
final class LocalLeader implements LeaderEndpoint {
    private final EngineOptions options;
    private final Effects effects;
    private final Limits limits;
    private final Replica replica;
    private final DataTree tree;
    private final DecisionSender decisions;
    private final Ages ages;
    private final TxnPreparer preparer;
    private final LeaderSessions sessions;
    private final ContainerManager containers;
    private final Reconfiguration reconfiguration;
    private final WriteScheduler writes = new WriteScheduler();
    /** Decisions that wait until a quorum confirms that this member still leads, by the turn that asked. */
    private final HashMap<Long, List<Decided>> unconfirmed = new HashMap<>();
    /** Requests whose decision takes several entries of the log. */
    private final List<ForwardedRequest> undecided = new ArrayList<>();
    /** Requests that wait until it is clear whether this member goes on leading. */
    private final ArrayDeque<ForwardedRequest> held = new ArrayDeque<>();
    /** Requests of sessions that may move to other connections. */
    private final ArrayDeque<ForwardedRequest> moving = new ArrayDeque<>();
    /** Proposed transactions that are not applied yet, so that they need not be decoded. */
    private final ArrayDeque<Txn> underWay = new ArrayDeque<>();

    /** The token of the next confirmation. */
    private long round = 1;

    private long now;
    private long wallMillis;

    private record Decided(ForwardedRequest request, Decision decision) {}

    LocalLeader(EngineContext context, DecisionSender decisions, Ages ages, long now, long wallMillis) {
        this.options = context.options();
        this.effects = context.effects();
        this.limits = context.limits();
        this.replica = context.replica();
        this.tree = context.tree();
        this.decisions = decisions;
        this.ages = ages;
        this.now = now;
        this.wallMillis = wallMillis;
        this.preparer = new TxnPreparer(
                tree,
                replica.lastZxid(),
                options.policy()
                        .preparerOptions(
                                options.maxTxnBytes(),
                                quota -> effects.quotaExceeded(
                                        quota.path(), quota.unit(), quota.used(), quota.limit(), quota.isRefused())));
        this.reconfiguration = new Reconfiguration(options.policy(), replica, tree, preparer);
        reconfiguration.showMembers();
        this.containers = new ContainerManager(tree, options.policy().removal(), now);
        this.sessions = new LeaderSessions(context, preparer, decisions, this::propose, now);
    }

    /** Sets the time, before anything is decided at that time. */
    void advance(long nowNanos, long nowWallMillis) {
        now = nowNanos;
        wallMillis = nowWallMillis;
        ages.advance(replica.lastZxid(), now, wallMillis);
    }

    LeaderSessions sessions() {
        return sessions;
    }

    void diskSpaceLow(boolean low) {
        preparer.diskSpaceLow(low);
    }

    // ---- members ----

    @Override
    public long attach(List<SessionClaim> claims) {
        claim(options.memberId(), claims);
        return 0; // a leader serves only when it has applied everything of earlier epochs
    }

    /** Another member registers its sessions. It may send requests once it has applied the log up to here. */
    void attach(int peer, List<SessionClaim> claims) {
        lost(peer); // it sends its requests again
        claim(peer, claims);
        decisions.catchUp(peer);
    }

    private void claim(int member, List<SessionClaim> claims) {
        for (SessionClaim one : claims) {
            sessions.claim(one.sessionId(), member, one.connection(), one.timeoutNanos(), now);
        }
    }

    /** The link to a member is lost, and with it the requests that it sent: its next process uses their numbers again. */
    void lost(int peer) {
        decisions.forget(peer);
        undecided.removeIf(request -> request.member() == peer);
        unconfirmed.values().forEach(all -> all.removeIf(one -> one.request().member() == peer));
        held.removeIf(request -> request.member() == peer);
        moving.removeIf(request -> request.member() == peer);
        writes.forget(peer);
    }

    @Override
    public void touch(Connection connection, long atNanos) {
        touch(options.memberId(), connection.number, connection.sessionId);
    }

    void touch(int member, long connection, long sessionId) {
        sessions.touch(sessionId, member, connection, now);
    }

    @Override
    public boolean expireSession(long sessionId) {
        return sessions.end(sessionId, wallMillis);
    }

    // ---- the order of requests ----

    @Override
    public @Nullable Decision ask(ForwardedRequest request) {
        if (replica.accepting() && held.isEmpty()) {
            return decideInTurn(request);
        }
        held.add(request); // the next leader gets it if there is one
        return null;
    }

    /** Decides a request, and sends the decision once it may be known. */
    void submit(ForwardedRequest request) {
        send(request, ask(request));
    }

    /** This member goes on leading: decides the requests that arrived while that was unclear. */
    void decideHeld() {
        while (replica.accepting() && !held.isEmpty()) {
            ForwardedRequest first = held.remove();
            send(first, decideInTurn(first));
        }
    }

    private @Nullable Decision decideInTurn(ForwardedRequest request) {
        if (request.kind() != Kind.WRITE) {
            return decide(request);
        }
        if (!writes.admits()) {
            writes.enqueue(request);
            return null;
        }
        Decision decision = decide(request);
        writes.decided(decision);
        return decision;
    }

    private long decideWaiting(ForwardedRequest write) {
        Decision decision = decide(write);
        send(write, decision);
        return writes.decided(decision);
    }

    private void send(ForwardedRequest request, @Nullable Decision decision) {
        if (decision != null) {
            decisions.send(request, decision);
        }
    }

    // ---- decisions ----

    /** {@return the decision about a request, or null if it is not known yet, or needs a confirmation that this member still leads} */
    private @Nullable Decision decide(ForwardedRequest request) {
        sendKnown();
        preparer.skipTo(replica.lastZxid());
        Decision decision = switch (request.kind()) {
            case CREATE_SESSION -> createSession(request);
            case WRITE -> write(request);
            case PING -> ping(request);
            default -> answer(request, sessions.check(request, now));
        };
        if (decision == null) {
            undecided.add(request);
            return null;
        }
        if (decision.logged()) {
            return decision;
        }
        if (replica.servesAlone()) {
            return request.kind() == Kind.ATTACH ? move(request) : decision;
        }
        unconfirmed.computeIfAbsent(round, token -> new ArrayList<>()).add(new Decided(request, decision));
        return null;
    }

    /** A ping shows no data, so it does not wait for proposed transactions. Connections then outlast disks that stall. */
    private Decision ping(ForwardedRequest forwarded) {
        ErrorCode refusal = sessions.check(forwarded, now);
        return refusal == ErrorCode.OK
                ? Decision.accepted(tree.lastZxid(), forwarded.sessionId())
                : answer(forwarded, refusal);
    }

    private Decision createSession(ForwardedRequest forwarded) {
        PrepareResult result = preparer.prepareCreateSession(
                forwarded.timeoutMillis(), forwarded.member(), replica.random(), wallMillis);
        Txn txn = Objects.requireNonNull(result.txn());
        sessions.open(txn.sessionId(), forwarded, now);
        return propose(txn);
    }

    /**
     * Moves a session to its new connection, when it is confirmed that this member still leads. Otherwise the old connection could learn
     * that the session moved before it learns that it had the session.
     */
    private Decision move(ForwardedRequest forwarded) {
        boolean record = sessions.mustRecord(forwarded);
        ErrorCode refusal = sessions.attach(forwarded, now);
        preparer.skipTo(replica.lastZxid());
        return record && refusal == ErrorCode.OK
                ? propose(preparer.prepareMove(forwarded.sessionId(), wallMillis))
                : answer(forwarded, refusal);
    }

    private Decision answer(ForwardedRequest forwarded, ErrorCode refusal) {
        return refusal == ErrorCode.OK
                ? Decision.accepted(preparer.lastZxid(), forwarded.sessionId())
                : Decision.refused(preparer.lastZxid(), refusal, forwarded.sessionId());
    }

    /** {@return the decision about a write, or null if it takes several entries of the log} */
    private @Nullable Decision write(ForwardedRequest forwarded) {
        ErrorCode refusal = sessions.checkWriter(forwarded, now);
        if (refusal != ErrorCode.OK) {
            return answer(forwarded, refusal);
        }
        Request request = Objects.requireNonNull(forwarded.request());
        if (request instanceof Request.Reconfig change) {
            return sessions.exists(forwarded.sessionId())
                    ? reconfigure(change, forwarded)
                    : answer(forwarded, ErrorCode.SESSION_EXPIRED);
        }
        if (request instanceof Request.CloseSession
                && sessions.beginStepwiseClose(forwarded.sessionId(), forwarded.xid())) {
            return null;
        }
        preparer.dataLimit(limits.dataLimit(replica.membership()));
        PrepareResult result;
        try {
            result = preparer.prepare(
                    request, new Caller(forwarded.sessionId(), forwarded.identities()), forwarded.xid(), wallMillis);
        } catch (RuntimeException | Error e) {
            effects.requestFailed("session=0x" + Long.toHexString(forwarded.sessionId()), e);
            return answer(forwarded, ErrorCode.SYSTEM_ERROR);
        }
        Txn txn = result.txn();
        if (txn != null) {
            return propose(txn);
        }
        if (result.limit() != null) {
            limits.reject(result.limit());
        }
        return new Decision(
                preparer.lastZxid(), false, result.refusal(), result.failedMulti(), forwarded.sessionId(), 0);
    }

    private @Nullable Decision reconfigure(Request.Reconfig request, ForwardedRequest forwarded) {
        ErrorCode refusal = reconfiguration.begin(request, forwarded.identities());
        return refusal == ErrorCode.OK ? null : answer(forwarded, refusal);
    }

    private Decision propose(Txn txn) {
        byte[] payload = TxnCodec.encode(txn);
        long zxid = replica.propose(payload);
        if (zxid != txn.zxid()) {
            throw new IllegalStateException(
                    "Prepared as 0x" + Long.toHexString(txn.zxid()) + " but logged as 0x" + Long.toHexString(zxid));
        }
        underWay.add(txn);
        return Decision.logged(zxid, txn.sessionId(), payload.length);
    }

    /** A quorum has confirmed that this member leads. */
    void confirmed(long token) {
        for (Decided one : Objects.requireNonNullElse(unconfirmed.remove(token), List.<Decided>of())) {
            if (one.request().kind() == Kind.ATTACH) {
                moving.add(one.request());
            } else {
                send(one.request(), one.decision());
            }
        }
        decisions.flush(); // before the members learn that later changes are committed
    }

    void unconfirmed(long token) {
        unconfirmed.remove(token);
    }

    // ---- the log ----

    /** {@return the transaction with this zxid if this leader proposed it, or null} Forgets it. */
    @Nullable
    Txn takeProposed(long zxid) {
        Txn first = underWay.peekFirst();
        return first != null && first.zxid() == zxid ? underWay.pollFirst() : null;
    }

    void applied(long zxid, @Nullable Txn txn) {
        preparer.applied(zxid);
        if (txn != null && txn.closesSession()) {
            sessions.closed(txn.sessionId());
        }
    }

    // ---- what is due ----

    /** During a handover no session expires, so there is no deadline. Otherwise the node loop would never rest. */
    long nextDeadlineNanos() {
        return replica.accepting()
                ? Math.min(sessions.nextDeadlineNanos(), containers.nextDeadlineNanos())
                : Long.MAX_VALUE;
    }

    /** Does what is due for the sessions and znodes of all members. */
    void endOfTurn() {
        sendKnown();
        while (replica.accepting() && !moving.isEmpty()) {
            ForwardedRequest one = moving.remove();
            send(one, move(one));
        }
        if (replica.accepting()) {
            writes.next(tree.lastZxid(), this::decideWaiting);
        }
        sessions.expire(now, wallMillis);
        reap();
        sessions.continueClosing(tree.lastZxid(), wallMillis);
        sendKnown();
        if (unconfirmed.containsKey(round)) {
            replica.readIndex(round++);
        }
    }

    /** Sends the decisions that took several entries: before those about later entries, and before the next change of the members begins. */
    private void sendKnown() {
        if (undecided.isEmpty()) {
            return;
        }
        List<Decided> known = new ArrayList<>();
        undecided.removeIf(request -> {
            Decision outcome = request.request() instanceof Request.Reconfig
                    ? reconfiguration.outcome(request.sessionId())
                    : sessions.closeOutcome(request.sessionId());
            if (outcome != null) {
                known.add(new Decided(request, outcome));
            }
            return outcome != null;
        });
        known.forEach(one -> send(one.request(), one.decision()));
    }

    /** {@return whether another turn can decide waiting requests} */
    boolean hasMore() {
        return replica.accepting() && (writes.hasMore() || !moving.isEmpty());
    }

    /** Deletes empty containers and expired znodes. */
    private void reap() {
        if (replica.accepting() && !preparer.isBacklogged()) {
            containers.run(now, ages, this::remove);
        } else {
            containers.postpone(now);
        }
    }

    private boolean remove(Znode node) {
        preparer.skipTo(replica.lastZxid());
        Txn removal = preparer.prepareRemoval(node, wallMillis);
        if (removal != null) {
            propose(removal);
        }
        return removal != null;
    }

    /** Sends the decisions to the other members. */
    @Override
    public void flush() {
        decisions.flush();
    }

    @Override
    public String toString() {
        return "unconfirmed=" + unconfirmed.size() + " held=" + held.size();
    }
}

package io.pinfold.server.engine;

import io.pinfold.server.consensus.ReplicaStatus;
import io.pinfold.server.engine.PendingRequest.Kind;
import io.pinfold.server.tree.DataTree;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Carries the requests of this member's clients to the leader, which may be this member, and the decisions back. Confined to
 * the node loop.
 *
 * <p>When a link or a leader is lost, the outcome of the requests that were sent is unknown. So a member first registers its
 * sessions with a new leader. The leader answers with a zxid; any earlier request of this member that reached the log is at or
 * before it. Once the member has applied that zxid, it knows: a request that it found in the log is answered from there, and
 * all others never took effect and are sent again, in the same order.
 */
final class LeaderChannel {
    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final long MAX_ELECTION_NANOS = 4_000 * NANOS_PER_MILLI;
    static final String BEHIND = "this server is too far behind the others";

    private enum State {
        /** There is no leader, or no link to it. */
        CLOSED,
        /** The leader was sent the sessions of this member. */
        ATTACHING,
        /** The leader said what must be applied first. */
        CATCHING_UP,
        /** Requests are sent. */
        OPEN
    }

    private final EngineOptions options;
    private final ReplicaStatus replica;
    private final DataTree tree;
    private final CommitProcessor commits;
    private final ClientConnections connections;
    /** Requests that were sent and are not decided, by number and so in order. */
    private final LinkedHashMap<Long, PendingRequest> sent = new LinkedHashMap<>();
    /** Requests that cannot be sent now. */
    private List<PendingRequest> held = new ArrayList<>();

    private State state = State.CLOSED;
    private @Nullable LeaderEndpoint leaderEndpoint;
    private long catchUpZxid;
    private long nextSeq = 1;
    private long now;
    /** Since when there is no leader that serves; {@code Long.MAX_VALUE} while there is one. */
    private long leaderlessSinceNanos = Long.MAX_VALUE;
    /** When this member last knew all that its leader had committed; {@code Long.MIN_VALUE} before it did. */
    private long upToDateNanos = Long.MIN_VALUE;

    LeaderChannel(EngineContext context, CommitProcessor commits, ClientConnections connections) {
        this.options = context.options();
        this.replica = context.replica().status();
        this.tree = context.tree();
        this.commits = commits;
        this.connections = connections;
    }

    /** {@return whether there is a leader that has begun to answer} */
    boolean isServed() {
        return state == State.CATCHING_UP || state == State.OPEN;
    }

    /** {@return whether requests are sent to the leader} */
    boolean isOpen() {
        return state == State.OPEN;
    }

    /** {@return when this member last knew all that its leader had committed; {@code Long.MIN_VALUE} if it never did} */
    long upToDateNanos() {
        return upToDateNanos;
    }

    /** Notes the time of the last turn on the engine's clock. The other times here are those of the {@link ServingClock}. */
    void turnEnded(long engineNanos) {
        upToDateNanos = isOpen() ? engineNanos : upToDateNanos;
    }

    /** {@return whether this member has on its disk what was committed when it found the leader} */
    boolean isCaughtUp(long durableZxid) {
        return state == State.OPEN && durableZxid >= catchUpZxid;
    }

    // ---- time without a leader, or behind it ----

    void advance(long nowNanos) {
        now = nowNanos;
        if (isServed()) {
            leaderlessSinceNanos = Long.MAX_VALUE;
        } else if (leaderlessSinceNanos == Long.MAX_VALUE) {
            leaderlessSinceNanos = now;
        }
        if (isBehind() || isLeaderlessFor(leaderlessNanos())) {
            connections.closeWaiting(isBehind() ? BEHIND : "there is no leader");
            held.removeIf(pending -> !pending.connection.isOpen()); // their clients come again and again
        }
    }

    /** {@return whether this member accepts no clients, because it lags too far behind the committed writes} */
    boolean isBehind() {
        return replica.isBehind();
    }

    private boolean isLeaderlessFor(long nanos) {
        return leaderlessSinceNanos != Long.MAX_VALUE && now - leaderlessSinceNanos > nanos;
    }

    /** Clients go to other members in time to keep their sessions. During a slow election, those cannot serve them either. */
    private long leaderlessNanos() {
        if (replica.isElecting()) {
            return electionNanos();
        }
        return (replica.expectsElection() ? electionNanos() : minSessionNanos()) / 2;
    }

    private long electionNanos() {
        if (!isLeaderlessFor(minSessionNanos() / 2)) {
            return minSessionNanos(); // most elections end before it is necessary to look at every connection
        }
        long third = connections.shortestTimeoutMillis() * NANOS_PER_MILLI / 3;
        return Math.max(minSessionNanos(), Math.min(third, MAX_ELECTION_NANOS));
    }

    private long minSessionNanos() {
        return options.minSessionMillis() * NANOS_PER_MILLI;
    }

    /** {@return whether there has been no leader for so long that clients that accept this are served reads only} */
    boolean isReadOnly() {
        return options.policy().readOnlyMode() && !isServed() && isLeaderlessFor(minSessionNanos() / 2);
    }

    long nextDeadlineNanos() {
        if (isServed() || connections.isEmpty()) {
            return Long.MAX_VALUE;
        }
        long since = leaderlessSinceNanos == Long.MAX_VALUE ? now : leaderlessSinceNanos;
        return Math.max(now + NANOS_PER_MILLI, since + leaderlessNanos() + 1);
    }

    // ---- the leader ----

    /** The leader is lost. The requests that were sent stay, because their outcome may still come through the log. */
    void close() {
        state = State.CLOSED;
        leaderEndpoint = null;
    }

    /** Begins with a leader by registering the sessions of this member. */
    void connect(LeaderEndpoint newLeader) {
        leaderEndpoint = newLeader;
        state = State.ATTACHING;
        long zxid = newLeader.attach(connections.claims());
        if (zxid != LeaderEndpoint.LATER) {
            attached(zxid);
        }
    }

    /** The leader has the sessions of this member, and says what must be applied before requests are sent. */
    void attached(long zxid) {
        if (state == State.ATTACHING) {
            catchUpZxid = zxid;
            state = State.CATCHING_UP;
        }
    }

    /** {@return whether everything is applied that may contain an earlier request, so that {@link #open} may follow} */
    boolean isReady(long appliedZxid) {
        return state == State.CATCHING_UP && appliedZxid >= catchUpZxid;
    }

    /** Sends everything again that an earlier leader did not decide for good. */
    void open() {
        state = State.OPEN;
        List<PendingRequest> undecided = commits.takeUndone();
        undecided.addAll(sent.values());
        undecided.addAll(held);
        sent.clear();
        held = new ArrayList<>();
        undecided.stream()
                .filter(pending -> pending.isPerhapsBegun(tree))
                .forEach(pending -> connections.close(
                        pending.connection,
                        "the leader was lost during a change of the members, so the result is unknown"));
        undecided.removeIf(pending -> !pending.connection.isOpen() || pending.done || pending.isDecided());
        undecided.forEach(pending -> pending.seq = 0);
        for (PendingRequest pending : inOrder(undecided)) {
            // A request behind a greeting may have been submitted when that was decided.
            if (pending.seq == 0) {
                resubmit(pending);
            }
        }
    }

    /** {@return the same requests, those of each connection in their order: their decisions may have come in another one} */
    private static List<PendingRequest> inOrder(List<PendingRequest> requests) {
        Set<PendingRequest> left = new HashSet<>(requests);
        List<PendingRequest> ordered = new ArrayList<>();
        for (PendingRequest first : requests) {
            if (left.contains(first)) {
                first.connection.waiting.stream().filter(left::remove).forEach(ordered::add);
                if (left.remove(first)) {
                    ordered.add(first);
                }
            }
        }
        return ordered;
    }

    // ---- requests ----

    /**
     * The way of a write, and of every other request that the leader decides. Nothing blocks: a decision that is not known at once
     * comes to {@link #decided}. The end of the turn sends and writes the transaction, and the reply is written when {@link StateMachine}
     * applies the zxid that the decision names.
     */
    void submit(PendingRequest pending) {
        commits.park(pending); // its reply gets a place behind the earlier ones of its connection
        Decision decision = ask(pending); // the leader refuses it, or proposes a transaction
        answerWhenApplied(pending, decision); // the reply waits until a majority has that on disk
    }

    /** Asks again for a request that has its place among the replies already. */
    private void resubmit(PendingRequest pending) {
        answerWhenApplied(pending, ask(pending));
    }

    /** {@return the leader's decision; null if it comes later, or if the request must wait for its session or for a leader} */
    private @Nullable Decision ask(PendingRequest pending) {
        if (pending.connection.sessionId == 0 && !pending.kind.isGreeting()) {
            return null;
        }
        pending.seq = PendingRequest.NOT_SENT;
        if (state != State.OPEN || leaderEndpoint == null) {
            held.add(pending);
            return null;
        }
        pending.submitted(tree);
        long seq = nextSeq++;
        Decision decision = leaderEndpoint.ask(forwarded(pending, seq));
        if (decision == null) {
            pending.seq = seq;
            sent.put(seq, pending);
        }
        return decision;
    }

    private ForwardedRequest forwarded(PendingRequest pending, long seq) {
        Connection connection = pending.connection;
        return new ForwardedRequest(
                pending.kind,
                options.memberId(),
                seq,
                connection.number,
                pending.kind == Kind.ATTACH ? pending.sessionId : connection.sessionId,
                pending.xid,
                connection.timeoutMillis,
                pending.request,
                pending.identities);
    }

    /** The leader has decided a request that was sent earlier. */
    void decided(long seq, Decision decision) {
        PendingRequest pending = sent.remove(seq);
        if (pending != null) {
            answerWhenApplied(pending, decision);
        }
    }

    /** The decision about a greeting also lets the requests go on that waited for the session. */
    private void answerWhenApplied(PendingRequest pending, @Nullable Decision decision) {
        if (decision != null && commits.decided(pending, decision) && pending.kind.isGreeting()) {
            for (PendingRequest next : new ArrayList<>(pending.connection.waiting)) {
                if (next.kind.needsLeader() && !next.isDecided() && next.seq == 0 && !next.kind.isGreeting()) {
                    resubmit(next);
                }
            }
        }
    }

    /** A connection has closed. */
    void forget(Connection connection) {
        if (leaderEndpoint != null) {
            leaderEndpoint.withdraw(connection.number).forEach(write -> sent.remove(write.seq()));
        }
    }

    /** Sends the requests of this turn. */
    void flush() {
        if (leaderEndpoint != null) {
            leaderEndpoint.flush();
        }
    }

    // ---- sessions ----

    /** The client of a connection is alive. */
    void touch(Connection connection) {
        if (state == State.OPEN && leaderEndpoint != null) {
            leaderEndpoint.touch(connection, now);
        }
    }

    /** Ends a session as if its client had been silent. {@return whether there is such a session, as far as is known} */
    boolean expireSession(long sessionId) {
        return state == State.OPEN && leaderEndpoint != null && leaderEndpoint.expireSession(sessionId);
    }

    /** A connection does not carry its session any more. */
    void sessionMoved(long connection, long sessionId, String reason) {
        connections.sessionMoved(connection, sessionId, reason);
    }

    @Override
    public String toString() {
        return "leaderChannel=" + state + " sent=" + sent.size() + " held=" + held.size();
    }
}

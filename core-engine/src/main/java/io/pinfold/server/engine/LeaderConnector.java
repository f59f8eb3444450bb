package io.pinfold.server.engine;

import io.pinfold.server.consensus.Message;
import io.pinfold.server.consensus.MessageCodec;
import io.pinfold.server.consensus.Replica;
import io.pinfold.server.consensus.Role;
import io.pinfold.server.tree.DataTree;
import io.pinfold.server.tree.Txn;
import io.pinfold.wire.JuteReader;
import io.pinfold.wire.JuteWriter;
import io.pinfold.wire.MalformedFrameException;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Connects the {@link LeaderChannel} to the leader whenever that changes: it creates and owns the {@link LocalLeader} or the {@link
 * RemoteLeader}. Decodes the requests and decisions that other members forward, and encodes the messages of the replica. Confined to the
 * node loop.
 */
final class LeaderConnector {
    private final EngineContext context;
    private final Replica replica;
    private final DataTree tree;
    private final TreeMap<Integer, MeteredLink> links;
    private final LeaderChannel channel;
    private final JuteWriter scratch = new JuteWriter(1024);
    /** The sessions of members that registered with this leader before it could serve. */
    private final TreeMap<Integer, List<SessionClaim>> claims = new TreeMap<>();
    /** Exists while this member serves as leader. */
    private @Nullable LocalLeader leader;
    /** Exists while there is a link to another member that leads. */
    private @Nullable RemoteLeader remoteLeader;

    /** The end of the log when this process started. When the entries up to here were written is not known. */
    private final long recoveredZxid;
    /** Exists since a leader's clock was seen. */
    private @Nullable Ages ages;

    private boolean diskSpaceLow;
    private boolean changed;
    private long now;
    private long wallMillis;

    LeaderConnector(EngineContext context, TreeMap<Integer, MeteredLink> links, LeaderChannel channel) {
        this.context = context;
        this.replica = context.replica();
        this.tree = context.tree();
        this.links = links;
        this.channel = channel;
        this.recoveredZxid = replica.lastZxid();
    }

    // ---- time ----

    void advance(long nowNanos, long nowWallMillis) {
        now = nowNanos;
        wallMillis = nowWallMillis;
        channel.advance(now);
        if (leader != null) {
            leader.advance(now, wallMillis);
        }
    }

    long nextDeadlineNanos() {
        long deadline = channel.nextDeadlineNanos();
        return leader == null ? deadline : Math.min(deadline, leader.nextDeadlineNanos());
    }

    // ---- what the leader does with the log ----

    /** {@return the transaction with this zxid if this member prepared it, or null} */
    @Nullable
    Txn prepared(long zxid) {
        return leader == null ? null : leader.takeProposed(zxid);
    }

    void applied(long zxid, @Nullable Txn txn) {
        if (leader != null) {
            leader.applied(zxid, txn);
        }
    }

    /** A transaction is applied. Those of other members show how their clocks differ from this one. */
    void dated(Txn txn, long before) {
        if (leader == null && txn.zxid() > recoveredZxid) {
            observeClock(before, txn.timeMillis(), false);
        }
    }

    private Ages observeClock(long lastZxid, long leaderMillis, boolean datedByOthers) {
        if (ages == null) {
            ages = new Ages(lastZxid, now, leaderMillis, datedByOthers);
        } else {
            ages.advance(lastZxid, now, leaderMillis);
        }
        return ages;
    }

    /** {@return when a session ends if its client stays silent; -1 if another member decides that} */
    long endNanos(long sessionId) {
        return leader == null ? -1 : leader.sessions().endNanos(sessionId);
    }

    /** While the disk of the leader is nearly full, it lets nothing grow. */
    void diskSpaceLow(boolean low) {
        diskSpaceLow = low;
        if (leader != null) {
            leader.diskSpaceLow(low);
        }
    }

    // ---- the leader ----

    /** The leadership changed in some way; the end of the turn deals with it, when the replica has processed its input. */
    void leadershipChanged() {
        changed = true;
    }

    /** The link to a member is lost. */
    void lost(int peer) {
        claims.remove(peer);
        if (leader != null) {
            leader.lost(peer);
        }
        changed = true;
    }

    private void followLeadership() {
        changed = false;
        if (leader != null && !replica.serving()) {
            leader = null;
            channel.close();
        }
        if (replica.role() != Role.LEADER) {
            claims.clear();
        }
        if (leader != null) {
            leader.decideHeld();
        } else if (replica.serving()) {
            lead();
        } else {
            follow();
        }
    }

    private void lead() {
        Ages datedByLeaders = observeClock(replica.lastZxid(), wallMillis, !replica.servesAlone());
        DecisionSender decisions = new DecisionSender(context.options().memberId(), replica, links, channel);
        LocalLeader serving = new LocalLeader(context, decisions, datedByLeaders, now, wallMillis);
        serving.diskSpaceLow(diskSpaceLow);
        leader = serving;
        remoteLeader = null;
        channel.connect(serving);
        claims.forEach(serving::attach);
        claims.clear();
    }

    private void follow() {
        MeteredLink link = replica.role() == Role.LEADER ? null : links.get(replica.leader());
        if (link == null) {
            remoteLeader = null;
            channel.close();
        } else if (remoteLeader == null || !remoteLeader.isReachedBy(link, replica.epoch())) {
            remoteLeader = new RemoteLeader(link, replica.epoch(), tree);
            channel.connect(remoteLeader);
        }
    }

    // ---- frames of members ----

    void send(int peer, Message message) {
        MeteredLink link = links.get(peer);
        if (link != null) {
            scratch.reset();
            MessageCodec.write(scratch, message);
            link.send(scratch.array(), scratch.size());
        }
    }

    void onFrame(int peer, MeteredLink link, JuteReader in) throws MalformedFrameException {
        switch (in.readByte()) {
            case ForwardingCodec.PROBE -> link.onProbe();
            case ForwardingCodec.PROBE_ANSWER -> link.onAnswer(in);
            case ForwardingCodec.LOAN -> onLoan(peer, in);
            case ForwardingCodec.REQUESTS -> {
                // Requests for an earlier leadership are ignored: their member sends them again when it has caught up.
                if (in.readLong() == replica.epoch() && leader != null) {
                    replica.onPeerBusy(peer);
                    onRequests(leader, peer, in);
                }
            }
            case ForwardingCodec.DECISIONS -> onDecisions(in);
            case ForwardingCodec.SESSIONS -> onSessions(peer, in);
            case ForwardingCodec.CATCH_UP -> {
                if (isOfLeader(in.readLong())) {
                    channel.attached(in.readLong());
                }
            }
            case ForwardingCodec.SESSION_MOVED -> {
                long sessionId = in.readLong();
                long connection = in.readLong();
                channel.sessionMoved(connection, sessionId, in.readText());
            }
            default -> throw new MalformedFrameException("no frame between members has this type");
        }
    }

    private void onLoan(int peer, JuteReader in) throws MalformedFrameException {
        long dataLimit = in.readLong();
        long lentBytes = in.readLong();
        if (lentBytes < 0 || lentBytes >= dataLimit) {
            throw new MalformedFrameException("a loan of " + lentBytes + " bytes from a data limit of " + dataLimit);
        }
        context.limits().setDataLimit(peer, dataLimit);
        context.limits().setLoan(peer, lentBytes);
    }

    private static void onRequests(LocalLeader leader, int peer, JuteReader in) throws MalformedFrameException {
        while (in.remaining() > 0) {
            ForwardedRequest request = ForwardingCodec.readRequest(in, peer);
            switch (request.kind()) {
                case TOUCH -> leader.touch(peer, request.connection(), request.sessionId());
                case EXPIRE -> leader.expireSession(request.sessionId());
                default -> leader.submit(request);
            }
        }
    }

    private boolean isOfLeader(long epoch) {
        return remoteLeader != null && remoteLeader.isOf(epoch);
    }

    private void onDecisions(JuteReader in) throws MalformedFrameException {
        if (isOfLeader(in.readLong()) && channel.isOpen()) {
            while (in.remaining() > 0) {
                long seq = in.readLong();
                channel.decided(seq, ForwardingCodec.readDecision(in));
            }
        }
    }

    private void onSessions(int peer, JuteReader in) throws MalformedFrameException {
        boolean current = in.readLong() == replica.epoch() && replica.role() == Role.LEADER;
        List<SessionClaim> sessions = ForwardingCodec.readSessions(in);
        if (current && leader != null) {
            leader.attach(peer, sessions);
        } else if (current) {
            claims.put(peer, sessions);
        }
    }

    // ---- confirmations ----

    /** A quorum has confirmed that this member leads. */
    void confirmed(long token) {
        if (leader != null) {
            leader.confirmed(token);
        }
    }

    void unconfirmed(long token) {
        if (leader != null) {
            leader.unconfirmed(token);
        }
    }

    // ---- the end of a turn ----

    void beforeEndOfTurn() {
        if (changed) {
            followLeadership();
        }
        if (channel.isReady(tree.lastZxid())) {
            channel.open();
        }
        if (leader != null) {
            leader.endOfTurn();
        }
        channel.flush();
    }

    /** {@return whether there is more to do at once} */
    boolean afterEndOfTurn() {
        if (leader != null) {
            leader.flush();
        }
        return changed || channel.isReady(tree.lastZxid()) || leader != null && leader.hasMore();
    }

    @Override
    public String toString() {
        return channel + (leader == null ? "" : " leads " + leader);
    }
}

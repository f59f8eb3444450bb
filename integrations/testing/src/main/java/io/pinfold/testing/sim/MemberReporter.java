package io.pinfold.testing.sim;

import io.pinfold.server.consensus.Message;
import io.pinfold.server.consensus.MessageCodec;
import io.pinfold.server.consensus.Role;
import io.pinfold.server.engine.EngineView;
import io.pinfold.server.engine.MemberStatus;
import io.pinfold.server.storage.LogEntry;
import io.pinfold.testing.sim.oracle.SimEvent;
import io.pinfold.testing.sim.oracle.Violation;
import io.pinfold.wire.JuteReader;
import io.pinfold.wire.MalformedFrameException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** Reports the log, the role and the messages of a member to the checkers. Confined to the simulation thread. */
final class MemberReporter {
    private static final int MAX_ELECTION_MILLIS = 4_000;

    private static final int DIGEST_EVERY = 16;
    private static final int DEEP_LOOK_ONE_IN = 200;
    /** How much longer than its timeout a leader may lead without answers from a majority. */
    private static final long ALONE_SLACK_NANOS = 200 * SimCluster.MILLI;
    /** The timeout doubles three times at most, and grows by two round trips, which pauses can lengthen. */
    private static final long MAX_ALONE_NANOS = 8 * SimMember.ELECTION_NANOS + 10_000 * SimCluster.MILLI;

    private static final int COUNTER_MARGIN = 200;
    private static final byte REQUESTS = 32;
    private static final byte CATCH_UP = 35;
    private static final byte SESSION_MOVED = 36;

    private final int id;
    private final SimMachine machine;
    private final SimCluster simCluster;
    private final SimMember member;
    private final MemberDisk disk;
    /** All entries that were appended and not truncated, durable or not. */
    private final String lookKind;

    private final TreeMap<Long, LogEntry> log = new TreeMap<>();

    private final TreeMap<Integer, Long> lastContactNanos = new TreeMap<>();
    private long reportedZxid;
    private long reportedLeading = -1;
    private long reportedServing = -1;
    private Role reportedRole = Role.FOLLOWER;
    private long ledSinceNanos;
    /** The longest timeout that the leader has had for its followers lately, and until when it counts. */
    private long silenceLimitNanos;

    private long silenceLimitUntilNanos;
    private long leaderlessSinceNanos = Long.MAX_VALUE;

    MemberReporter(SimMachine machine, SimMember member, MemberDisk disk, long snapshotZxid, List<LogEntry> tail) {
        this.id = machine.id;
        this.machine = machine;
        this.simCluster = machine.simCluster();
        this.member = member;
        this.disk = disk;
        this.lookKind = "look" + id;
        this.reportedZxid = snapshotZxid;
        tail.forEach(entry -> log.put(entry.zxid(), entry));
        if (snapshotZxid > 0) {
            simCluster.mark(RareState.STARTED_FROM_SNAPSHOT);
        }
    }

    // ---- the log ----

    long appendedZxid() {
        return log.isEmpty() ? 0 : log.lastKey();
    }

    void appended(List<LogEntry> entries) {
        for (LogEntry entry : entries) {
            log.put(entry.zxid(), entry);
            simCluster.report(new SimEvent.Appended(simCluster.nowNanos(), id, entry));
            long counter = entry.zxid() - log.ceilingKey(entry.zxid() >>> 32 << 32);
            long limit = simCluster.setup.maxCounter() + COUNTER_MARGIN;
            if (counter > limit) {
                simCluster.report(new SimEvent.ResourceUsed(
                        simCluster.nowNanos(), id, "transactions of one epoch", counter, limit));
            }
        }
    }

    void truncated(long zxid) {
        simCluster.mark(RareState.CONFLICT_CUT);
        log.tailMap(zxid, false).clear();
        simCluster.report(new SimEvent.LogTruncated(simCluster.nowNanos(), id, zxid));
    }

    /** The received snapshot is the present state. */
    void installed(long zxid) {
        simCluster.mark(RareState.SNAPSHOT_INSTALLED);
        log.clear();
        reportedZxid = Math.max(reportedZxid, zxid);
        FollowedEnsemble followed = simCluster.followed();
        if (followed != null) {
            followed.copied(zxid);
        }
        simCluster.report(new SimEvent.SnapshotInstalled(simCluster.nowNanos(), id, zxid));
    }

    // ---- the role ----

    void state() {
        MemberStatus status = member.engine().status();
        leaderlessSinceNanos =
                status.serving() ? Long.MAX_VALUE : Math.min(leaderlessSinceNanos, simCluster.nowNanos());
        if (status.appliedZxid() > reportedZxid) {
            reportCommitted(status.appliedZxid());
        }
        if (status.role() != reportedRole) {
            if (reportedRole == Role.LEADER) {
                simCluster.mark(RareState.STEPPED_DOWN);
            }
            reportedRole = status.role();
        }
        if (status.role() == Role.LEADER) {
            reportLeading(status);
            requireQuorum();
        }
    }

    private void reportCommitted(long applied) {
        for (LogEntry entry :
                new ArrayList<>(log.subMap(reportedZxid, false, applied, true).values())) {
            simCluster.report(new SimEvent.Committed(simCluster.nowNanos(), id, entry));
            reportedZxid = entry.zxid();
            if (reportedZxid == applied && reportedZxid % DIGEST_EVERY == 0 && hasLittleData()) {
                simCluster.report(new SimEvent.StateDigested(simCluster.nowNanos(), id, reportedZxid, member.digest()));
            }
        }
    }

    /** Runs on {@link Hardware} have megabytes of data, so checks that read all of it are left to the end of the run. */
    private boolean hasLittleData() {
        return simCluster.hardware() == null;
    }

    private void reportLeading(MemberStatus status) {
        if (reportedLeading != status.epoch()) {
            if (reportedLeading == status.epoch() - 1) {
                simCluster.mark(RareState.EPOCH_ROLLED);
            }
            reportedLeading = status.epoch();
            ledSinceNanos = simCluster.nowNanos();
            simCluster.report(new SimEvent.LeadershipBegun(simCluster.nowNanos(), id, reportedLeading));
            simCluster.elected(id);
        }
        if (status.serving() && reportedServing != status.epoch()) {
            reportedServing = status.epoch();
            simCluster.report(new SimEvent.LeaderServing(simCluster.nowNanos(), id, reportedServing));
        }
    }

    /**
     * A leader without answers from a majority must step down. After a pause of its own, it may wait for the answers to
     * its next heartbeat, which takes one election timeout less than the usual limit.
     */
    private void requireQuorum() {
        long limit = aloneLimitNanos();
        long since = simCluster.nowNanos() - limit;
        if (ledSinceNanos >= since || member.pausedUntil() >= since + SimMember.ELECTION_NANOS) {
            return;
        }
        boolean heard = member.engine()
                .membership()
                .isQuorum(peer -> peer == id || lastContactNanos.getOrDefault(peer, 0L) >= since);
        if (!heard) {
            simCluster.report(new SimEvent.ResourceUsed(
                    simCluster.nowNanos(),
                    id,
                    "milliseconds as a leader without answers from a majority",
                    limit / SimCluster.MILLI,
                    0));
        }
    }

    /** A leader whose timeout has just become shorter needs some time to act on it. */
    private long aloneLimitNanos() {
        EngineView view = member.engine().inspect();
        long limit = 0;
        for (int peer : simCluster.hosts.keySet()) {
            limit = Math.max(limit, peer == id ? 0 : view.silenceLimitNanos(peer));
        }
        if (limit >= silenceLimitNanos || simCluster.nowNanos() > silenceLimitUntilNanos) {
            silenceLimitNanos = limit;
            silenceLimitUntilNanos = simCluster.nowNanos() + ALONE_SLACK_NANOS;
        }
        return Math.min(silenceLimitNanos, MAX_ALONE_NANOS) + ALONE_SLACK_NANOS;
    }

    void heard(int peer) {
        lastContactNanos.put(peer, simCluster.nowNanos());
    }

    /** {@return how long a member without a leader may keep a client} Its timer gets one {@code minSessionTimeout} for pauses. */
    private long leaderlessLimitMillis(int sessionMillis) {
        MemberStatus status = member.engine().status();
        boolean isElecting = status.appliedZxid() >>> 32 < status.epoch();
        long minMillis = SimMember.minSessionMillis(simCluster);
        return minMillis + Math.max(minMillis, isElecting ? Math.min(sessionMillis / 3, MAX_ELECTION_MILLIS) : 0);
    }

    /**
     * A client of this member sent a request.
     *
     * @param hasSession whether the member has answered the handshake of the connection
     * @param sessionMillis the session timeout of the connection
     */
    void requestReceived(byte[] frame, boolean hasSession, int sessionMillis) {
        long leaderlessMillis =
                (simCluster.nowNanos() - Math.max(leaderlessSinceNanos, member.pausedUntil())) / SimCluster.MILLI;
        if (hasSession && leaderlessMillis > 0 && leaderlessMillis > leaderlessLimitMillis(sessionMillis)) {
            simCluster.report(new SimEvent.ResourceUsed(
                    simCluster.nowNanos(),
                    id,
                    "milliseconds of serving a client without a leader",
                    leaderlessMillis,
                    leaderlessLimitMillis(sessionMillis)));
        }
        if (reportedRole == Role.LEADER && frame.length > 8 && (frame[7] == 9 || frame[7] == 11)) {
            long since = simCluster.nowNanos() - SimMember.ELECTION_NANOS;
            boolean heard = member.engine()
                    .membership()
                    .isQuorum(peer -> peer == id || lastContactNanos.getOrDefault(peer, 0L) >= since);
            if (!heard) {
                simCluster.mark(RareState.ASKED_IN_MINORITY);
            }
        }
    }

    /** Records a message to a peer. */
    void messageSent(int peer, byte[] frame) {
        switch (frame[0]) {
            case REQUESTS -> simCluster.mark(RareState.FORWARDED);
            case CATCH_UP -> simCluster.mark(RareState.FENCED);
            case SESSION_MOVED -> simCluster.mark(RareState.SESSION_TAKEN);
            default -> {
                if (frame[0] <= MessageCodec.LAST_TYPE) {
                    try {
                        checkMessage(peer, MessageCodec.read(new JuteReader(frame)));
                    } catch (MalformedFrameException e) {
                        throw new Violation("Messages", "member " + id + " sent a malformed message: " + e);
                    }
                }
            }
        }
    }

    private void checkMessage(int peer, Message message) {
        if (message instanceof Message.AppendReply reply) {
            if (reply.accepted()) {
                boolean deep =
                        !machine.isDamaged() && hasLittleData() && simCluster.below(lookKind, DEEP_LOOK_ONE_IN) == 0;
                long kept = deep ? machine.durableZxid() : disk.keptZxid();
                simCluster.report(new SimEvent.Acknowledged(simCluster.nowNanos(), id, reply.durableZxid(), kept));
            } else {
                simCluster.mark(RareState.CONTINUATION_REFUSED);
            }
        } else if (message instanceof Message.VoteReply reply) {
            if (!reply.granted()) {
                simCluster.mark(RareState.VOTE_REFUSED);
            } else if (!reply.pre() && !machine.isDamaged()) {
                long[] vote = machine.durableVote();
                simCluster.report(
                        new SimEvent.Voted(simCluster.nowNanos(), id, reply.epoch(), peer, vote[0], (int) vote[1]));
            }
        } else if (message instanceof Message.VoteRequest request) {
            if (request.pre() && reportedRole == Role.CANDIDATE) {
                simCluster.mark(RareState.ELECTION_REPEATED);
            }
        } else if (message instanceof Message.TimeoutNow) {
            simCluster.mark(RareState.HANDED_OVER);
        }
    }
}

package io.pinfold.server.consensus;

import io.pinfold.server.storage.DiskCommand;
import io.pinfold.server.storage.DiskResult;
import io.pinfold.server.storage.LogEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntToLongFunction;
import java.util.function.ToLongFunction;

/**
 * Appends new entries, and commits them when a quorum has them on disk. The first entry is the barrier of the epoch. The leader
 * serves no request before the barrier is committed, because only then all entries that earlier leaders committed are known.
 *
 * <p>A {@link LogReplicator} sends the entries to each peer, {@link ReadIndexTracker} confirms the leadership, and {@link
 * MembershipChange} changes the members.
 */
final class LeaderState extends RoleState {
    /** A large batch can fill several log files, and each new file takes fsyncs of its own. */
    private static final int FSYNCS_PER_COMMIT = 12;

    private static final int STUCK_ELECTIONS = 20;

    private final TreeMap<Integer, LogReplicator> peers = new TreeMap<>();
    final ReadIndexTracker readIndexes;
    final MembershipChange change;
    private final SlowDiskDetector slowDiskDetector;
    final LeadershipHandover handover;
    private final long barrierZxid;
    private final Set<Integer> founders;

    /** The backoff from an earlier leadership. A handover that fails in this one is tried again without it. */
    private final long toleratesDiskUntilNanos;

    private List<LogEntry> batch = new ArrayList<>();

    private boolean rolling;
    /** Whether the engine knows that this leader serves. */
    private boolean served;
    /** Whether this leadership ended, perhaps in the middle of an input. */
    private boolean over;
    /** Since when no quorum answers; {@code Long.MAX_VALUE} while one does. */
    private long aloneSinceNanos = Long.MAX_VALUE;
    /** Until then, the silence of the followers may be the result of this member's own pause. */
    private long excusedUntilNanos = Long.MIN_VALUE / 2;
    /** Since when there was no progress towards the next commit, although entries wait for it. */
    private long stuckSinceNanos = Long.MAX_VALUE;
    /** The longest part of the present silence of this member's disk in which the others made no progress either. */
    private long sharedStallNanos;

    /** @param founders the peers that get a vote if this leader writes the first membership */
    LeaderState(Replica replica, long barrierZxid, Set<Integer> founders) {
        super(replica);
        this.founders = founders;
        this.barrierZxid = barrierZxid;
        this.toleratesDiskUntilNanos = replica.toleratesDiskUntilNanos;
        this.readIndexes =
                new ReadIndexTracker(replica.effects, () -> reachedByQuorum(Long.MAX_VALUE, peer -> peer.round));
        this.change = new MembershipChange(replica, this, peers);
        this.handover = new LeadershipHandover(replica, peers);
        this.slowDiskDetector = new SlowDiskDetector(replica.options.slowDiskNanos());
    }

    @Override
    Role role() {
        return Role.LEADER;
    }

    @Override
    void entered() {
        replica.leader = replica.self;
        replica.links.keySet().forEach(this::onPeerUp);
        // The timeout of members that are not linked begins now, and not with the first check, which may be late.
        for (ClusterMember member : replica.membership().members()) {
            if (member.id() != replica.self) {
                peer(member.id());
            }
        }
        put(new LogEntry(barrierZxid, new byte[0]));
        change.recordFounders(founders);
    }

    @Override
    void left() {
        over = true;
        readIndexes.lose();
        peers.values().forEach(LogReplicator::stop);
        flushBatch();
    }

    boolean isServing() {
        return replica.commitZxid() >= barrierZxid;
    }

    boolean isAccepting() {
        return isServing() && !handover.isUnderWay() && !rolling && !over;
    }

    private LogReplicator peer(int id) {
        LogReplicator peer = peers.get(id);
        if (peer == null) {
            peer = new LogReplicator(id, replica, readIndexes);
            peers.put(id, peer);
        }
        return peer;
    }

    // ---- entries ----

    long propose(byte[] payload) {
        long zxid = replica.log.lastZxid() + 1;
        put(new LogEntry(zxid, payload));
        if (isLastOfThisEpoch(zxid)) {
            rolling = true;
        }
        return zxid;
    }

    /** The transaction counter must not overflow into the epoch. */
    private boolean isLastOfThisEpoch(long zxid) {
        return zxid - barrierZxid >= replica.options.maxCounter();
    }

    private void put(LogEntry entry) {
        replica.append(entry);
        batch.add(entry);
        slowDiskDetector.onAppended(entry.payload().length + ReplicatedLog.ENTRY_OVERHEAD);
    }

    @Override
    void onForced() {
        commitWhatIsDurable();
    }

    private void commitWhatIsDurable() {
        long durable = reachedByQuorum(replica.durableZxid(), peer -> peer.durableZxid);
        durable = Math.min(durable, replica.log.lastZxid());
        if (durable > replica.commitZxid() && isOfThisEpoch(durable)) {
            replica.commit(durable);
            onApplied();
        }
    }

    /** An entry of an earlier epoch can still be replaced, even if a majority has it, until one of this epoch follows it. */
    private boolean isOfThisEpoch(long zxid) {
        return zxid >= barrierZxid;
    }

    /** Committed entries were passed to the state machine. */
    void onApplied() {
        stuckSinceNanos = Long.MAX_VALUE;
        change.onCommitted();
        if (!served && isServing()) {
            served = true;
            replica.effects.leadershipChanged();
        }
    }

    /** {@return how far a quorum has come, of the members whose acknowledgements count} */
    private long reachedByQuorum(long own, ToLongFunction<LogReplicator> ofPeer) {
        IntToLongFunction reached =
                id -> id == replica.self ? own : replica.isUp(id) ? ofPeer.applyAsLong(peer(id)) : 0;
        return replica.membership().reachedByQuorum(reached, replica.eligibility::hasRecordedDirectory);
    }

    /** {@return the last entry that every linked peer has from this leader} */
    long matchedByPeers() {
        long matched = Long.MAX_VALUE;
        for (LogReplicator peer : peers.values()) {
            if (peer.mode != LogReplicator.Mode.DOWN) {
                matched = Math.min(matched, peer.matchedZxid);
            }
        }
        return matched;
    }

    boolean isSynced(int id) {
        LogReplicator peer = peers.get(id);
        return peer != null && peer.isSynced();
    }

    // ---- peers ----

    @Override
    void onPeerUp(int peer) {
        peer(peer).linked(replica.eligibility.currentIncarnation(peer));
        change.onLinkChanged(peer);
    }

    @Override
    void onPeerDown(int peer, boolean closed) {
        peer(peer).stop();
        handover.onPeerDown(peer);
        change.onLinkChanged(peer);
    }

    @Override
    void onPeerBusy(int peer) {
        peer(peer).lastContactNanos = replica.now;
    }

    void onAppendReply(int from, Message.AppendReply reply) {
        boolean wasAwaited = lacksNextCommit(from);
        if (peer(from).onReply(reply) && wasAwaited) {
            cameCloser(from);
        }
        readIndexes.confirm(); // what waits for this was asked before what is committed now
        commitWhatIsDurable();
        if (!over) {
            change.onProgress(from);
        }
    }

    /** A peer that has the next entry to commit brings that commit no closer by storing more. The first commit is the barrier's. */
    private boolean lacksNextCommit(int id) {
        return peer(id).durableZxid <= replica.commitZxid() || peer(id).durableZxid < barrierZxid;
    }

    private void cameCloser(int peer) {
        if (replica.membership().isVoter(peer)) {
            stuckSinceNanos = Long.MAX_VALUE;
        }
    }

    void onSnapshotReply(int from, Message.SnapshotReply reply) {
        if (peer(from).onReply(reply)) {
            cameCloser(from);
        }
    }

    /** The disk has read something for a peer. */
    void onDisk(DiskResult result) {
        if (result instanceof DiskResult.LogRead read) {
            peer(read.peer()).onLogRead(read.slice());
        } else if (result instanceof DiskResult.SnapshotRead read) {
            peer(read.peer()).onSnapshotRead(read);
        } else if (result instanceof DiskResult.SnapshotGone gone) {
            peer(gone.peer()).snapshot.onGone();
        }
    }

    // ---- time ----

    @Override
    void advance() {
        if (hearsQuorum()) {
            aloneSinceNanos = Long.MAX_VALUE;
            keepTimeoutAfterCloseCall();
        } else {
            aloneSinceNanos = Math.min(aloneSinceNanos, replica.now);
        }
        if (replica.now - aloneSinceNanos >= replica.options.staggerNanos() && replica.now >= excusedUntilNanos) {
            suspectSilentVoters();
            replica.status().majorityLost();
            replica.stepDown(replica.epoch);
            return;
        }
        handover.advance();
        if (over) {
            return;
        }
        change.advance();
        handover.advanceDiskSpace();
        sharedStallNanos = Math.min(replica.status().diskSilenceNanos(), Math.max(sharedStallNanos, stuckNanos()));
        if (isDiskTooSlow() && hasFasterQuorum() && handover.begin()) {
            replica.toleratesDiskUntilNanos = replica.now + AdaptiveElectionTimeout.BACKOFF_NANOS;
            replica.effects.notice(
                    ClusterWarning.DISK_BEHIND,
                    "this member's disk is behind those of the others, so it hands over the lead");
        }
        if (isStuck()) {
            replica.stepDown(replica.epoch);
        }
    }

    /** Followers only answer, so after a pause of this process they need time to answer its next heartbeat. */
    void onResumed(long nowNanos) {
        if (aloneSinceNanos == Long.MAX_VALUE) {
            excusedUntilNanos = nowNanos + replica.options.electionNanos() + 2 * replica.roundTripNanos();
        }
    }

    private boolean hearsQuorum() {
        return replica.membership().isQuorum(this::isHeard, id -> !replica.eligibility.isPowerless(id));
    }

    boolean isHeard(int id) {
        return id == replica.self
                || replica.now - peer(id).lastContactNanos < replica.status().silenceLimitNanos(id);
    }

    private void keepTimeoutAfterCloseCall() {
        AdaptiveElectionTimeout timeout = replica.electionTimeout;
        if (timeout.isRaised()) {
            long since = replica.now - timeout.closeCallNanos(replica.options);
            if (!replica.membership().isQuorum(id -> id == replica.self || peer(id).lastContactNanos > since)) {
                timeout.keep(replica.now);
            }
        }
    }

    /** If one of them turns out to be alive, the timeout grows. */
    private void suspectSilentVoters() {
        for (int peer : replica.links.keySet()) {
            if (replica.membership().isVoter(peer) && !isHeard(peer)) {
                replica.electionTimeout.suspect(peer);
            }
        }
    }

    /**
     * If this member leads again soon after a handover, the other disks stall too, and further handovers would only restart the
     * timeouts of all sessions. It then stays unless its disk hangs, or the entries that wait for the disk take too much memory.
     */
    private boolean isDiskTooSlow() {
        return slowDiskDetector.isTooSlow(
                replica.now,
                replica.durableZxid(),
                replica.commitZxid(),
                replica.now < toleratesDiskUntilNanos ? stuckLimitNanos() : 0,
                replica.options.maxRecentBytes());
    }

    private long stuckLimitNanos() {
        return STUCK_ELECTIONS * replica.options.electionNanos();
    }

    /** Equally slow disks take turns at being behind, so being behind is not enough for a handover. */
    private boolean hasFasterQuorum() {
        long own = Math.max(
                replica.effects.fsyncNanos(replica.self), replica.status().diskSilenceNanos() - sharedStallNanos);
        return 2 * stuckNanos() <= own // the others' disks may hang, too
                && replica.membership().isQuorum(id -> helpsToCommit(id) && 2 * replica.effects.fsyncNanos(id) <= own);
    }

    /** A peer that is down or has no vote speeds up no commit. One that only lags counts, because this leader may hold it back. */
    private boolean helpsToCommit(int id) {
        return id != replica.self && isHeard(id) && replica.eligibility.hasRecordedDirectory(id);
    }

    private long stuckNanos() {
        return Math.max(0, replica.now - stuckSinceNanos);
    }

    /** A leader that cannot commit anything steps down, unless no other member could commit either. */
    private boolean isStuck() {
        if (replica.commitZxid() == replica.log.lastZxid()) {
            stuckSinceNanos = Long.MAX_VALUE;
            return false;
        }
        if (stuckSinceNanos == Long.MAX_VALUE) {
            stuckSinceNanos = replica.now;
        }
        long overdue = replica.now - stuckSinceNanos - stuckLimitNanos();
        return overdue > 0 && overdue > FSYNCS_PER_COMMIT * replica.fsyncNanos() && mayOthersCommit();
    }

    /**
     * {@return whether a quorum remains without this member and those that answer but store nothing} A member that only waits for this
     * disk may belong to it, but then the whole quorum must be known to be alive.
     */
    private boolean mayOthersCommit() {
        return replica.membership().isQuorum(id -> id != replica.self && !(isHeard(id) && lacksNextCommit(id)))
                || replica.membership().isQuorum(id -> id != replica.self && isHeard(id) && storesWhatItGets(id));
    }

    private boolean storesWhatItGets(int id) {
        return !lacksNextCommit(id) || peer(id).waitsForLeadersDisk();
    }

    @Override
    long nextDeadlineNanos() {
        return peers.isEmpty() && replica.membership().voters().size() == 1
                ? Long.MAX_VALUE
                : replica.now + replica.options.heartbeatNanos();
    }

    // ---- the end of a turn ----

    @Override
    void endOfTurn() {
        flushBatch();
        readIndexes.open();
        peers.values().forEach(LogReplicator::feed);
        readIndexes.confirm();
        handover.endOfTurn();
        if (rolling) {
            replica.become(new CandidateState(replica, true));
        }
    }

    private void flushBatch() {
        if (!batch.isEmpty()) {
            List<LogEntry> entries = batch;
            batch = new ArrayList<>(entries.size());
            replica.effects.disk(new DiskCommand.Append(entries));
        }
    }

    @Override
    public String toString() {
        return "LEADER peers=" + peers + handover;
    }
}

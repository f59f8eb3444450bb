package io.pinfold.server.consensus;

import io.pinfold.server.storage.DiskCommand;
import io.pinfold.server.storage.LogEntry;
import java.util.List;

/**
 * Appends the entries of the leader, and becomes a candidate when the leader is silent for too long. Learners and observers also
 * have this state, but become candidates only when their log is longer than that of a candidate that needs their vote.
 *
 * <p>An acknowledgement means that the log is durable up to a zxid <i>and</i> equals this leader's log up to there.
 */
final class FollowerState extends RoleState {
    /** How long a member that was alone waits for voters that only its configuration file lists; links take a second at most. */
    private static final int UNKNOWN_VOTERS_ELECTIONS = 10;

    private long electionAtNanos;

    /** The part of the timeout, in nanoseconds, that allows for the round trips of an election; 0 if there is none. */
    private long electionAllowance;
    /** Whether the timeout has passed, and only messages that have already arrived are still processed. */
    private boolean graceGiven;

    /** Whether this member has refused a pre-vote since its timeout began, because its own log is longer. */
    boolean blocksCandidate;

    private long round;
    private boolean owesReply;
    /** Whether entries came while a snapshot was being stored. The leader sends them again when that is done. */
    private boolean missedEntries;

    FollowerState(Replica replica) {
        super(replica);
    }

    @Override
    Role role() {
        return replica.membership().isVoter(replica.self) && replica.eligibility.mayVote()
                ? Role.FOLLOWER
                : Role.LEARNER;
    }

    @Override
    void entered() {
        leaderFound();
    }

    /** A new epoch began, or its leader is known now. */
    void leaderFound() {
        replica.agree(replica.commitZxid());
        round = 0;
        owesReply = false;
        missedEntries = false;
        rest();
    }

    /** Restarts the election timeout. */
    void rest() {
        int later = replica.diskSpaceLow ? 2 : 0; // prefers members with more disk space
        if (replica.isQuorumAlone() && replica.listed.mayHaveVotersWithData()) {
            later = UNKNOWN_VOTERS_ELECTIONS;
        }
        // A lost packet delays the heartbeats behind it by a round trip. Without a leader, an election may be under
        // way.
        long distance =
                replica.leader == 0 ? 2 * replica.roundTripNanos() : replica.effects.roundTripNanos(replica.leader);
        electionAtNanos = later * replica.options.electionNanos()
                + distance
                + replica.after(replica.options.electionNanos())
                + replica.electionTimeout.nanos(replica.options)
                - replica.options.electionNanos();
        electionAllowance = replica.leader == 0 ? distance : 0;
        graceGiven = false;
        blocksCandidate = false;
    }

    // ---- elections ----

    @Override
    void advance() {
        followMeasuredDistance();
        if (electionAtNanos <= replica.now) {
            if (!graceGiven && replica.links.containsKey(replica.leader)) {
                graceGiven = true;
                electionAtNanos = replica.now + replica.options.staggerNanos();
            } else if (replica.mayLead() && !replica.votes.isSaving()) {
                replica.suspectLeader();
                replica.loseLeader();
                replica.become(new CandidateState(replica, false));
            } else {
                if (replica.leader != 0) {
                    replica.loseLeader();
                    replica.effects.leadershipChanged();
                }
                rest();
            }
        } else if (isAlone()) {
            replica.become(new CandidateState(replica, false));
        }
    }

    /** Just after a partition, the measured round trip can be seconds long. The timeout shrinks with the next measurement. */
    private void followMeasuredDistance() {
        if (electionAllowance > 0) {
            long measured = Math.min(electionAllowance, 2 * replica.roundTripNanos());
            electionAtNanos -= electionAllowance - measured;
            electionAllowance = measured;
        }
    }

    /** The candidate gets the vote only now, so it needs another timeout to be heard of as the leader. */
    @Override
    void onVoteSaved() {
        if (replica.leader == 0) {
            rest();
        }
    }

    /** {@return whether it can lead at once: it was alone, and no voter can have joined that its data directory does not know} */
    private boolean isAlone() {
        return replica.leader == 0
                && replica.mayLead()
                && replica.isQuorumAlone()
                && !replica.listed.mayHaveVotersWithData();
    }

    @Override
    long nextDeadlineNanos() {
        return isAlone() ? replica.now : electionAtNanos;
    }

    /** The process of the leader ended, so an election begins at once. The members start it one after the other. */
    @Override
    void onPeerDown(int peer, boolean closed) {
        if (peer != replica.leader || !closed) {
            return;
        }
        replica.loseLeader();
        beginElectionIn(0, peer);
        replica.effects.leadershipChanged();
    }

    /**
     * This link completes a majority, and nobody leads: a leader would be heard of soon, so the election need not wait longer. Further
     * links change nothing, because an election may be under way.
     */
    @Override
    void onPeerUp(int peer) {
        if (replica.leader == 0 && isMajorityLinked(0) && !isMajorityLinked(peer)) {
            beginElectionIn(2 * replica.options.heartbeatNanos(), 0);
        }
    }

    private boolean isMajorityLinked(int without) {
        return replica.membership().isQuorum(id -> id != without && replica.isUp(id));
    }

    /** Begins an election earlier than planned. The members do so one after the other. */
    private void beginElectionIn(long nanos, int lost) {
        int before = replica.diskSpaceLow ? replica.membership().voters().size() : 0;
        for (int voter : replica.membership().voters()) {
            if (voter != lost && voter < replica.self) {
                before++;
            }
        }
        electionAtNanos = Math.min(electionAtNanos, replica.now + nanos + before * replica.options.staggerNanos());
        electionAllowance = 0;
    }

    // ---- entries ----

    /** The leader's heartbeats wait behind its data, so this member also answers as if one had arrived. */
    @Override
    void onPeerBusy(int peer) {
        if (peer == replica.leader) {
            replica.heardLeader();
            rest();
            owesReply = true;
        }
    }

    /** A message of the leader arrived. */
    void onMessage(int from, Message message) {
        if (message instanceof Message.Append append) {
            onAppend(from, append);
        } else if (message instanceof Message.Committed committed) {
            onCommitted(committed);
        } else if (message instanceof Message.SnapshotBlock block) {
            onSnapshotBlock(block);
        } else if (message instanceof Message.Reminder reminder) {
            onReminder(reminder.zxid());
        } else if (message instanceof Message.TimeoutNow && replica.mayLead()) {
            replica.become(new CandidateState(replica, true));
        }
    }

    /** The leader remembers that this member had acknowledged more than it has now. */
    private void onReminder(long zxid) {
        if (replica.log.wasDurable(zxid)) {
            replica.effects.notice(
                    ClusterWarning.DIRECTORY_OLDER,
                    "this member acknowledged everything up to 0x" + Long.toHexString(zxid)
                            + ", as the leader remembers, but its log ends at 0x"
                            + Long.toHexString(replica.log.lastZxid())
                            + ": its data directory is an older copy, or its disk lost what it had forced");
        }
    }

    private void onAppend(int from, Message.Append append) {
        rest();
        replica.lag.onCommitted(append.commitZxid());
        if (append.round() > round) {
            round = append.round();
            owesReply = true;
        }
        if (replica.receiver.isStoring()) {
            owesReply |= append.entries().isEmpty();
            missedEntries |= !append.entries().isEmpty();
            return;
        }
        long place = append.prevZxid();
        if (place >= replica.log.baseZxid() && !agrees(append)) {

            if (place > replica.commitZxid()) {
                refuse(from, Math.max(replica.commitZxid(), replica.log.floorZxid(place)));
            } else {
                replica.effects.broken("the leader's log has 0x" + Long.toHexString(place)
                        + ", which is not among what is committed here");
            }
            return;
        }
        long matched = take(append.entries(), place);
        replica.agree(matched);
        replica.commit(agreed(append.commitZxid()));
        // The barrier comes with a probe, and the leader sends nothing else until that is answered.
        boolean hasBarrier = place >>> 32 < replica.epoch && matched >>> 32 == replica.epoch;
        if (append.entries().isEmpty() || hasBarrier || durableAndAgreed() >= matched) {
            owesReply = true;
        }
    }

    /** Sends no reply: the leader sends this after each single write, and already has the acknowledgement. */
    private void onCommitted(Message.Committed committed) {
        rest();
        replica.lag.onCommitted(committed.zxid());
        if (!replica.receiver.isStoring()) {
            replica.commit(agreed(committed.zxid()));
        }
    }

    /** {@return this zxid, or the one up to which the log equals the leader's: what follows that may be truncated later} */
    private long agreed(long zxid) {
        return Math.min(zxid, replica.agreedZxid());
    }

    private void refuse(int from, long hint) {
        replica.effects.send(from, new Message.AppendReply(replica.epoch, false, hint, durableAndAgreed(), round));
    }

    private boolean agrees(Message.Append append) {
        if (replica.log.floorZxid(append.prevZxid()) != append.prevZxid()) {
            return false;
        }
        if (replica.log.chainAt(append.prevZxid()) != append.prevChain()) {
            replica.effects.broken("the log differs from the leader's before 0x" + Long.toHexString(append.prevZxid())
                    + " although both have that entry");
            return false;
        }
        return true;
    }

    /** Continues the log with these entries after a zxid. {@return the last zxid up to which it equals the leader's} */
    private long take(List<LogEntry> entries, long place) {
        int known = 0;
        long at = place;
        while (known < entries.size() && has(entries.get(known).zxid())) {
            at = entries.get(known++).zxid();
        }
        if (known == entries.size()) {
            return at;
        }
        if (at < replica.commitZxid()) {
            replica.effects.broken("the leader lacks entries before 0x" + Long.toHexString(replica.commitZxid())
                    + ", which are committed here");
            return at;
        }
        if (replica.log.lastZxid() > at) {
            replica.cutAfter(at);
        }
        List<LogEntry> fresh = known == 0 ? entries : entries.subList(known, entries.size());
        fresh.forEach(replica::append);
        replica.effects.disk(new DiskCommand.Append(fresh));
        return replica.log.lastZxid();
    }

    private boolean has(long zxid) {
        return zxid <= replica.log.baseZxid() || replica.log.floorZxid(zxid) == zxid;
    }

    private long durableAndAgreed() {
        return agreed(replica.durableZxid());
    }

    @Override
    void onForced() {
        owesReply = true;
    }

    // ---- snapshots ----

    private void onSnapshotBlock(Message.SnapshotBlock block) {
        rest();
        replica.lag.onCommitted(block.zxid());
        if (block.zxid() <= replica.commitZxid() || holds(block)) {
            owesReply = true; // the log already has all of it
            replica.agree(Math.max(block.zxid(), replica.commitZxid()));
            return;
        }
        replica.receiver.offer(block);
    }

    /** {@return whether the log contains the last entry of the snapshot: installing it would lose the entries after it} */
    private boolean holds(Message.SnapshotBlock block) {
        return !replica.receiver.isStoring() && replica.log.holds(block.zxid(), block.chain());
    }

    void onSnapshotInstalled() {
        owesReply = true;
    }

    @Override
    void endOfTurn() {
        if (replica.leader == 0 || !replica.links.containsKey(replica.leader)) {
            return;
        }
        replica.receiver.answer(replica.leader, replica.epoch);
        if (missedEntries && !replica.receiver.isStoring()) {
            missedEntries = false;
            refuse(replica.leader, replica.commitZxid());
        }
        if (owesReply) {
            owesReply = false;
            replica.effects.send(
                    replica.leader,
                    new Message.AppendReply(
                            replica.epoch,
                            true,
                            replica.agreedZxid(),
                            durableAndAgreed(),
                            round,
                            replica.diskSpaceLow));
        }
    }

    @Override
    public String toString() {
        return role() + " agreed=0x" + Long.toHexString(replica.agreedZxid()) + replica.receiver;
    }
}

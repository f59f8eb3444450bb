package io.pinfold.server.consensus;

import java.util.TreeSet;

/**
 * Collects votes. A pre-vote first finds out whether this member could win, so that a hopeless candidate disturbs nobody. Then it
 * votes for itself in a new epoch, and requests the votes of the others.
 *
 * <p>Of two candidates with equal logs, the one with the lower number goes first. Otherwise each could get the pre-vote of the other
 * and then vote for itself, and both would wait for the election timeout.
 *
 * <p>It leads only when its own vote is durable, too: otherwise, after a crash, it could win the same epoch twice.
 *
 * <p>A timeout only begins another pre-vote. The votes of the current epoch count until that pre-vote succeeds, and members refuse it
 * while they save their votes. So an election completes however slow the disks are.
 */
final class CandidateState extends RoleState {
    /** Whether the last leader hands over, so that the first election needs no pre-vote. */
    private boolean transfer;

    /** The barrier of the epoch that the pre-vote is about; 0 while there is no pre-vote. */
    private long nextBarrierZxid;

    private final TreeSet<Integer> promised = new TreeSet<>();
    /** The candidates for which this member has dropped a pre-vote, and which have not answered a request for a vote since. */
    private final TreeSet<Integer> yieldedTo = new TreeSet<>();
    /** Whether members with higher numbers must wait. Ends when this member cannot win at once, since then another one may. */
    private boolean goesFirst;

    /** The barrier of the epoch in which this member has voted for itself; 0 before it has. */
    private long barrierZxid;

    private final TreeSet<Integer> granted = new TreeSet<>();
    /** The peers that were asked for their votes, are still linked, and have not answered. */
    private final TreeSet<Integer> undecided = new TreeSet<>();
    /** The peers that were linked when the votes were requested, or have granted one, and are still linked. */
    private final TreeSet<Integer> present = new TreeSet<>();

    private long retryAtNanos;

    /** @param transfer whether the last leader hands over, so that no pre-vote is needed */
    CandidateState(Replica replica, boolean transfer) {
        super(replica);
        this.transfer = transfer;
        this.goesFirst = !transfer;
    }

    @Override
    Role role() {
        return Role.CANDIDATE;
    }

    @Override
    void entered() {
        replica.leader = 0;
        restartTimeout();
        if (transfer) {
            campaign(replica.nextBarrierZxid());
        } else {
            beginPreVote();
        }
    }

    private void restartTimeout() {
        retryAtNanos = replica.after(replica.options.electionNanos() + 2 * replica.roundTripNanos());
    }

    private boolean isPreVoting() {
        return nextBarrierZxid != 0;
    }

    private void ask(int peer) {
        if (replica.membership().isVoter(peer)) {
            boolean pre = isPreVoting();
            long epoch = (pre ? nextBarrierZxid : barrierZxid) >>> 32;
            long noted = replica.eligibility.admittedIncarnation(peer);
            replica.effects.send(peer, new Message.VoteRequest(epoch, replica.log.lastZxid(), pre, transfer, noted));
            if (!pre) {
                undecided.add(peer);
            }
        }
    }

    // ---- the pre-vote ----

    private void beginPreVote() {
        transfer = false;
        nextBarrierZxid = replica.nextBarrierZxid();
        promised.clear();
        promised.add(replica.self);
        replica.links.keySet().forEach(this::ask);
        countPromises();
    }

    /** {@return whether another candidate has to wait for the result of this one} */
    boolean precedes(int candidate, long lastZxid) {
        return isPreVoting() && goesFirst && replica.self < candidate && replica.log.lastZxid() == lastZxid;
    }

    /**
     * This member has granted the pre-vote of another candidate. If that one ranks higher, this member drops its own pre-vote: on a
     * slow link, the two overlap most of the time, and would split the votes. It tries again as soon as the other one's election
     * is overdue. That candidate may be unable to hear the answers, so this member yields to it again only after it has answered a
     * request for a vote.
     */
    void onPromised(int candidate, long lastZxid) {
        boolean ranksHigher = candidate < replica.self || lastZxid > replica.log.lastZxid();
        if (ranksHigher && promised.contains(replica.self) && yieldedTo.add(candidate)) {
            promised.remove(replica.self);
            long overdueNanos = replica.now + 2 * replica.roundTripNanos() + replica.options.heartbeatNanos();
            retryAtNanos = Math.min(retryAtNanos, overdueNanos);
        }
    }

    private void countPromises() {
        if (promised.contains(replica.self) && isQuorum(promised)) {
            campaign(nextBarrierZxid);
        }
    }

    // ---- the election ----

    private void campaign(long barrier) {
        barrierZxid = barrier;
        nextBarrierZxid = 0;
        promised.clear();
        granted.clear();
        undecided.clear();
        present.addAll(replica.links.keySet());
        replica.enterEpoch(barrier >>> 32);
        replica.status().campaigns(replica.self, replica.epoch, transfer);
        replica.votes.voteForMyself();
        replica.links.keySet().forEach(this::ask);
        onVoteSaved();
    }

    @Override
    void onVoteSaved() {
        if (barrierZxid != 0 && replica.votes.isSaved()) {
            retryAtNanos = Math.max(retryAtNanos, replica.now + 2 * replica.roundTripNanos());
            granted.add(replica.self);
            countVotes();
        }
    }

    void onVoteReply(int from, Message.VoteReply reply) {
        if (!reply.pre() && reply.epoch() == barrierZxid >>> 32) {
            undecided.remove(from);
            yieldedTo.remove(from);
        }
        if (!reply.granted()) {
            goesFirst = false;
            retrySoonIfLost();
        } else if (reply.pre() && isPreVoting() && reply.epoch() > replica.epoch) {
            promised.add(from); // it may answer an earlier pre-vote, if the round trip is longer than the timeout
            countPromises();
        } else if (!reply.pre() && barrierZxid != 0 && reply.epoch() == barrierZxid >>> 32) {
            granted.add(from);
            present.add(from);
            countVotes();
        }
    }

    private void countVotes() {
        if (isQuorum(granted) && replica.votes.isSaved()) {
            replica.become(new LeaderState(replica, barrierZxid, present));
        } else {
            retrySoonIfLost();
        }
    }

    /** When all answers are in, there is no round trip to wait for. Just after a partition, the measured one can be seconds long. */
    private void retrySoonIfLost() {
        if (!isPreVoting() && granted.contains(replica.self) && undecided.isEmpty()) {
            replica.votes.ownElectionLost();
            retryAtNanos = Math.min(retryAtNanos, replica.after(replica.options.electionNanos()));
        }
    }

    private boolean isQuorum(TreeSet<Integer> members) {
        return replica.membership().isQuorum(members::contains, replica.eligibility::voteCounts);
    }

    // ---- links and time ----

    @Override
    void onPeerUp(int peer) {
        ask(peer);
    }

    /** A member that reconnects may have lost its data directory, and its vote with it. */
    @Override
    void onPeerDown(int peer, boolean closed) {
        promised.remove(peer);
        granted.remove(peer);
        undecided.remove(peer);
        present.remove(peer);
    }

    @Override
    void advance() {
        if (retryAtNanos > replica.now) {
            return;
        }
        goesFirst = false;
        if (undecided.isEmpty()) {
            replica.votes.ownElectionLost(); // every member that was asked has answered or is disconnected
        }
        if (waitsForOwnVote()) {
            restartTimeout();
        } else if (replica.eligibility.isVoting() || !undecided.isEmpty()) {
            restartTimeout();
            beginPreVote();
        } else {
            replica.become(new FollowerState(replica));
        }
    }

    /** Another election would only queue another vote behind the one that the disk is saving. */
    private boolean waitsForOwnVote() {
        return replica.votes.isSaving();
    }

    @Override
    long nextDeadlineNanos() {
        return retryAtNanos;
    }
}

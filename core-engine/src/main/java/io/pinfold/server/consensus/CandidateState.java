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
 */
final class CandidateState extends RoleState {
    private final boolean transfer;
    private final TreeSet<Integer> granted = new TreeSet<>();
    /** The peers that were linked when the votes were requested, or have granted one, and are still linked. */
    private final TreeSet<Integer> present = new TreeSet<>();

    private final long barrierZxid;
    private boolean pre;
    /** Whether members with higher numbers must wait. Ends when this member cannot win at once, since then another one may. */
    private boolean goesFirst;

    private long giveUpAtNanos;

    /** @param transfer whether the last leader hands over, so that no pre-vote is needed */
    CandidateState(Replica replica, boolean transfer) {
        this(replica, transfer, !transfer);
    }

    private CandidateState(Replica replica, boolean transfer, boolean goesFirst) {
        super(replica);
        this.transfer = transfer;
        this.pre = !transfer;
        this.goesFirst = goesFirst;
        this.barrierZxid = replica.nextBarrierZxid();
    }

    @Override
    Role role() {
        return Role.CANDIDATE;
    }

    @Override
    void entered() {
        replica.leader = 0;
        giveUpAtNanos = replica.after(replica.options.electionNanos());
        if (pre) {
            granted.add(replica.self);
            ask();
            count();
        } else {
            campaign();
        }
    }

    private void ask() {
        replica.links.keySet().forEach(this::ask);
    }

    private void ask(int peer) {
        if (replica.membership().isVoter(peer)) {
            long last = replica.log.lastZxid();
            long noted = replica.eligibility.admittedIncarnation(peer);
            replica.effects.send(peer, new Message.VoteRequest(wantedEpoch(), last, pre, transfer, noted));
        }
    }

    private long wantedEpoch() {
        return barrierZxid >>> 32;
    }

    private void campaign() {
        pre = false;
        granted.clear();
        present.addAll(replica.links.keySet());
        replica.enterEpoch(wantedEpoch());
        replica.status().campaigns(replica.self, replica.epoch, transfer);
        replica.votes.voteForMyself();
        ask();
        onVoteSaved();
    }

    void onVoteSaved() {
        if (!pre && replica.votes.isSaved()) {
            granted.add(replica.self);
            count();
        }
    }

    void onVoteReply(int from, Message.VoteReply reply) {
        if (!reply.granted()) {
            goesFirst = false;
        } else if (reply.pre() == pre && reply.epoch() == wantedEpoch()) {
            granted.add(from);
            present.add(from);
            count();
        }
    }

    /** {@return whether another candidate has to wait for the result of this one} */
    boolean precedes(int candidate, long lastZxid) {
        return pre && goesFirst && replica.self < candidate && replica.log.lastZxid() == lastZxid;
    }

    private void count() {
        if (!replica.membership().isQuorum(granted::contains, replica.eligibility::voteCounts)) {
            return;
        }
        if (pre) {
            campaign();
        } else if (replica.votes.isSaved()) {
            replica.become(new LeaderState(replica, barrierZxid, present));
        }
    }

    @Override
    void onPeerUp(int peer) {
        ask(peer);
    }

    /** A member that reconnects may have lost its data directory, and its vote with it. */
    @Override
    void onPeerDown(int peer, boolean closed) {
        granted.remove(peer);
        present.remove(peer);
    }

    @Override
    void advance() {
        if (giveUpAtNanos <= replica.now) {
            replica.become(
                    replica.eligibility.isVoting()
                            ? new CandidateState(replica, false, false)
                            : new FollowerState(replica));
        }
    }

    @Override
    long nextDeadlineNanos() {
        return giveUpAtNanos;
    }
}

package io.pinfold.server.consensus;

import io.pinfold.server.storage.DiskCommand;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;

/** Answers vote requests, after the vote is durable. Confined to its {@link Replica}. */
final class VoteHandler {
    private final Replica replica;
    private Vote vote;
    private long savedEpoch;
    /** Until then, the result of the election in which this member voted may still be on its way. */
    private long resultDueNanos = Long.MIN_VALUE / 2;
    /** Whether the candidate asked for the vote over its present link. */
    private boolean isAwaited;
    /** The last pre-vote that was refused only because the leader was alive, and who asked for it. */
    private Message.@Nullable VoteRequest early;

    private int earlyCandidate;
    /** The epoch of the last pre-vote that was granted since the leader was lost. */
    private long promisedEpoch;

    VoteHandler(Replica replica, Vote vote) {
        this.replica = replica;
        this.vote = vote;
        this.savedEpoch = vote.epoch();
    }

    /** This member is a candidate, and votes for itself. */
    void voteForMyself() {
        give(replica.self);
    }

    /** {@return whether the vote of this epoch is durable} */
    boolean isSaved() {
        return savedEpoch >= replica.epoch;
    }

    /** {@return whether the disk is still saving this member's last vote} */
    boolean isSaving() {
        return savedEpoch < vote.epoch();
    }

    /**
     * {@return whether this member has voted in an election that may yet succeed} It then refuses pre-votes. Otherwise each election
     * on slow disks or links would be superseded by the next one before its votes arrive.
     */
    private boolean awaitsResult() {
        return isSaving() || replica.leader == 0 && replica.now < resultDueNanos + headStartNanos();
    }

    /** {@return how much sooner this member saves a vote than the fastest quorum; 0 if no quorum is linked} */
    private long headStartNanos() {
        // The search finds the highest value that a quorum reaches, so a faster disk must have a higher one.
        IntToLongFunction speed = id -> replica.isUp(id) ? Long.MAX_VALUE - replica.effects.fsyncNanos(id) : 0;
        long quorumSpeed = replica.membership().reachedByQuorum(speed, id -> true);
        long nanosPerFsync = Math.max(0, speed.applyAsLong(replica.self) - quorumSpeed);
        return quorumSpeed == 0 ? 0 : DiskCommand.METADATA_FSYNCS * nanosPerFsync;
    }

    /** {@return whether this member has granted a pre-vote whose election has not begun yet} */
    boolean hasPromised() {
        return promisedEpoch > replica.epoch;
    }

    void onRequest(int from, Message.VoteRequest request) {
        if (!request.pre()) {
            replica.status().campaigns(from, request.epoch(), request.transfer());
        }
        // A leader that asks for votes leads no more.
        if (!request.transfer() && from != replica.leader && leaderLives()) {
            if (request.pre()) {
                early = request;
                earlyCandidate = from;
            }
            refuse(from, request);
            return;
        }
        if (request.pre()) {
            if (wouldVote(from, request)) {
                promise(from, request);
                return;
            }
            if (request.lastZxid() < replica.log.lastZxid() && replica.state() instanceof FollowerState follower) {
                follower.blocksCandidate = true;
            }
            refuse(from, request);
            return;
        }
        if (request.epoch() > replica.epoch) {
            if (!request.transfer() && from != replica.leader) {
                replica.suspectLeader();
            }
            replica.stepDown(request.epoch());
        }
        if (!mayVote(request) || request.epoch() < replica.epoch || !isLongEnough(request)) {
            refuse(from, request);
        } else {
            decide(from, request);
        }
    }

    /** This member knows the result of the election in which it voted for itself. */
    void ownElectionLost() {
        resultDueNanos = Long.MIN_VALUE / 2;
    }

    /** The leader is lost. A candidate that noticed this first gets another answer. */
    void leaderLost() {
        resultDueNanos = Long.MIN_VALUE / 2;
        promisedEpoch = 0;
        Message.VoteRequest request = early;
        early = null;
        if (request != null && replica.links.containsKey(earlyCandidate) && wouldVote(earlyCandidate, request)) {
            promise(earlyCandidate, request);
        }
    }

    /**
     * {@return whether a vote means something} Until the log of this member says so, it does only for a candidate that knows this data
     * directory: others may lack what the former one acknowledged.
     */
    private boolean mayVote(Message.VoteRequest request) {
        return replica.eligibility.mayVote() || request.noted() == replica.options.incarnation();
    }

    private boolean wouldVote(int candidate, Message.VoteRequest request) {
        return mayVote(request)
                && request.epoch() > replica.epoch
                && isLongEnough(request)
                && !awaitsResult()
                && !(replica.state() instanceof CandidateState own && own.precedes(candidate, request.lastZxid()));
    }

    /** This member refuses votes while its leader is alive. */
    boolean leaderLives() {
        return replica.leader != 0
                && (replica.leader == replica.self
                        || replica.links.containsKey(replica.leader)
                                && replica.now - replica.lastContactNanos
                                        < replica.electionTimeout.nanos(replica.options));
    }

    private boolean isLongEnough(Message.VoteRequest request) {
        return request.lastZxid() >= Math.max(replica.log.lastZxid(), replica.log.lostZxid());
    }

    private void decide(int from, Message.VoteRequest request) {
        if (hasVotedForAnother(from, request.epoch())) {
            refuse(from, request);
            return;
        }
        if (replica.state() instanceof FollowerState follower) {
            follower.rest();
        }
        if (vote.epoch() != request.epoch() || vote.candidate() != from) {
            give(from);
        }
        isAwaited = true;
        if (isSaved()) {
            grant(from);
        }
    }

    private boolean hasVotedForAnother(int candidate, long epoch) {
        return vote.epoch() >= epoch && vote.candidate() != 0 && vote.candidate() != candidate;
    }

    private void give(int candidate) {
        vote = new Vote(replica.epoch, candidate);
        replica.effects.disk(new DiskCommand.SaveVote(replica.epoch, candidate));
    }

    void onSaved(long epoch) {
        savedEpoch = Math.max(savedEpoch, epoch);
        long roundTrip = vote.candidate() == replica.self
                ? replica.roundTripNanos()
                : replica.effects.roundTripNanos(vote.candidate());
        if (roundTrip > 0) {
            resultDueNanos = replica.now + 2 * roundTrip;
        }
        if (isAwaited && vote.epoch() == epoch && epoch == replica.epoch && vote.candidate() != replica.self) {
            grant(vote.candidate());
        }
    }

    /** A candidate has to ask again on its next link: after a restart it may want the same epoch with a shorter log. */
    void onPeerDown(int peer) {
        if (peer == vote.candidate()) {
            isAwaited = false;
            resultDueNanos = Long.MIN_VALUE / 2;
        }
    }

    private void grant(int candidate) {
        replica.effects.send(candidate, new Message.VoteReply(vote.epoch(), false, true));
    }

    private void promise(int candidate, Message.VoteRequest request) {
        promisedEpoch = request.epoch();
        if (replica.state() instanceof CandidateState own) {
            own.onPromised(candidate, request.lastZxid());
        }
        replica.effects.send(candidate, new Message.VoteReply(request.epoch(), true, true));
    }

    private void refuse(int from, Message.VoteRequest request) {
        replica.effects.send(from, new Message.VoteReply(replica.epoch, request.pre(), false));
    }
}

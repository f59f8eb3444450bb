package io.pinfold.simulator;

import java.util.Arrays;
import java.util.Optional;
import java.util.Set;

/**
 * Rules of replication that other systems once lacked. Each is a method of the engine. The simulator can load an engine in which
 * that method has another result, to show that its checks find what follows.
 */
enum ReplicationRule {
    /** A follower appends entries only after the one before them. Otherwise its log can have gaps. */
    PREVIOUS_CHECKED(Result.TRUE, "FollowerState.agrees"),
    /** A vote is durable before it is sent. Otherwise an epoch can have two leaders after a crash. */
    VOTE_SAVED_FIRST(Result.TRUE, "VoteHandler.isSaved"),
    /** A leader commits only entries of its own epoch by counting. Otherwise a later leader can lack committed entries. */
    OWN_EPOCH_COMMITS(Result.TRUE, "LeaderState.isOfThisEpoch"),
    /** A leader serves only when its barrier is committed. Otherwise it does not know yet what is committed. */
    BARRIER_BEFORE_SERVING(Result.TRUE, "LeaderState.isServing"),
    /** A member votes only for candidates whose log is not behind its own. Otherwise a leader can lack committed entries. */
    LONGER_LOG_WINS(Result.TRUE, "VoteHandler.isLongEnough"),
    /** A member has one vote per epoch. Otherwise an epoch can have two leaders. */
    ONE_VOTE(Result.FALSE, "VoteHandler.hasVotedForAnother"),
    /** A follower commits only as far as its log agrees with the leader's. Otherwise it can apply entries that are truncated later. */
    COMMIT_WITHIN_OWN_LOG(Result.ARGUMENT, "FollowerState.agreed"),
    /** A quorum confirms the leader before it answers a sync. Otherwise the answer can come from a leader that was replaced. */
    READ_INDEX_CONFIRMED(Result.TRUE, "ReadIndexTracker.isAnswered"),
    /** A member with a new data directory has no vote until the others know it. Otherwise its lost votes and entries count. */
    INCARNATION_CHECKED(
            Result.TRUE,
            "VoterEligibility.mayVote",
            "VoterEligibility.hasRecordedDirectory",
            "VoterEligibility.voteCounts"),
    /** While the membership changes, old and new majority are both needed. Otherwise each can decide alone. */
    JOINT_QUORUM(Result.FALSE, "ClusterMembership.needsOutgoing"),
    /** A leader that does not hear from a quorum steps down. Otherwise it keeps clients that it cannot serve. */
    QUORUM_CHECKED(Result.TRUE, "LeaderState.hearsQuorum"),
    /** A new cluster begins only with all voters. Otherwise a majority with lost disks can begin one without the old data. */
    FOUNDED_BY_ALL(Result.TRUE, "BootstrapState.allVotersFound"),
    /** A leader begins a new epoch before the transaction counter overflows into the epoch. */
    COUNTER_ROLLED(Result.FALSE, "LeaderState.isLastOfThisEpoch"),
    /** A follower truncates entries that the leader does not have. Otherwise logs differ at equal zxids. */
    CONFLICT_CUT(Result.NOTHING, "Replica.cutAfter"),
    /** A member that lost a part of its log remembers this when it votes. Otherwise committed entries can be lost for all. */
    DAMAGE_REMEMBERED(Result.FALSE, "ReplicatedLog.hasLostTail");

    /** What the methods return instead. */
    enum Result {
        TRUE,
        FALSE,
        ARGUMENT,
        NOTHING
    }

    private final Result result;
    private final Set<String> methods;

    ReplicationRule(Result result, String... methods) {
        this.result = result;
        this.methods = Set.of(methods);
    }

    static Optional<ReplicationRule> named(String name) {
        return Arrays.stream(values()).filter(rule -> rule.name().equals(name)).findFirst();
    }

    Result result() {
        return result;
    }

    /** {@return the methods that keep the rule, each as {@code Type.method}} */
    Set<String> methods() {
        return methods;
    }

    /** {@return whether the engine that this code uses lacks the rule} */
    boolean isMissing() {
        return name().equals(getClass().getClassLoader().getName());
    }

    /** {@return an instance of this class whose engine lacks the rule} The parameter has a constructor without arguments. */
    <T> T missingFor(Class<? extends T> type) {
        return EngineWithoutRule.load(this, type);
    }
}

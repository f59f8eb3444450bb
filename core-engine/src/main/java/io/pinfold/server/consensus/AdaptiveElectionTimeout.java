package io.pinfold.server.consensus;

import java.util.TreeSet;

/**
 * Adapts how long a follower bears the silence of its leader, and a leader that of its followers. Each false suspicion of a live
 * member doubles the timeout, up to eight times its length; after a quiet period it halves again. So members on a busy machine do
 * not hold needless elections.
 *
 * <p>Each new leader gives every session its whole timeout again, so recurring elections would keep the locks of crashed clients for
 * ever. If false suspicions recur, the quiet period is therefore much longer than a session timeout. Confined to its {@link Replica}.
 */
final class AdaptiveElectionTimeout {
    private static final int MOST_DOUBLINGS = 3;
    private static final int CALM_ELECTIONS = 20;

    /** For so long, a member avoids repeating a change of the leader that turned out to be needless. */
    static final long BACKOFF_NANOS = 300_000_000_000L;

    private int doublings;

    /** A false suspicion before this time is a recurring one. */
    private long recursUntilNanos = Long.MIN_VALUE;

    /** After a recurring one, the timeout does not shrink before this time. */
    private long heldUntilNanos = Long.MIN_VALUE;

    private long changedNanos;
    /** The members that were silent for too long and are still linked. */
    private final TreeSet<Integer> suspects = new TreeSet<>();

    /** {@return the time that a leader may be silent} */
    long nanos(ReplicaOptions options) {
        return options.electionNanos() << doublings;
    }

    /** {@return the time that a leader bears the silence of its followers} It is one doubling ahead, up to the same maximum. */
    long ofLeaderNanos(ReplicaOptions options) {
        return options.electionNanos() << Math.min(doublings + 1, MOST_DOUBLINGS);
    }

    /** {@return whether the timeout is longer than the configured one} */
    boolean isRaised() {
        return doublings > 0;
    }

    /** {@return the silence that half of the timeout would not safely bear} */
    long closeCallNanos(ReplicaOptions options) {
        return nanos(options) / 8 * 3;
    }

    /** A member was silent for too long, although it is linked. */
    void suspect(int member) {
        suspects.add(member);
    }

    /** A message of a peer arrived. If it is a suspect, the suspicion was false. */
    void heard(int peer, long now) {
        if (suspects.contains(peer)) {
            suspects.clear();
            doublings = Math.min(doublings + 1, MOST_DOUBLINGS);
            changedNanos = now;
            if (now < recursUntilNanos) {
                heldUntilNanos = now + BACKOFF_NANOS;
            }
            recursUntilNanos = now + BACKOFF_NANOS;
        }
    }

    /** A new link to a peer was opened, which explains the silence. */
    void linked(int peer) {
        suspects.remove(peer);
    }

    /** The longer timeout was needed just now, so the quiet period begins again. */
    void keep(long now) {
        if (isRaised()) {
            changedNanos = now;
        }
        if (now < heldUntilNanos) {
            heldUntilNanos = now + BACKOFF_NANOS;
        }
    }

    /** Time went on. */
    void advance(long now, ReplicaOptions options) {
        if (isRaised() && now >= heldUntilNanos && now - changedNanos >= CALM_ELECTIONS * options.electionNanos()) {
            doublings--;
            changedNanos = now;
        }
    }
}

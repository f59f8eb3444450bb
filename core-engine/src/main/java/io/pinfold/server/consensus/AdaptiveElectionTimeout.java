package io.pinfold.server.consensus;

import java.util.TreeSet;

/**
 * Adapts how long a follower bears the silence of its leader, and a leader that of its followers. Each false suspicion of a live
 * member doubles the timeout, up to eight times its length; after a quiet period it halves again. So members on a busy machine do
 * not hold needless elections. Confined to its {@link Replica}.
 */
final class AdaptiveElectionTimeout {
    private static final int MOST_DOUBLINGS = 3;
    private static final int CALM_ELECTIONS = 20;

    private int doublings;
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
    }

    /** Time went on. */
    void advance(long now, ReplicaOptions options) {
        if (isRaised() && now - changedNanos >= CALM_ELECTIONS * options.electionNanos()) {
            doublings--;
            changedNanos = now;
        }
    }
}

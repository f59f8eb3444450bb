package io.pinfold.server.consensus;

/**
 * Adapts the election timeout. Each false suspicion of a live leader doubles it, up to eight times; after a quiet period it
 * halves again. So members on a busy machine do not hold needless elections. Confined to its {@link Replica}.
 */
final class AdaptiveElectionTimeout {
    private static final int MOST_DOUBLINGS = 3;
    private static final int CALM_ELECTIONS = 20;

    private int doublings;
    private long changedNanos;
    /** The leader that was silent for too long and is still linked; 0 for none. */
    private int suspect;

    /** {@return the time that a leader may be silent} */
    long nanos(ReplicaOptions options) {
        return options.electionNanos() << doublings;
    }

    /** A leader was silent for too long, although it is linked. */
    void suspect(int leader) {
        suspect = leader;
    }

    /** A message of a peer arrived. If it is the suspected leader, the suspicion was false. */
    void heard(int peer, long now) {
        if (peer == suspect) {
            suspect = 0;
            doublings = Math.min(doublings + 1, MOST_DOUBLINGS);
            changedNanos = now;
        }
    }

    /** A new link to a peer was opened, which explains the silence. */
    void linked(int peer) {
        if (peer == suspect) {
            suspect = 0;
        }
    }

    /** Time went on. */
    void advance(long now, ReplicaOptions options) {
        if (doublings > 0 && now - changedNanos >= CALM_ELECTIONS * options.electionNanos()) {
            doublings--;
            changedNanos = now;
        }
    }
}

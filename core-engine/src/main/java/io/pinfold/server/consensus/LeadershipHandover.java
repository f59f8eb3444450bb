package io.pinfold.server.consensus;

import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/**
 * Hands the leadership over to another voter: chooses it, and tells it to stand for election once it has the whole log.
 * Confined to its {@link LeaderState}.
 */
final class LeadershipHandover {
    /** Election timeouts between two {@linkplain #offerTo offers}. */
    private static final int OFFER_PAUSE = 20;

    private final Replica replica;
    private final TreeMap<Integer, LogReplicator> peers;
    /** The member that is to lead next; 0 for none. */
    private int successor;

    private boolean successorNotified;
    private long endsNanos;
    /** From then on this leader may make the next {@linkplain #offerTo offer}. */
    private long nextOfferNanos = Long.MIN_VALUE;

    LeadershipHandover(Replica replica, TreeMap<Integer, LogReplicator> peers) {
        this.replica = replica;
        this.peers = peers;
    }

    boolean isUnderWay() {
        return successor != 0;
    }

    /** Begins to hand over if there is a suitable voter. {@return whether a handover is under way} */
    boolean begin() {
        return begin(peer -> peer.mode != LogReplicator.Mode.DOWN);
    }

    /** Of the suitable voters, those with enough disk space are preferred. */
    private boolean begin(Predicate<LogReplicator> isSuitable) {
        if (successor != 0 || !replica.serving()) {
            return successor != 0;
        }
        LogReplicator best = null;
        for (LogReplicator peer : peers.values()) {
            boolean able = isSuitable.test(peer)
                    && replica.membership().voters().contains(peer.id)
                    && replica.eligibility.hasRecordedDirectory(peer.id);
            if (able && (best == null || isBetter(peer, best))) {
                best = peer;
            }
        }
        if (best != null) {
            successor = best.id;
            successorNotified = false;
            endsNanos = replica.now + replica.options.electionNanos() + 2 * replica.acknowledgementNanos(successor);
            replica.effects.leadershipChanged();
        }
        return best != null;
    }

    private static boolean isBetter(LogReplicator one, LogReplicator other) {
        return one.diskSpaceLow == other.diskSpaceLow ? one.durableZxid > other.durableZxid : !one.diskSpaceLow;
    }

    /** This leader has no vote any more: it hands over if possible, and steps down in any case. */
    void stepAside() {
        if (!begin()) {
            replica.stepDown(replica.epoch);
        }
    }

    /** Tries now and then to hand over while this disk is nearly full: another member may accept what this one refuses. */
    void advanceDiskSpace() {
        if (replica.diskSpaceLow) {
            offerTo(id -> true);
        }
    }

    /** Tries now and then to hand over to one of these voters. One without disk space would hand the leadership back at once. */
    void offerTo(IntPredicate voters) {
        if (nextOfferNanos <= replica.now
                && begin(peer -> voters.test(peer.id) && peer.isSynced() && !peer.diskSpaceLow)) {
            nextOfferNanos = replica.now + OFFER_PAUSE * replica.options.electionNanos();
        }
    }

    /** Gives up a handover that takes too long. */
    void advance() {
        if (successor != 0 && endsNanos <= replica.now) {
            end();
        }
    }

    void onPeerDown(int peer) {
        if (peer == successor) {
            end();
        }
    }

    /** The successor did not take over: this member goes on leading if it still may vote. */
    private void end() {
        successor = 0;
        if (replica.membership().isVoter(replica.self)) {
            replica.effects.leadershipChanged();
        } else {
            replica.stepDown(replica.epoch);
        }
    }

    /** Tells the successor to stand for election once it has everything. */
    void endOfTurn() {
        LogReplicator peer = peers.get(successor);
        if (peer != null && !successorNotified && peer.durableZxid == replica.log.lastZxid()) {
            successorNotified = true;
            // An entry that this leader accepts before the vote request arrives would make the successor lose.
            endsNanos = Math.max(endsNanos, replica.now + 2 * replica.effects.roundTripNanos(successor));
            replica.effects.send(successor, new Message.TimeoutNow(replica.epoch));
        }
    }

    @Override
    public String toString() {
        return successor == 0 ? "" : " successor=" + successor;
    }
}

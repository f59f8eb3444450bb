package io.pinfold.election;

import io.pinfold.NoNodeException;
import io.pinfold.client.Node;
import io.pinfold.framework.Place;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The result of one read of a place in the queue. Immutable.
 *
 * @param leader the current or future holder; empty if there is none
 * @param isKnown whether the result is known; false if the znode was deleted before it could be read
 */
record ObservedLeader(Optional<Leader> leader, boolean isKnown) {
    static final ObservedLeader NONE = new ObservedLeader(Optional.empty(), true);
    static final ObservedLeader MISSED = new ObservedLeader(Optional.empty(), false);

    /** {@return the result of reading a candidate} Of one that has left, only the path and the zxid of its creation are known. */
    static ObservedLeader of(String path, long czxid, @Nullable Node node, @Nullable Throwable failure) {
        if (node != null) { // a persistent znode is left by a copy of the tree; no candidate has it
            return node.stat().isEphemeral() ? new ObservedLeader(Optional.of(leader(node)), true) : MISSED;
        }
        Leader nameless = new Leader("", "", czxid, path, 0);
        return failure instanceof NoNodeException && czxid > 0
                ? new ObservedLeader(Optional.of(nameless), true)
                : MISSED;
    }

    static Leader leader(Node node) {
        byte[] data = node.data();
        CandidateData says = data == null ? new CandidateData("", "") : CandidateData.of(data);
        return new Leader(
                says.id(),
                says.metadata(),
                node.stat().czxid(),
                node.path(),
                node.stat().ephemeralOwner());
    }

    static Candidate candidate(Place place) {
        CandidateData says = CandidateData.of(place.data());
        return new Candidate(
                says.id(),
                says.metadata(),
                place.path(),
                place.stat().ephemeralOwner(),
                place.stat().czxid());
    }
}

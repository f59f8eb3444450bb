package io.pinfold.server.storage;

import java.util.UUID;

/**
 * The cluster of a member, and its last vote. Must be durable. Immutable; the array must not be changed.
 *
 * @param epoch the last epoch in which this member voted
 * @param votedFor the candidate; 0 for none
 * @param joined whether the directory belongs to a cluster yet
 * @param admitted whether this member's votes mean something: it was there when that cluster began, or
 *     was admitted later
 * @param clusterId the cluster; before it has joined, the one that this member would found
 * @param sessionKey 32 secret bytes, shared by the cluster, from which session passwords are derived
 */
public record Metadata(long epoch, int votedFor, boolean joined, boolean admitted, UUID clusterId, byte[] sessionKey) {

    /** {@return this with another vote} */
    public Metadata vote(long inEpoch, int candidate) {
        return new Metadata(inEpoch, candidate, joined, admitted, clusterId, sessionKey);
    }

    /** {@return this as a member of a cluster} */
    public Metadata joined(UUID cluster, byte[] key, boolean admitted) {
        return new Metadata(epoch, votedFor, true, admitted, cluster, key);
    }

    @Override
    public String toString() {
        return "Metadata[epoch=" + epoch + ", votedFor=" + votedFor + ", joined=" + joined + ", admitted=" + admitted
                + ", clusterId=" + clusterId + "]";
    }
}

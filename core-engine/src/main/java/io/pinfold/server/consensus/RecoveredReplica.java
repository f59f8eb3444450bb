package io.pinfold.server.consensus;

import java.util.UUID;

/**
 * The state that was recovered from the disk. Immutable, except for the log, which the replica owns from then on.
 *
 * @param cluster the cluster of the directory; of a new directory the one that it would found
 * @param joined whether the directory belongs to that cluster
 * @param admitted whether this member's votes mean something: it was there when its cluster began, or was admitted later
 * @param vote the last vote
 * @param membership the last one that the snapshot knows, or the configured one
 * @param membershipLogged whether the membership is from the snapshot
 * @param log the entries behind the restored state, known to be durable, not known to be committed
 * @param forcedOnceZxid the highest zxid that was ever durable here, which damage may have taken away since
 * @param configured the members that the configuration file lists; none for a server of its own
 * @param declaredNew whether the operator declared the ensemble new, so that a majority may begin it
 */
public record RecoveredReplica(
        UUID cluster,
        boolean joined,
        boolean admitted,
        Vote vote,
        ClusterMembership membership,
        boolean membershipLogged,
        ReplicatedLog log,
        long forcedOnceZxid,
        ClusterMembership configured,
        boolean declaredNew) {}

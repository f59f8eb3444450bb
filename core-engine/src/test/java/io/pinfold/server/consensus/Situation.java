package io.pinfold.server.consensus;

import java.util.List;

/**
 * Reduces the state of a cluster to features that tell interesting histories apart. Server IDs, zxids and epochs appear only as
 * comparisons, so the number of features is finite.
 */
final class Situation {
    private Situation() {}

    /** {@return one hash for each ordered pair of members, and one for the cluster as a whole} */
    static long[] features(SmallCluster cluster) {
        List<Integer> ids = cluster.installed();
        long[] members = new long[ids.size()];
        long[] features = new long[ids.size() * ids.size() + 1];
        long whole = 0;
        for (int i = 0; i < members.length; i++) {
            members[i] = member(cluster, ids.get(i));
            whole += Fingerprint.mix(0, outline(cluster, ids.get(i)));
        }
        for (int i = 0; i < members.length; i++) {
            for (int j = 0; j < members.length; j++) {
                long pair = i == j ? 0 : pair(cluster, ids.get(i), ids.get(j));
                features[i * members.length + j] = Fingerprint.mix(Fingerprint.mix(members[i], pair), 1);
            }
        }
        features[features.length - 1] = whole;
        return features;
    }

    /** The role, and the position of the log relative to what is committed. */
    private static long outline(SmallCluster cluster, int id) {
        SmallDisk disk = cluster.disk(id);
        ClusterMembership agreed = cluster.oracle.agreed();
        long bits = order(disk.lastZxid(), cluster.lastCommitted());
        bits = flag(bits, agreed != null && agreed.incarnationOf(id) == disk.incarnation);
        bits = flag(bits, disk.isDamaged());
        if (!cluster.isRunning(id)) {
            return bits * 8;
        }
        SmallMember member = cluster.member(id);
        bits = flag(bits, member.membership.equals(agreed));
        bits = flag(bits, cluster.oracle.isDeposed(member.api.epoch()));
        return bits * 8 + 1 + (member.ledEpoch != 0 ? 1 : member.api.role() == Role.CANDIDATE ? 2 : 0);
    }

    private static long member(SmallCluster cluster, int id) {
        long bits = flag(outline(cluster, id), cluster.disk(id).admitted);
        if (!cluster.isRunning(id)) {
            return bits;
        }
        SmallMember member = cluster.member(id);
        ClusterMembership membership = member.membership;
        bits = flag(bits, membership.isVoter(id));
        bits = flag(bits, membership.isJoint());
        bits = flag(bits, member.disk.joined);
        SmallDisk copy = cluster.keptCopy(id);
        bits = flag(bits, copy != null && cluster.configured().voters().size() == 1);
        bits = flag(bits, member.log.baseZxid() > member.disk.snapshotZxid);
        bits = flag(bits, membership.voters().size() == 2);
        bits = flag(bits, member.isChangeRequested);
        bits = flag(bits, member.api.isMembershipChanging());
        SmallMember.DiskJob job = member.diskWork.peek();
        return Fingerprint.mix(bits, job == null ? 0 : kind(job.command()));
    }

    private static long pair(SmallCluster cluster, int id, int peer) {
        SmallDisk own = cluster.disk(id);
        SmallDisk other = cluster.disk(peer);
        long bits = outline(cluster, peer) * 4 + order(own.lastZxid(), other.lastZxid());
        if (!cluster.isRunning(id)) {
            return bits;
        }
        SmallMember member = cluster.member(id);
        long recorded = member.membership.incarnationOf(peer);
        bits = flag(bits, recorded == other.incarnation);
        bits = flag(bits, recorded <= 0);
        bits = flag(bits, own.snapshotZxid > other.lastZxid());
        SmallMember.Link link = member.links.get(peer);
        if (link != null && link.wire().peek() instanceof SmallMember.Arrival arrival) {
            Message message = arrival.message();
            bits = flag(bits, message.epoch() < link.peer().api.epoch());
            return Fingerprint.mix(bits, kind(message));
        }
        return Fingerprint.mix(bits, link == null ? 0 : link.peer().hasEnded ? 1 : 2);
    }

    private static long order(long a, long b) {
        return a < b ? 0 : a == b ? 1 : 2;
    }

    private static long kind(Object value) {
        return value.getClass().getName().hashCode();
    }

    private static long flag(long bits, boolean isSet) {
        return bits * 2 + (isSet ? 1 : 0);
    }
}

package io.pinfold.server.consensus;

import java.util.List;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * States which losses an ensemble must survive, and which members must be able to serve. It counts majorities itself, so that a bug
 * in the replica's quorums cannot excuse a failure.
 */
final class FaultModel {
    private final SafetyOracle oracle;
    private final IntFunction<@Nullable SmallDisk> disks;
    private final IntPredicate isOutdated;

    /** @param isOutdated the members whose directory is an older copy that has not caught up yet */
    FaultModel(SafetyOracle oracle, IntFunction<@Nullable SmallDisk> disks, IntPredicate isOutdated) {
        this.oracle = oracle;
        this.disks = disks;
        this.isOutdated = isOutdated;
    }

    static FaultModel of(SmallCluster cluster) {
        return new FaultModel(cluster.oracle, cluster::disk, id -> {
            SmallDisk disk = cluster.disk(id);
            return disk != null && disk.lastZxid() < cluster.outdated.getOrDefault(id, 0L);
        });
    }

    /** {@return whether the matching members are a majority of the voters, and during a change also of the former voters} */
    static boolean isMajority(ClusterMembership membership, IntPredicate matches) {
        return voterSets(membership).stream().allMatch(voters -> count(voters, matches) > voters.size() / 2);
    }

    /** {@return whether the present members may decide} Only recorded directories count, except that one of two may be new. */
    static boolean isQuorum(ClusterMembership membership, IntPredicate present, IntPredicate recorded) {
        return voterSets(membership).stream().allMatch(voters -> {
            long counting = count(voters, present.and(recorded));
            return counting > voters.size() / 2 || (voters.size() == 2 && count(voters, present) == 2 && counting > 0);
        });
    }

    private static List<List<Integer>> voterSets(ClusterMembership membership) {
        return membership.isJoint()
                ? List.of(membership.voters(), membership.outgoing())
                : List.of(membership.voters());
    }

    private static long count(List<Integer> ids, IntPredicate matches) {
        return ids.stream().filter(matches::test).count();
    }

    /** {@return whether these members must elect a leader without the others} */
    boolean isSufficient(IntPredicate present) {
        return oracle.agreed() != null && survives(present, id -> false);
    }

    /** {@return whether the ensemble must survive that this member gets an empty directory} */
    boolean mayWipe(int id) {
        return isFoundedWithout(id) && survives(other -> other == id || !isDamaged(other), other -> other == id);
    }

    /** While no other disk has an entry, a new directory founds the ensemble again, and its epochs begin again. */
    private boolean isFoundedWithout(int id) {
        return oracle.inForce().stream()
                .flatMap(membership -> membership.voters().stream())
                .map(voter -> voter == id ? null : disks.apply(voter))
                .anyMatch(disk -> disk != null && disk.lastZxid() != 0);
    }

    /** {@return whether the ensemble must survive that this member loses the end of its log} */
    boolean mayDamage(int id) {
        return oracle.agreed() != null && survives(other -> other != id, other -> false);
    }

    /**
     * Each membership that is or may become committed needs a majority of present voters with the recorded, undamaged directory. Of
     * two voters, one may have a new directory. Until the first membership is committed, only founders count.
     */
    private boolean survives(IntPredicate present, IntPredicate wiped) {
        IntPredicate usable = id -> present.test(id) && (wiped.test(id) || !isDamaged(id));
        for (ClusterMembership membership : oracle.inForce()) {
            IntPredicate intact = id -> usable.test(id) && !wiped.test(id) && isRecorded(membership, id);
            for (List<Integer> voters : voterSets(membership)) {
                boolean isPair = oracle.agreed() != null
                        && voters.size() == 2
                        && count(voters, usable) == 2
                        && count(voters, intact) > 0;
                if (!isPair && count(voters, intact) <= voters.size() / 2) {
                    return false;
                }
            }
        }
        return !oracle.inForce().isEmpty();
    }

    /** {@return whether the only membership in force is committed, and names the directory of each voter} */
    boolean isSettled() {
        ClusterMembership agreed = oracle.agreed();
        return agreed != null
                && oracle.inForce().size() == 1
                && !agreed.isJoint()
                && agreed.voters().stream().allMatch(id -> isRecorded(agreed, id));
    }

    boolean isDamaged(int id) {
        SmallDisk disk = disks.apply(id);
        return disk != null && (disk.isDamaged() || isOutdated.test(id));
    }

    private boolean isRecorded(ClusterMembership membership, int id) {
        SmallDisk disk = disks.apply(id);
        return disk != null
                && (oracle.agreed() == null ? disk.admitted : disk.joined)
                && membership.incarnationOf(id) == disk.incarnation;
    }
}

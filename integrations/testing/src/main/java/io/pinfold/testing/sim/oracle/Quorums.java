package io.pinfold.testing.sim.oracle;

import io.pinfold.server.consensus.ClusterMembership;
import java.util.List;
import java.util.function.IntPredicate;

/** Counts majorities independently of the server, so that the invariants do not share a bug in its arithmetic. Stateless. */
final class Quorums {
    private Quorums() {}

    /** {@return whether the matching members are a majority of the voters and, during a change, of the former voters} */
    static boolean isQuorum(ClusterMembership membership, IntPredicate members) {
        return isMajority(membership.voters(), members)
                && (membership.outgoing().isEmpty() || isMajority(membership.outgoing(), members));
    }

    private static boolean isMajority(List<Integer> voters, IntPredicate members) {
        int count = 0;
        for (int voter : voters) {
            count += members.test(voter) ? 1 : 0;
        }
        return 2 * count > voters.size();
    }
}

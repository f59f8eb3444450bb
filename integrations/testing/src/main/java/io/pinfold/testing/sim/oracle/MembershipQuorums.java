package io.pinfold.testing.sim.oracle;

import io.pinfold.server.consensus.ClusterMembership;
import io.pinfold.wire.MalformedFrameException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Every quorum of a membership has a member in common with every quorum of the next one. */
final class MembershipQuorums implements Invariant {
    private @Nullable ClusterMembership last;

    @Override
    public void onEvent(SimEvent event, History history) {
        if (event instanceof SimEvent.ClusterCreated founded) {
            last = founded.membership();
        }
        Model.Step step = history.newStep();
        if (step == null || !ClusterMembership.isMembership(step.entry().payload())) {
            return;
        }
        try {
            ClusterMembership next = ClusterMembership.fromPayload(step.entry().payload());
            if (last != null && !intersect(last, next)) {
                throw violation("a quorum of " + last + " and one of " + next + " may have no member in common");
            }
            last = next;
        } catch (MalformedFrameException e) {
            throw violation("a membership cannot be read: " + e.getMessage());
        }
    }

    private static boolean intersect(ClusterMembership one, ClusterMembership other) {
        TreeSet<Integer> ids = new TreeSet<>(one.voters());
        ids.addAll(one.outgoing());
        ids.addAll(other.voters());
        ids.addAll(other.outgoing());
        List<Integer> all = new ArrayList<>(ids);
        for (int set = 0; set < 1 << all.size(); set++) {
            int chosen = set;
            boolean inside = Quorums.isQuorum(one, id -> (chosen >> all.indexOf(id) & 1) == 1);
            boolean outside = Quorums.isQuorum(other, id -> (chosen >> all.indexOf(id) & 1) == 0);
            if (inside && outside) {
                return false;
            }
        }
        return true;
    }
}

package io.pinfold.server.engine.stats;

import io.pinfold.server.consensus.ReplicaStatus;
import java.util.ArrayDeque;
import java.util.List;

/** The recent leaders, as far as this member knew them. Confined to the node loop. */
public final class LeadershipHistory {
    private static final int MOST = 100;

    private final ArrayDeque<LeaderPeriod> terms = new ArrayDeque<>();

    /** This member may have found a leader, or lost it. */
    public void changed(int leader, long epoch, ReplicaStatus status, long nowNanos) {
        LeaderPeriod last = terms.peekLast();
        if (last != null && last.leader() == leader && (leader == 0 || last.epoch() == epoch)) {
            return;
        }
        String reason = leader == 0 && last != null ? status.whyLost(last.leader()) : "";
        terms.add(new LeaderPeriod(nowNanos, leader, epoch, reason, status.succession()));
        if (terms.size() > MOST) {
            terms.remove();
        }
    }

    public List<LeaderPeriod> terms() {
        return List.copyOf(terms);
    }
}

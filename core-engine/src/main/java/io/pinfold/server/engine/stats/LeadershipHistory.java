package io.pinfold.server.engine.stats;

import io.pinfold.server.consensus.ReplicaStatus.Succession;
import java.util.ArrayDeque;
import java.util.List;

/** The recent leaders, as far as this member knew them. Confined to the node loop. */
public final class LeadershipHistory {
    private static final int MOST = 100;

    private final ArrayDeque<LeaderPeriod> terms = new ArrayDeque<>();

    /** This member may have found a leader, or lost it. */
    public void changed(int leader, long epoch, Succession succession, boolean isLinkedWithLast, long nowNanos) {
        LeaderPeriod last = terms.peekLast();
        if (last != null && last.leader() == leader && (leader == 0 || last.epoch() == epoch)) {
            return;
        }
        String reason = "";
        if (leader == 0 && last != null) {
            reason = isLinkedWithLast
                    ? "member " + last.leader() + " was silent or stepped down"
                    : "the connection to member " + last.leader() + " was lost";
        }
        terms.add(new LeaderPeriod(nowNanos, leader, epoch, reason, succession));
        if (terms.size() > MOST) {
            terms.remove();
        }
    }

    /** {@return the last leader; 0 if there was none} */
    public int last() {
        LeaderPeriod last = terms.peekLast();
        return last == null ? 0 : last.leader();
    }

    public List<LeaderPeriod> terms() {
        return List.copyOf(terms);
    }
}

package io.pinfold.server.consensus;

import io.pinfold.server.consensus.Violation.Property;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Checks the steps of the safety argument in the package description. Breaking one of them loses data only after several more faults,
 * so a search reaches the broken step much earlier than the loss.
 */
final class RuleMonitor {
    private record Sync(SmallMember leader, long token) {}

    private final SmallCluster cluster;
    /** The voter's end of each link over which a vote was requested. */
    private final Set<SmallMember.Link> requested = Collections.newSetFromMap(new IdentityHashMap<>());
    /** The members that the leader has heard since each pending sync. */
    private final Map<Sync, Set<Integer>> heard = new HashMap<>();
    /** The processes that were running when each leader's change was requested, or have started since. */
    private final IdentityHashMap<SmallMember, Set<Integer>> alive = new IdentityHashMap<>();

    private final Set<Long> named = new HashSet<>();
    private boolean isUndisturbed = true;

    RuleMonitor(SmallCluster cluster) {
        this.cluster = cluster;
    }

    /** A process has ended or a link has broken. */
    void onFault() {
        isUndisturbed = false;
    }

    void onStarted(int id) {
        alive.values().forEach(ids -> ids.add(id));
    }

    void onChangeRequested(SmallMember leader) {
        if (!leader.isChangeRequested) {
            alive.put(leader, new HashSet<>(cluster.running()));
        }
    }

    void onReceived(int from, SmallMember to, Message message) {
        if (message instanceof Message.VoteRequest request && !request.pre()) {
            requested.add(to.links.get(from));
        }
        heard.forEach((sync, ids) -> {
            if (sync.leader == to) {
                ids.add(from);
            }
        });
    }

    void onSent(SmallMember from, SmallMember.Link link, Message message) {
        if (message instanceof Message.VoteReply reply && reply.granted() && !reply.pre()) {
            require(
                    requested.contains(link),
                    () -> "member " + from.id + " grants a vote that was not requested over this link");
        }
    }

    void onEvent(SmallMember member, SafetyOracle.Event event) {
        if (event instanceof SafetyOracle.Proposed proposal) {
            onProposed(member, proposal.membership());
        } else if (event instanceof SafetyOracle.Admitted) {
            require(
                    named.contains(member.disk.incarnation),
                    () -> "member " + member.id + " takes a vote that no membership gives to its directory");
        } else if (event instanceof SafetyOracle.ReadRequested read) {
            heard.put(new Sync(member, read.token()), new HashSet<>(Set.of(member.id)));
        } else if (event instanceof SafetyOracle.ReadConfirmed read
                && heard.containsKey(new Sync(member, read.token()))) {
            Set<Integer> ids = heard.remove(new Sync(member, read.token()));
            require(
                    FaultModel.isMajority(member.membership, ids::contains),
                    () -> "member " + member.id + " confirms a sync before a majority has answered");
        }
    }

    private void onProposed(SmallMember leader, ClusterMembership next) {
        Supplier<String> what = () -> "member " + leader.id + " appends " + Told.membership(next);
        next.members().forEach(member -> named.add(member.incarnation()));
        if (isUndisturbed && cluster.oracle.inForce().isEmpty()) {
            require(next.voters().stream().allMatch(next::hasVote), () -> what.get() + ", which omits a founder");
        }
        if (!next.isJoint()) {
            return;
        }
        for (int id : next.voters()) {
            SmallMember.Link link = leader.links.get(id);
            require(
                    leader.membership.isVoter(id)
                            || link == null
                            || link.peer().disk.incarnation == next.incarnationOf(id),
                    () -> what.get() + " with a former directory of member " + id);
        }
        require(
                !alive.containsKey(leader) || FaultModel.isMajority(next, alive.get(leader)::contains),
                () -> what.get() + ", which needs a member that has been down since before the request");
    }

    private static void require(boolean holds, Supplier<String> detail) {
        if (!holds) {
            throw new Violation(Property.RULE, detail.get());
        }
    }
}

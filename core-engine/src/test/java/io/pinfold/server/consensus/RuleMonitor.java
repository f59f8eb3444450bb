package io.pinfold.server.consensus;

import io.pinfold.server.consensus.Violation.Property;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Checks the steps of the safety argument in the package description. Breaking one of them loses data only after several more faults,
 * so a search reaches the broken step much earlier than the loss.
 */
final class RuleMonitor {
    private record Sync(SmallMember leader, long token) {}

    private record Term(SmallMember member, long epoch) {}

    private final SmallCluster cluster;
    /** The directory that each vote came from, by server ID. */
    private final Map<Term, Map<Integer, Long>> votes = new HashMap<>();
    /** The highest round of the leader that each follower has received. */
    private final Map<Term, Long> rounds = new HashMap<>();
    /** The end of the leader's log when each pending sync was requested. */
    private final Map<Sync, Long> logEnds = new HashMap<>();
    /** The voter's end of each link over which a vote was requested. */
    private final Set<SmallMember.Link> requested = Collections.newSetFromMap(new IdentityHashMap<>());
    /** The leader's end of each link over which the follower has replied. */
    private final Set<SmallMember.Link> answered = Collections.newSetFromMap(new IdentityHashMap<>());
    /** The pending syncs that had been requested when each reply was sent. A reply that was already under way confirms nothing. */
    private final IdentityHashMap<Message, Set<Sync>> answers = new IdentityHashMap<>();
    /** The members whose answers to each pending sync have arrived. */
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
        if (message instanceof Message.VoteReply reply
                && reply.granted()
                && !reply.pre()
                && to.links.containsKey(from)) {
            votesFor(to, reply.epoch()).put(from, to.links.get(from).peer().disk.incarnation);
        }
        if (message instanceof Message.Append append) {
            rounds.merge(new Term(to, append.epoch()), append.round(), Math::max);
        }
        if (message instanceof Message.AppendReply) {
            answered.add(to.links.get(from));
        }
        Set<Sync> earlier = Objects.requireNonNullElse(answers.remove(message), Set.of());
        heard.forEach((sync, ids) -> {
            if (sync.leader == to && earlier.contains(sync)) {
                ids.add(from);
            }
        });
    }

    void onSent(SmallMember from, SmallMember.Link link, Message message) {
        if (message instanceof Message.VoteReply reply && reply.granted() && !reply.pre()) {
            require(
                    requested.contains(link),
                    () -> "member " + from.id + " grants a vote that was not requested over this link");
        } else if (message instanceof Message.AppendReply reply) {
            if (!heard.isEmpty()) {
                answers.put(message, Set.copyOf(heard.keySet()));
            }
            require(
                    reply.round() <= rounds.getOrDefault(new Term(from, reply.epoch()), 0L),
                    () -> "member " + from.id + " answers a round that the leader of its epoch has not begun");
        } else if (message instanceof Message.SnapshotBlock) {
            require(
                    answered.contains(link),
                    () -> "member " + from.id + " sends a snapshot to a member that may still ignore it");
        }
    }

    void onEvent(SmallMember member, SafetyOracle.Event event) {
        if (event instanceof SafetyOracle.Proposed proposal) {
            onProposed(member, proposal.membership());
        } else if (event instanceof SafetyOracle.Elected elected) {
            onElected(member, votesFor(member, elected.epoch()));
        } else if (event instanceof SafetyOracle.Admitted) {
            require(
                    named.contains(member.disk.incarnation),
                    () -> "member " + member.id + " takes a vote that no membership gives to its directory");
        } else if (event instanceof SafetyOracle.ReadRequested read) {
            heard.put(new Sync(member, read.token()), new HashSet<>(Set.of(member.id)));
            logEnds.put(new Sync(member, read.token()), member.api.lastZxid());
        } else if (event instanceof SafetyOracle.ReadConfirmed read
                && heard.containsKey(new Sync(member, read.token()))) {
            Set<Integer> ids = heard.remove(new Sync(member, read.token()));
            require(
                    FaultModel.isMajority(member.membership, ids::contains),
                    () -> "member " + member.id + " confirms a sync before a majority has answered");
            // The engine holds back a rejection until its confirmation, and must send it before the replies to later
            // writes.
            require(
                    member.appliedZxid <= logEnds.get(new Sync(member, read.token())),
                    () -> "member " + member.id + " commits a later entry before it confirms a sync");
        }
    }

    private Map<Integer, Long> votesFor(SmallMember candidate, long epoch) {
        return votes.computeIfAbsent(
                new Term(candidate, epoch), first -> new HashMap<>(Map.of(candidate.id, candidate.disk.incarnation)));
    }

    /** Before the first membership, members count votes of directories that are not recorded. */
    private static void onElected(SmallMember leader, Map<Integer, Long> votes) {
        ClusterMembership membership = leader.membership;
        boolean countsAll = membership.members().stream().allMatch(member -> member.incarnation() == 0);
        require(
                FaultModel.isQuorum(
                        membership,
                        votes::containsKey,
                        id -> countsAll || membership.incarnationOf(id) == votes.get(id)),
                () -> "member " + leader.id + " leads " + Told.membership(membership) + " with the votes of " + votes);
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

package io.pinfold.server.consensus;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The role of a member with an empty data directory. If a peer has data, this member joins its cluster, and votes only when the
 * membership lists it. If the peers belong to several clusters, an address is wrong, and it joins none. Otherwise a new cluster
 * begins when all voters are up and none has data. If fewer were enough, a majority with lost disks could begin a new cluster
 * without the old data. A majority is enough if the operator declared on each of its members that the ensemble is new.
 *
 * <p>A member whose configuration lists no other voters first waits whether some know it all the same: they may have been added since.
 * It also waits for observers, because they may belong to an ensemble whose voters are others by now.
 */
final class BootstrapState extends RoleState {
    /** How long it waits for links to all members before it joins a cluster: one of them may belong to another. */
    private static final int JOINING_ELECTIONS = 4;

    /** How long a majority waits for links to others, in election timeouts: all must choose the same first member. */
    private static final int SETTLING_ELECTIONS = 2;

    /** How long it waits for members with lower numbers, because the lowest is the first member. */
    private static final int LOWER_ELECTIONS = 15;

    /** How long it waits for members that may have data; members try to link every half second, or after one second. */
    private static final int UNKNOWN_ELECTIONS = 10;

    private final long enteredNanos;
    /** A member of an ensemble to which this member does not belong, though one of the two knows the other; 0 if there is none. */
    private int otherEnsemble;

    /** Peers that lead a cluster, though they may have had no data when they were linked. */
    private final Set<Integer> leading = new TreeSet<>();

    /** A peer that had data. This member begins nothing new any more, even if that one is down by now. */
    private int dataSeenAt;

    private boolean adopting;
    /** Since when a majority of members is up that the operator declared new. */
    private long majoritySinceNanos = Long.MAX_VALUE;

    BootstrapState(Replica replica) {
        super(replica);
        this.enteredNanos = replica.now;
    }

    @Override
    Role role() {
        return Role.FOUNDING;
    }

    @Override
    void advance() {
        joinOrFound();
    }

    @Override
    long nextDeadlineNanos() {
        List<Integer> withData = withData();
        if (!adopting && !withData.isEmpty() && isOneCluster(withData)) {
            return joinsNanos();
        }
        if (adopting || dataSeenAt != 0 || otherEnsemble != 0) {
            return Long.MAX_VALUE;
        }
        return allVotersFound() ? Math.max(replica.now, unknownNanos()) : beginsNanos();
    }

    @Override
    void onPeerDown(int peer, boolean closed) {
        leading.remove(peer);
        joinOrFound();
    }

    @Override
    void onPeerUp(int peer) {
        joinOrFound();
    }

    /** A leader has a history, though it may have had none when it was linked with. */
    void onMessage(int from, Message message) {
        PeerHello hello = replica.link(from);
        if (adopting || hello == null || !(message instanceof Message.Append)) {
            return;
        }
        if (hello.joined()) {
            if (leading.add(from)) {
                joinOrFound();
            }
        } else {
            replica.effects.relink(from); // a new greeting names its cluster
        }
    }

    /** A peer belongs to an ensemble, and one of the two does not know the other. */
    void onOtherEnsemble(int peer) {
        otherEnsemble = peer;
    }

    /** {@return what keeps this member from joining or beginning a cluster, for operators; empty if it only waits for other voters} */
    String obstacle() {
        List<Integer> withData = withData();
        if (!withData.isEmpty() && !isOneCluster(withData)) {
            return "the members " + withData
                    + " belong to different ensembles: correct their addresses in the configuration, and start this one again";
        }
        if (dataSeenAt != 0) {
            return "it copies the data of the others: it needs member " + dataSeenAt + " or another one that has them";
        }
        if (otherEnsemble == 0) {
            return "";
        }
        return replica.membership().find(otherEnsemble) == null
                ? "member " + otherEnsemble
                        + " belongs to an ensemble that knows this member, but is not in its configuration: list all members there, and start"
                        + " this one again"
                : "member " + otherEnsemble
                        + " belongs to an ensemble that does not know this member: it joins when the configuration files"
                        + " of the members list it and they have been restarted one at a time, or when reconfig -add adds it";
    }

    private void joinOrFound() {
        if (adopting) {
            return;
        }
        List<Integer> withData = withData();
        if (!withData.isEmpty()) {
            dataSeenAt = withData.get(0);
            if (isOneCluster(withData) && joinsNanos() <= replica.now) {
                joinCluster(withData.get(0), false);
            }
            return;
        }
        if (dataSeenAt != 0 || otherEnsemble != 0) {
            return; // this member has lost its data, and must not begin anew beside those that have them
        }
        majoritySinceNanos = isNewMajority() ? Math.min(majoritySinceNanos, replica.now) : Long.MAX_VALUE;
        if (allVotersFound() && unknownNanos() <= replica.now || beginsNanos() <= replica.now) {
            replica.beganAlone = listsNoOthers();
            joinCluster(bootstrapVoter(), true);
        }
    }

    private List<Integer> withData() {
        return replica.links.entrySet().stream()
                .filter(link -> link.getValue().history() || leading.contains(link.getKey()))
                .map(Map.Entry::getKey)
                .toList();
    }

    private boolean isOneCluster(List<Integer> peers) {
        return peers.stream()
                        .map(peer -> replica.links.get(peer).cluster())
                        .distinct()
                        .count()
                == 1;
    }

    /** {@return when all members had the time to link, or now if all are linked} */
    private long joinsNanos() {
        boolean allLinked = replica.membership().members().stream().allMatch(member -> replica.isUp(member.id()));
        return allLinked ? replica.now : enteredNanos + JOINING_ELECTIONS * replica.options.electionNanos();
    }

    /** {@return when it is likely that no other member has data} */
    private long unknownNanos() {
        return listsNoOthers() || lacksObserver()
                ? enteredNanos + UNKNOWN_ELECTIONS * replica.options.electionNanos()
                : replica.now;
    }

    private boolean lacksObserver() {
        return !replica.declaredNew
                && replica.membership().members().stream()
                        .anyMatch(member -> member.observer() && !replica.links.containsKey(member.id()));
    }

    /** {@return whether this member lists no other voters} Some may have been added since its configuration was written. */
    private boolean listsNoOthers() {

        ClusterMember listed = replica.membership().find(replica.self);
        return replica.membership().voters().equals(List.of(replica.self))
                && listed != null
                && !listed.host().isEmpty()
                && !replica.declaredNew;
    }

    private boolean isNewMajority() {
        return replica.declaredNew
                && replica.membership().isVoter(replica.self)
                && replica.membership().isQuorum(this::isNew);
    }

    private boolean isNew(int id) {
        PeerHello hello = replica.link(id);
        return id == replica.self || hello != null && hello.declaredNew();
    }

    /** {@return when a majority of new members begins without the others} */
    private long beginsNanos() {
        if (majoritySinceNanos == Long.MAX_VALUE) {
            return Long.MAX_VALUE;
        }
        boolean lowest = bootstrapVoter() == replica.membership().voters().get(0);
        return majoritySinceNanos + replica.options.electionNanos() * (lowest ? SETTLING_ELECTIONS : LOWER_ELECTIONS);
    }

    /** {@return whether this member is a voter, and all others are linked} */
    private boolean allVotersFound() {
        List<Integer> voters = replica.membership().voters();
        return voters.contains(replica.self) && voters.stream().allMatch(replica::isUp);
    }

    /** {@return the member whose cluster it becomes: one that is already there, else the lowest} */
    private int bootstrapVoter() {
        int lowest = replica.self;
        for (Map.Entry<Integer, PeerHello> link : replica.links.entrySet()) {
            boolean voter = replica.membership().isVoter(link.getKey());
            if (voter && link.getValue().joined()) {
                return link.getKey();
            }
            if (voter && link.getKey() < lowest) {
                lowest = link.getKey();
            }
        }
        return lowest;
    }

    private void joinCluster(int from, boolean admitted) {
        adopting = true;
        PeerHello hello = replica.link(from);
        if (hello == null) {
            replica.effects.joinCluster(0, replica.cluster, admitted);
        } else {
            replica.effects.joinCluster(from, hello.cluster(), admitted);
        }
    }
}

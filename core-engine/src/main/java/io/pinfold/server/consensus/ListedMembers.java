package io.pinfold.server.consensus;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Compares the members in the configuration files with the agreed ones. The files add members if those of all voters that are up list
 * the same new ones, but never one that reconfig has removed. Every other change needs a {@link FileAgreement}. Confined to its {@link
 * Replica}.
 */
final class ListedMembers {

    private final int self;
    private final ClusterMembership configured;
    private final MembershipHistory memberships;
    private final Map<Integer, PeerHello> links;
    private final FileAgreement files;
    /** The host under which a peer knows this member; empty until one has said so. */
    String ownHost = "";

    ListedMembers(
            int self,
            ClusterMembership configured,
            MembershipHistory memberships,
            Map<Integer, PeerHello> links,
            FileAgreement files) {
        this.self = self;
        this.configured = configured;
        this.memberships = memberships;
        this.links = links;
        this.files = files;
    }

    /** {@return the members that are new in the files of all voters; none while a voter that is up lists others} */
    List<ClusterMember> joining() {
        List<ClusterMember> added = added();
        return added.stream().allMatch(member -> unaware(member).isEmpty() && isKnownToMajority(member))
                ? added
                : List.of();
    }

    /** {@return the new voters, if all of them are up and about to become members; this one may be among them} */
    List<Integer> aboutToVote() {
        List<Integer> voters = joining().stream()
                .filter(member -> !member.observer())
                .map(ClusterMember::id)
                .toList();
        return voters.stream().allMatch(this::isUp) ? voters : List.of();
    }

    /**
     * {@return whether this member's file lists voters that are not agreed on, but may have data} Then this member's data directory may be a
     * copy from an earlier time.
     */
    boolean mayHaveVotersWithData() {
        return added().stream().anyMatch(member -> !member.observer() && !hasNoData(member.id()));
    }

    private boolean hasNoData(int id) {
        PeerHello hello = links.get(id);
        return hello != null && !hello.joined();
    }

    private boolean isUp(int id) {
        return id == self || links.get(id) != null;
    }

    /** {@return this member as its file lists it, if it was a server of its own until now and has no address for peers yet} */
    ClusterMember withAddress(ClusterMember own) {
        ClusterMember listed = configured.find(self);
        return listed == null || !own.host().isEmpty() ? own : listed.withIncarnation(own.incarnation());
    }

    /** {@return the membership as the leader may publish it} A member that lists itself as 0.0.0.0 gets the host that others use. */
    ClusterMembership published(ClusterMembership membership) {
        return membership.withoutWildcards(id -> {
            ClusterMember listed = configured.find(id);
            String host = listed == null ? "" : listed.host();
            return id == self && ClusterMember.isWildcard(host) ? ownHost : host;
        });
    }

    /**
     * {@return how this member's file differs from the agreed members, as one sentence without a full stop; empty if it does not}
     */
    String difference() {
        ClusterMembership agreed = memberships.current();
        if (configured.members().isEmpty() || !memberships.isLogged()) {
            return "";
        }
        boolean followsFiles = files.own().hasLines();
        boolean isReducing = followsFiles && files.isReducing(files.own());
        String otherwise = followsFiles
                ? "put the same line into the files of all members and restart them one at a time"
                : "change the member with reconfig -add";
        List<String> parts = new ArrayList<>();
        for (ClusterMember member : configured.members()) {
            ClusterMember known = agreed.find(member.id());
            if (agreed.removed().contains(member.id())) {
                parts.add("server." + member.id()
                        + " is listed, but was removed from the ensemble: delete the line, or add the"
                        + " member again with reconfig -add");
            } else if (known == null || !agreed.isMember(member.id())) {
                parts.add("server." + member.id() + " is listed, but is no member yet"
                        + (isReducing ? "" : ": " + obstacle(member)));
            } else if (known.observer() != member.observer()
                    || !isSameHost(known.host(), member.host())
                    || known.peerPort() != member.peerPort()) {
                parts.add("server." + member.id() + " is listed as " + value(member) + ", but agreed on as "
                        + value(known) + ": correct the line, or " + otherwise);
            } else if (member.id() == self
                    && !known.clients().isEmpty()
                    && !known.clientHost().equals(member.clientHost())) {
                parts.add("server." + member.id() + " is listed as " + value(member) + ", but agreed on as "
                        + value(known) + ": this member serves clients at the address in its file until you correct the"
                        + " line and restart it; or " + otherwise);
            }
        }
        for (ClusterMember member : agreed.members()) {
            if (configured.find(member.id()) == null && agreed.isMember(member.id())) {
                parts.add("server." + member.id() + " is a member, but is not listed: add the line " + member.line()
                        + (followsFiles
                                ? ", or delete it from the files of all members"
                                : ", or remove the member with reconfig -remove " + member.id()));
            }
        }
        if (isReducing) {
            parts.add("the members do not change to this list yet: " + files.obstacle(files.own()));
        }
        return String.join("; ", parts);
    }

    private String obstacle(ClusterMember member) {
        List<Integer> unaware = unaware(member);
        if (!unaware.isEmpty()) {
            return "it joins when the configuration files of the members " + unaware
                    + " list it, too, and they were restarted";
        }
        List<Integer> down = added().stream()
                .filter(other -> !other.observer() && !isUp(other.id()))
                .map(ClusterMember::id)
                .toList();
        return down.isEmpty() ? "it joins when it has all data" : "it joins when the members " + down + " are up";
    }

    private static boolean isSameHost(String agreed, String listed) {
        return agreed.equals(listed) || ClusterMember.isWildcard(agreed) || ClusterMember.isWildcard(listed);
    }

    private static String value(ClusterMember member) {
        String line = member.line();
        return line.substring(line.indexOf('=') + 1);
    }

    /** {@return the members in this member's file that are neither agreed on nor removed} */
    List<ClusterMember> added() {
        ClusterMembership agreed = memberships.current();
        return configured.members().stream()
                .filter(member ->
                        !agreed.isMember(member.id()) && !agreed.removed().contains(member.id()))
                .toList();
    }

    /** {@return the voters that are up and do not list a member} */
    private List<Integer> unaware(ClusterMember member) {
        return memberships.current().voters().stream()
                .filter(id -> links.get(id) != null && !lists(id, member))
                .toList();
    }

    private boolean isKnownToMajority(ClusterMember member) {
        return memberships.current().isQuorum(id -> lists(id, member));
    }

    private boolean lists(int id, ClusterMember member) {
        PeerHello hello = links.get(id);
        return id == self || hello != null && hello.configured().lists(member);
    }
}

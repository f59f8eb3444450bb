package io.pinfold.server.engine.members;

import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.consensus.ClusterMembership;
import io.pinfold.server.consensus.PeerHello;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Who may link with this member: those on whom the members agreed, and those in its configuration file that were not removed.
 * {@link PeerAdmission} applies these rules. Confined to the node loop.
 *
 * <p>A member that was down while the others changed may know none of the present voters, although they need its vote. So while it has
 * no leader, it also admits a member of its cluster whose log is ahead of its own, and everyone that a linked member reports. A member
 * that lacks a committed change is always behind those that have it.
 */
public final class KnownMembers {
    /** One end of a link, at the time of the handshake. */
    public record Peer(int id, PeerHello state, long lastZxid) {}

    private final ClusterMembership configured;
    /** Where the configuration file says that members may be found as well. */
    private final List<ClusterMember> elsewhere;

    private final Map<Integer, ClusterMembership> reports = new TreeMap<>();
    private ClusterMembership agreed;

    /** @param configured the members in the configuration file */
    public KnownMembers(ClusterMembership configured) {
        this(configured, List.of());
    }

    /** @param elsewhere further addresses of the configured members */
    public KnownMembers(ClusterMembership configured, List<ClusterMember> elsewhere) {
        this.configured = configured;
        this.elsewhere = elsewhere;
        this.agreed = configured;
    }

    /** These are the members now. */
    public void agree(ClusterMembership current) {
        agreed = current;
    }

    /** {@return the members on which all agreed} */
    public ClusterMembership agreed() {
        return agreed;
    }

    /** {@return the members in the configuration file} */
    public ClusterMembership configured() {
        return configured;
    }

    /** Keeps what a linked member says, until the link ends. */
    public void report(int by, ClusterMembership members) {
        reports.put(by, members);
    }

    /** The link to a member ended. */
    public void forgetReport(int by) {
        reports.remove(by);
    }

    /** {@return the numbers of all members to which this one connects} */
    public List<Integer> listed() {
        List<Integer> ids = new ArrayList<>();
        for (ClusterMembership source : List.of(agreed, configured)) {
            source.members().stream()
                    .map(ClusterMember::id)
                    .filter(id -> !ids.contains(id) && isListed(id))
                    .forEach(ids::add);
        }
        return ids;
    }

    /** {@return whether a number is that of a member, whatever others report} */
    public boolean isListed(int id) {
        return agreed.find(id) != null || configured.find(id) != null && !wasRemoved(id);
    }

    private boolean wasRemoved(int id) {
        return agreed.removed().contains(id);
    }

    /** {@return whether a link with this number may stay} The leader may be new, and about to say that it is a member. */
    public boolean isMember(int id, int leader) {
        return isListed(id) || id == leader || !reported(id, leader).isEmpty();
    }

    /**
     * {@return whether a caller gets a link}
     *
     * @param own this member
     * @param leader the leader of this member; 0 if it has none
     */
    public boolean admits(Peer caller, Peer own, int leader) {
        return isMember(caller.id(), leader) || mayKnowMore(caller, own, leader);
    }

    /** {@return whether a caller may have a change of the membership that this member lacks and no leader is going to send} */
    public boolean mayKnowMore(Peer caller, Peer own, int leader) {
        return leader == 0
                && caller.lastZxid() > own.lastZxid()
                && caller.state().history()
                && own.state().joined()
                && own.state().cluster().equals(caller.state().cluster());
    }

    /** {@return why a caller is not admitted, for the operators of both} */
    public String refusal(Peer caller) {
        int id = caller.id();
        if (wasRemoved(id)) {
            return "member " + id + " was removed from the ensemble; add it again with reconfig -add, or stop it";
        }
        return caller.state().history()
                ? "member " + id
                        + " has data, but is not known here; if it was removed, stop it. Otherwise, unless this member is"
                        + " still catching up, add it with reconfig -add, or list it in the configuration files of the members"
                        + " and restart them"
                : "the ensemble has no member " + id + " yet, so it waits without data; add it with reconfig -add, or"
                        + " list it in the configuration files of the members and restart them";
    }

    /** {@return all entries that have an address: the agreed ones, then the configured ones} A member can have several. */
    public List<ClusterMember> entries() {
        return Stream.of(agreed.members(), configured.members(), elsewhere)
                .flatMap(List::stream)
                .filter(member -> !member.host().isEmpty())
                .toList();
    }

    /** {@return the entries of one member; those with a wildcard host only if it has no others} */
    public List<ClusterMember> addresses(int id) {
        List<ClusterMember> all =
                entries().stream().filter(member -> member.id() == id).toList();
        List<ClusterMember> real = all.stream()
                .filter(member -> !ClusterMember.isWildcard(member.host()))
                .toList();
        return real.isEmpty() ? all : real;
    }

    /** {@return the agreed members as peers are told of them} From this, a member that lists itself as 0.0.0.0 learns its host. */
    public ClusterMembership told() {
        return agreed.withoutWildcards(id -> addresses(id).get(0).host());
    }

    /** {@return the entries that linked members report for a member; none while this one has a leader} */
    public List<ClusterMember> reported(int id, int leader) {
        return reports.values().stream()
                .flatMap(report -> report.members().stream())
                .filter(member ->
                        leader == 0 && member.id() == id && !member.host().isEmpty())
                .toList();
    }
}

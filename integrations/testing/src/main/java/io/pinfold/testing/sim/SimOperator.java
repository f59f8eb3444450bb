package io.pinfold.testing.sim;

import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.consensus.ClusterMembership;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Administers a simulated ensemble as an operator does: changes its voters, files and leader. Confined to the simulation thread. */
public final class SimOperator {
    /** No host whose name ends with this can be reached. */
    public static final String UNKNOWN_DOMAIN = ".invalid";

    private final SimCluster cluster;
    /** The lines of the members that have moved. */
    private final Map<Integer, ClusterMember> moved = new TreeMap<>();

    /**
     * Creates an operator.
     *
     * @param cluster the simulated ensemble
     */
    public SimOperator(SimCluster cluster) {
        this.cluster = cluster;
    }

    /**
     * Tells the leader, if there is one, to change the voters.
     *
     * @param voters the numbers of the new voters
     */
    public void changeVoters(List<Integer> voters) {
        SimMember leader = cluster.leader();
        if (leader == null) {
            return;
        }
        List<ClusterMember> wanted = new ArrayList<>();
        for (int id : voters) {
            ClusterMember known = leader.engine().membership().find(id);
            wanted.add(known == null ? line(id) : known);
        }
        leader.turn(() -> leader.engine().changeMembership(ClusterMembership.of(wanted)));
    }

    /**
     * Tells a member before its start that its ensemble is new.
     *
     * @param member its number
     */
    public void declareNew(int member) {
        cluster.host(member).declareNew();
    }

    /**
     * Changes the configuration file of a member, which reads it at its next start.
     *
     * @param member its number
     * @param voters the members that the file lists
     */
    public void configure(int member, List<Integer> voters) {
        cluster.host(member)
                .configure(ClusterMembership.of(voters.stream().map(this::line).toList()));
    }

    /**
     * Changes the configuration file of a member like {@link #configure}, but with unusable host names.
     *
     * @param member its number
     * @param voters the members that the file lists
     * @param mistyped those of them whose host is in the {@link #UNKNOWN_DOMAIN}
     */
    public void misconfigure(int member, List<Integer> voters, List<Integer> mistyped) {
        cluster.host(member)
                .configure(ClusterMembership.of(voters.stream()
                        .map(this::line)
                        .map(line -> mistyped.contains(line.id()) ? line.withHost(line.host() + UNKNOWN_DOMAIN) : line)
                        .toList()));
    }

    /**
     * Gives a member another host in the configuration files that are written from now on.
     *
     * @param member its number
     * @return the new host
     */
    public String move(int member) {
        moved.put(member, line(member).withHost("moved-" + line(member).host()));
        return line(member).host();
    }

    private ClusterMember line(int member) {
        return moved.getOrDefault(member, SimCluster.member(member));
    }

    /**
     * Tells a member to transfer its leadership, if it leads.
     *
     * @param member its number
     */
    public void handOver(int member) {
        SimMember life = cluster.host(member).life();
        if (life != null) {
            life.turn(() -> life.engine().transferLeadership());
        }
    }

    /**
     * Copies the data directory of a member, as a snapshot of its volume does.
     *
     * @param member its number
     */
    public void copyDirectory(int member) {
        cluster.host(member).copyDisk();
    }

    /**
     * Puts the last copy of a member's data directory in its place. The member must not run.
     *
     * @param member its number
     * @return whether there is a copy
     */
    public boolean restoreDirectory(int member) {
        return cluster.host(member).mountCopy();
    }

    /**
     * Puts a copy of another member's data directory in place of that of a member, which must not run.
     *
     * @param member its number
     * @param source the number of the other one
     */
    public void copyDirectoryFrom(int member, int source) {
        cluster.host(member).mountCopyOf(cluster.host(source));
    }

    /**
     * Starts a member that does not run with a wrong number in its {@code myid}.
     *
     * @param member its number
     * @param wrong the number in the file
     * @return why it does not start; empty if it would
     */
    public String refusalAs(int member, int wrong) {
        return cluster.host(member).refusalAs(wrong);
    }
}

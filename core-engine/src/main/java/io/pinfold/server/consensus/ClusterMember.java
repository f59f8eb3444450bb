package io.pinfold.server.consensus;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A member of the cluster, with its addresses and its data directory. Immutable.
 *
 * @param id number, 1 to 254
 * @param incarnation the data directory whose votes and acknowledgements count; 0 while that is not known
 * @param observer whether it only ever learns
 * @param host host name or address for peers
 * @param peerPort port for peers
 * @param electionPort kept because Apache ZooKeeper's format has it; nothing listens there
 * @param clients where clients connect, as {@code [[host:]port][;[host:]securePort]}; empty when not known
 */
public record ClusterMember(
        int id, long incarnation, boolean observer, String host, int peerPort, int electionPort, String clients) {
    /** Instead of a data directory: no directory of this voter counts. Stored memberships can also have 0 for that. */
    static final long NO_DIRECTORY = -1;

    /** {@return this member with another data directory} */
    public ClusterMember withIncarnation(long other) {
        return new ClusterMember(id, other, observer, host, peerPort, electionPort, clients);
    }

    /** {@return this member as an observer, or as a participant} */
    public ClusterMember withRole(boolean isObserver) {
        return new ClusterMember(id, incarnation, isObserver, host, peerPort, electionPort, clients);
    }

    /** {@return this member with another host} */
    public ClusterMember withHost(String other) {
        return new ClusterMember(id, incarnation, observer, other, peerPort, electionPort, clients);
    }

    /** {@return whether a host is {@code 0.0.0.0} or {@code ::}, which mean "listen on all interfaces" and identify no machine} */
    public static boolean isWildcard(String host) {
        return host.matches("[0.:\\[\\]]+");
    }

    /** {@return where clients connect without TLS, as {@code [host:]port}; empty when not known} */
    public String plainClients() {
        return clients.split(";", 2)[0].trim();
    }

    /** {@return the only address on which clients are served, without brackets; empty for all addresses} */
    public String clientHost() {
        String plain = plainClients();
        String name = plain.substring(0, Math.max(0, plain.lastIndexOf(':')));
        return isWildcard(name) ? "" : name.replaceAll("[\\[\\]]", "");
    }

    /** {@return the client port; 0 if it is not known} */
    public int clientPort() {
        String plain = plainClients();
        String digits = plain.substring(plain.lastIndexOf(':') + 1);
        return digits.matches("\\d{1,5}") ? Integer.parseInt(digits) : 0;
    }

    /** {@return this member as a line {@code server.N=host:peerPort:electionPort:role;clients} of a configuration file} */
    public String line() {
        return line(List.of());
    }

    /** {@return the line of this member with further peer addresses after its own} */
    public String line(List<ClusterMember> others) {
        String peers = Stream.concat(Stream.of(this), others.stream())
                .map(at -> (at.host.contains(":") ? "[" + at.host + "]" : at.host) + ":" + at.peerPort + ":"
                        + at.electionPort)
                .collect(Collectors.joining("|", "server." + id + "=", observer ? ":observer" : ":participant"));
        return clients.isEmpty() ? peers : peers + ";" + clients;
    }
}

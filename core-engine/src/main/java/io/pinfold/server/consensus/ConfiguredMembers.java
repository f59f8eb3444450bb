package io.pinfold.server.consensus;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * The members in the configuration file of a member. Immutable.
 *
 * @param voters numbers of those that are to vote, ascending
 * @param observers numbers of the others, ascending
 * @param lines the lines of the voters, then those of the observers; empty if reconfig is enabled
 */
public record ConfiguredMembers(List<Integer> voters, List<Integer> observers, List<Line> lines) {
    /** The value for a single server, which has no list. */
    public static final ConfiguredMembers UNKNOWN = new ConfiguredMembers(List.of(), List.of());

    /**
     * The checksums of a {@code server.N} line. With six bytes for each, the lines of the largest ensemble fit into a greeting.
     *
     * @param host the checksum of the host; 0 for a wildcard
     * @param ports the checksum of the ports for peers and of the addresses for clients
     */
    public record Line(int host, short ports) {
        static Line of(ClusterMember member) {
            return new Line(ClusterMember.isWildcard(member.host()) ? 0 : checksum(member.host()), (short)
                    checksum(member.peerPort() + ":" + member.electionPort() + ";" + member.clients()));
        }

        private static int checksum(String text) {
            CRC32C checksum = new CRC32C();
            checksum.update(text.getBytes(UTF_8));
            return (int) checksum.getValue();
        }

        boolean isWildcard() {
            return host == 0;
        }
    }

    public ConfiguredMembers {
        voters = List.copyOf(voters);
        observers = List.copyOf(observers);
        lines = List.copyOf(lines);
    }

    /** Creates the list of a file that can only add members. */
    public ConfiguredMembers(List<Integer> voters, List<Integer> observers) {
        this(voters, observers, List.of());
    }

    static ConfiguredMembers of(ClusterMembership configured) {
        List<Integer> observers = configured.members().stream()
                .filter(ClusterMember::observer)
                .map(ClusterMember::id)
                .toList();
        return new ConfiguredMembers(configured.voters(), observers);
    }

    /** {@return the list of a file that can also remove and move members} */
    static ConfiguredMembers withLinesOf(ClusterMembership configured) {
        ConfiguredMembers list = of(configured);
        List<Line> lines = list.ids()
                .map(id -> Line.of(Objects.requireNonNull(configured.find(id))))
                .toList();
        return new ConfiguredMembers(list.voters, list.observers, lines);
    }

    Stream<Integer> ids() {
        return Stream.concat(voters.stream(), observers.stream());
    }

    boolean lists(ClusterMember member) {
        return (member.observer() ? observers : voters).contains(member.id());
    }

    /** {@return whether this file can also remove and move members} */
    boolean hasLines() {
        return !lines.isEmpty();
    }

    /** {@return whether this file has lines, and the same server IDs and roles as another one} */
    boolean confirms(ConfiguredMembers other) {
        return hasLines() && voters.equals(other.voters) && observers.equals(other.observers);
    }

    /** {@return the line of a listed member} */
    Line lineOf(int id) {
        return lines.get(voters.contains(id) ? voters.indexOf(id) : voters.size() + observers.indexOf(id));
    }
}

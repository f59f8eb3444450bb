package io.pinfold.server.engine.members;

import io.pinfold.server.consensus.ClusterMember;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Parses a line {@code server.N=host:peerPort:electionPort:role;clients}, as in Apache ZooKeeper's files
 * and {@code /zookeeper/config}. {@link ClusterMember#line()} writes it. Stateless.
 */
public final class MemberParser {
    private static final String KEY = "server.";

    private MemberParser() {}

    /**
     * {@return the member of a whole line}
     *
     * @throws IllegalArgumentException if it does not have this form; the message is one sentence
     */
    public static ClusterMember parse(String line) {
        int equals = line.indexOf('=');
        if (!line.startsWith(KEY) || equals < 0) {
            throw new IllegalArgumentException(line + " is not of the form server.N=host:peerPort:electionPort");
        }
        try {
            return parse(Integer.parseInt(line.substring(KEY.length(), equals).trim()), line.substring(equals + 1));
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(line + ": the number of a member is 1 to 254", e);
        }
    }

    /**
     * {@return the member that the value of a line names}
     *
     * @param id the N of the line
     * @param value {@code host:peerPort:electionPort}, then perhaps {@code :participant} or {@code :observer}, then perhaps a
     *     semicolon and {@code port} or {@code host:port} for clients; an IPv6 address stands in brackets
     * @throws IllegalArgumentException if the value does not have this form; the message is one sentence
     */
    public static ClusterMember parse(int id, String value) {
        int semicolon = value.indexOf(';');
        String clients = semicolon < 0 ? "" : value.substring(semicolon + 1).trim();
        String peers = semicolon < 0 ? value : value.substring(0, semicolon);
        if (peers.indexOf('|') >= 0) {
            throw new IllegalArgumentException(
                    "server." + id + "=" + value
                            + " has several addresses: the members agree on one, and the others stand in their configuration files");
        }
        String[] parts = split(id, value, peers.trim());
        int peerPort = port(id, value, parts[1]);
        int electionPort = parts.length > 2 ? port(id, value, parts[2]) : 0;
        boolean observer = parts.length > 3 && isObserver(id, value, parts[3]);
        return new ClusterMember(id, 0, observer, parts[0], peerPort, electionPort, clients);
    }

    /**
     * {@return one entry for each address of a value that may have several, separated by {@code |}} All entries have the same role.
     *
     * @throws IllegalArgumentException if the value is malformed; the message is one sentence
     */
    public static List<ClusterMember> parseAll(int id, String value) {
        String peers = value.replaceFirst("(?s);.*", "");
        List<ClusterMember> all = Stream.of(peers.split("\\|", -1))
                .map(address -> parse(id, address + value.substring(peers.length())))
                .toList();
        boolean observer = all.stream().anyMatch(ClusterMember::observer);
        return all.stream().map(member -> member.withRole(observer)).toList();
    }

    private static String[] split(int id, String value, String peers) {
        int hostEnd = peers.startsWith("[") ? peers.indexOf(']') + 1 : peers.indexOf(':');
        String[] parts = hostEnd <= 0 ? new String[0] : peers.substring(hostEnd).split(":", -1);
        if (parts.length < 2 || parts.length > 4 || !parts[0].isEmpty()) {
            throw malformed(id, value);
        }
        String host = peers.substring(0, hostEnd);
        parts[0] = host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
        return parts;
    }

    private static int port(int id, String value, String text) {
        try {
            return Integer.parseInt(text.trim());
        } catch (NumberFormatException e) {
            throw malformed(id, value);
        }
    }

    private static boolean isObserver(int id, String value, String role) {
        return switch (role.trim().toLowerCase(Locale.ROOT)) {
            case "observer" -> true;
            case "participant" -> false;
            default -> throw malformed(id, value);
        };
    }

    private static IllegalArgumentException malformed(int id, String value) {
        return new IllegalArgumentException("server." + id + "=" + value
                + " is not of the form host:peerPort:electionPort[:participant|:observer][;[clientHost:]clientPort]");
    }
}

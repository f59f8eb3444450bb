package io.pinfold.move.observers;

import io.pinfold.internal.text.OperatorFile;
import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.engine.members.MemberParser;
import io.pinfold.server.learner.OldEnsemble;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What the {@code zoo.cfg} of the ZooKeeper servers says while they are observers. Immutable.
 *
 * @param learnerAddress where this program serves them as their leader
 * @param electionAddress where it answers who leads
 * @param observers their hosts by their numbers; a server in two networks has two
 */
public record ObserverConfig(
        InetSocketAddress learnerAddress, InetSocketAddress electionAddress, Map<Long, List<String>> observers) {
    /** The number of the leader. An observer opens connections only to servers with a lower number. */
    static final long LEADER_ID = 0;

    private static final Pattern SERVER = Pattern.compile("server\\.(\\d{1,18})");

    public ObserverConfig {
        observers = Map.copyOf(observers);
    }

    /**
     * {@return what a file says; blocks if it has names of hosts}
     *
     * @throws IOException if the servers could not start with it, or would not find this program
     */
    public static ObserverConfig load(Path zooCfg) throws IOException {
        Map<String, String> entries = entries(zooCfg);
        String dynamic = entries.get("dynamicConfigFile");
        Path members = dynamic == null ? zooCfg : Path.of(dynamic);
        Map<Long, List<String>> observers = new TreeMap<>();
        InetSocketAddress learners = null;
        InetSocketAddress elections = null;
        for (Map.Entry<String, String> entry : entries(members).entrySet()) {
            Matcher server = SERVER.matcher(entry.getKey());
            if (!server.matches()) {
                continue;
            }
            long id = Long.parseLong(server.group(1));
            String line = members + ": server." + id;
            List<ClusterMember> addresses = addresses(entry.getValue(), line);
            if (id == LEADER_ID) {
                ClusterMember own = addresses.get(0);
                learners = new InetSocketAddress(own.host(), own.peerPort());
                elections = new InetSocketAddress(own.host(), own.electionPort());
            } else {
                observers.put(id, hosts(addresses, line));
            }
        }
        if (learners == null || elections == null || observers.isEmpty()) {
            throw new IOException(
                    members + " needs a line server.0=HOST:PORT:PORT, with the address of this machine, and"
                            + " one for each ZooKeeper server, with :observer at its end");
        }
        if (Boolean.parseBoolean(entries.getOrDefault("standaloneEnabled", "true"))) {
            throw new IOException(zooCfg + " needs the line standaloneEnabled=false");
        }
        if (!Boolean.parseBoolean(entries.getOrDefault("syncEnabled", "true"))) {
            throw new IOException(
                    zooCfg + " must not set syncEnabled=false, or the ZooKeeper servers store no changes");
        }
        return new ObserverConfig(learners, elections, observers);
    }

    private static List<ClusterMember> addresses(String value, String line) throws IOException {
        String malformed = line + " needs HOST:PORT:PORT, not " + value;
        try {
            List<ClusterMember> addresses = MemberParser.parseAll(0, value);
            if (addresses.stream().anyMatch(address -> address.electionPort() == 0)) {
                throw new IOException(malformed);
            }
            return addresses;
        } catch (IllegalArgumentException e) {
            throw new IOException(malformed, e);
        }
    }

    private static List<String> hosts(List<ClusterMember> addresses, String line) throws IOException {
        List<String> hosts = new ArrayList<>();
        for (ClusterMember address : addresses) {
            String host = address.host();
            if (!address.observer()) {
                throw new IOException(line + " needs :observer at its end");
            }
            if (ClusterMember.isWildcard(host)) {
                throw new IOException(line + " needs the address from which it connects, instead of " + host);
            }
            hosts.add(host);
        }
        return hosts;
    }

    private static Map<String, String> entries(Path zooCfg) throws IOException {
        try {
            return OldEnsemble.entries(String.join("\n", OperatorFile.lines(zooCfg)));
        } catch (IOException e) {
            throw new IOException(zooCfg + " cannot be read: " + e.getMessage(), e);
        }
    }

    /** {@return whether one of the observers has this address} */
    boolean isKnown(InetAddress address) {
        return observers.values().stream().flatMap(List::stream).anyMatch(host -> {
            try {
                return Arrays.asList(InetAddress.getAllByName(host)).contains(address);
            } catch (UnknownHostException e) {
                return false; // a name without an address has not this one
            }
        });
    }
}

package io.pinfold.move.observers;

import io.pinfold.server.config.OperatorFile;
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

    private static final Pattern SERVER = Pattern.compile("(?m)^\\s*server\\.(\\d+)\\s*[=:]([^;\\n]*)");
    private static final Pattern ADDRESS =
            Pattern.compile("\\s*\\[?(.*?)]?:(\\d+):(\\d+)(?::(observer|participant))?\\s*", Pattern.CASE_INSENSITIVE);
    private static final Pattern DYNAMIC = Pattern.compile("(?m)^\\s*dynamicConfigFile\\s*[=:]\\s*(.*\\S)");

    public ObserverConfig {
        observers = Map.copyOf(observers);
    }

    /**
     * {@return what a file says; blocks if it has names of hosts}
     *
     * @throws IOException if the servers could not start with it, or would not find this program
     */
    public static ObserverConfig load(Path zooCfg) throws IOException {
        String text = text(zooCfg);
        Matcher dynamic = DYNAMIC.matcher(text);
        Path members = dynamic.find() ? Path.of(dynamic.group(1)) : zooCfg;
        Map<Long, List<String>> observers = new TreeMap<>();
        InetSocketAddress learners = null;
        InetSocketAddress elections = null;
        Matcher server = SERVER.matcher(members.equals(zooCfg) ? text : text(members));
        while (server.find()) {
            long id = Long.parseLong(server.group(1));
            String line = members + ": server." + id;
            List<Matcher> addresses = addresses(server.group(2), line);
            if (id == LEADER_ID) {
                Matcher own = addresses.get(0);
                learners = new InetSocketAddress(own.group(1), Integer.parseInt(own.group(2)));
                elections = new InetSocketAddress(own.group(1), Integer.parseInt(own.group(3)));
            } else {
                observers.put(id, hosts(addresses, line));
            }
        }
        if (learners == null || elections == null || observers.isEmpty()) {
            throw new IOException(
                    members + " needs a line server.0=HOST:PORT:PORT, with the address of this machine, and"
                            + " one for each ZooKeeper server, with :observer at its end");
        }
        if (!text.matches("(?s).*(^|\\n)\\s*standaloneEnabled\\s*=\\s*false\\b.*")) {
            throw new IOException(zooCfg + " needs the line standaloneEnabled=false");
        }
        if (text.matches("(?s).*(^|\\n)\\s*syncEnabled\\s*=\\s*(?i:false)\\b.*")) {
            throw new IOException(
                    zooCfg + " must not set syncEnabled=false, or the ZooKeeper servers store no changes");
        }
        return new ObserverConfig(learners, elections, observers);
    }

    private static List<Matcher> addresses(String value, String line) throws IOException {
        List<Matcher> addresses = new ArrayList<>();
        for (String address : value.split("\\|", -1)) {
            Matcher parts = ADDRESS.matcher(address);
            if (!parts.matches()) {
                throw new IOException(line + " needs HOST:PORT:PORT, not " + address.strip());
            }
            addresses.add(parts);
        }
        return addresses;
    }

    private static List<String> hosts(List<Matcher> addresses, String line) throws IOException {
        List<String> hosts = new ArrayList<>();
        for (Matcher address : addresses) {
            String host = address.group(1);
            if (!"observer".equalsIgnoreCase(address.group(4))) {
                throw new IOException(line + " needs :observer at its end");
            }
            if (OldEnsemble.isWildcard(host)) {
                throw new IOException(line + " needs the address from which it connects, instead of " + host);
            }
            hosts.add(host);
        }
        return hosts;
    }

    private static String text(Path zooCfg) throws IOException {
        try {
            return String.join("\n", OperatorFile.lines(zooCfg));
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

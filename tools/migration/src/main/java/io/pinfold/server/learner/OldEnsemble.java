package io.pinfold.server.learner;

import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.engine.members.MemberParser;
import java.io.IOException;
import java.io.StringReader;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The servers of a ZooKeeper ensemble. Immutable.
 *
 * @param servers all of them
 * @param hasLocalSessions whether some sessions exist on one server only, as far as the configuration says
 * @param hasWeights whether some servers count more than others
 * @param login how their leader wants others to log in; null for not at all
 */
public record OldEnsemble(
        List<Server> servers,
        boolean hasLocalSessions,
        boolean hasWeights,
        @Nullable LearnerLogin login) {
    /**
     * One of them.
     *
     * @param id its number
     * @param host where the others find it
     * @param port its port for the others
     * @param votes whether it is no observer
     * @param clientPort its port for clients without TLS; 0 if that is not known
     */
    public record Server(int id, String host, int port, boolean votes, int clientPort) {
        /** {@return where clients find it, as in a connect string} */
        String clientAddress() {
            return (host.contains(":") ? "[" + host + "]" : host) + ":" + clientPort;
        }
    }

    private static final String SERVER = "server.";
    private static final int HIGHEST_ID = 254;

    public OldEnsemble {
        servers = List.copyOf(servers);
    }

    /** {@return the entries of a text in ZooKeeper's format} */
    public static Map<String, String> entries(String text) throws IOException {
        Properties properties = new Properties();
        properties.load(new StringReader(text));
        Map<String, String> entries = new TreeMap<>();
        properties.forEach(
                (key, value) -> entries.put(key.toString(), value.toString().trim()));
        return entries;
    }

    /** {@return the servers in the text of {@code /zookeeper/config}} */
    public static OldEnsemble of(String text) throws IOException {
        return of(entries(text));
    }

    /**
     * {@return the servers of a configuration}
     *
     * @throws IOException if there is none, as a server has it that belongs to no ensemble, or if the servers let in only those who
     *     prove who they are in a way that this process cannot
     */
    static OldEnsemble of(Map<String, String> entries) throws IOException {
        List<Server> servers = new ArrayList<>();
        try {
            for (Map.Entry<String, String> entry : entries.entrySet()) {
                if (entry.getKey().startsWith(SERVER)) {
                    int id = Integer.parseInt(entry.getKey().substring(SERVER.length()));
                    ClusterMember at =
                            MemberParser.parseAll(id, entry.getValue()).get(0);
                    int port = at.clientPort() > 0
                            ? at.clientPort()
                            : Integer.parseInt(entries.getOrDefault("clientPort", "0"));
                    servers.add(new Server(id, at.host(), at.peerPort(), !at.observer(), port));
                }
            }
        } catch (IllegalArgumentException e) {
            throw new IOException("the configuration of the ZooKeeper ensemble is malformed: " + e.getMessage(), e);
        }
        if (servers.isEmpty()) {
            throw new IOException(
                    "this server is standalone, so it cannot be followed; stop it and use pinfold import");
        }
        if (Boolean.parseBoolean(entries.get("sslQuorum"))) {
            throw new IOException("the servers have sslQuorum=true, and pinfold cannot join such an ensemble yet;"
                    + " stop it and use pinfold import");
        }
        return new OldEnsemble(
                servers,
                Boolean.parseBoolean(entries.get("localSessionsEnabled")),
                entries.keySet().stream().anyMatch(key -> key.matches("(group|weight)\\.\\d+")),
                LearnerLogin.of(entries));
    }

    /** {@return the numbers of the servers that vote} */
    public Set<Integer> voters() {
        return servers.stream().filter(Server::votes).map(Server::id).collect(Collectors.toCollection(TreeSet::new));
    }

    /** Refuses if nobody can ask one of the servers whether it runs. */
    void checkClientPorts() throws IOException {
        for (Server server : servers) {
            if (server.clientPort == 0) {
                throw new IOException("server " + server.id + " (" + server.host
                        + ") has no clientPort in the file of pinfold.follow; add it there");
            }
        }
    }

    /** {@return how many voters have to stop so that the others cannot decide anything} */
    int majority() {
        return hasWeights ? voters().size() : voters().size() / 2 + 1;
    }

    /**
     * {@return a server id that none of them has}
     *
     * @param number of the one who needs it, from 1, so that several get different ones
     */
    int freeId(int number) {
        Set<Integer> used = servers.stream().map(Server::id).collect(Collectors.toSet());
        int[] free = IntStream.rangeClosed(1, HIGHEST_ID)
                .filter(id -> !used.contains(id))
                .toArray();
        return free[free.length - 1 - Math.floorMod(number - 1, free.length)];
    }

    /**
     * {@return an observer of the leader, which is the only one that listens}
     *
     * @param sockets open the connection
     * @param number of the one who joins, from 1
     * @param lastZxid the last change that is known here, if the next ones will do; 0 for a snapshot
     * @param wasFollowing whether that was the last one of the former leader
     * @throws IOException if the leader refuses; a {@link ConnectException} if none of them leads
     */
    public ObserverConnection join(Sockets sockets, int number, long lastZxid, boolean wasFollowing)
            throws IOException {
        String reasons = "";
        boolean isLeaderFound = false;
        for (Server server : servers) {
            try {
                boolean isEnough = lastZxid != 0 && MissedChanges.areFew(sockets, server, lastZxid, wasFollowing);
                return new ObserverConnection(
                        sockets, login, server.host, server.port, freeId(number), isEnough ? lastZxid : 0);
            } catch (HistoryLostException e) {
                throw e;
            } catch (IOException e) {
                isLeaderFound |= !(e instanceof ConnectException);
                reasons += "; " + server.host + ":" + server.port + ": " + e.getMessage();
            }
        }
        String reason = "the ensemble has no leader" + reasons;
        throw isLeaderFound ? new IOException(reason) : new ConnectException(reason);
    }
}

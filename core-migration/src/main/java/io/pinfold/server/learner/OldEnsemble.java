package io.pinfold.server.learner;

import java.io.IOException;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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

    private static final Pattern SERVER =
            Pattern.compile("(?m)^server\\.(\\d+)=\\[?([^|;]*?)]?:(\\d+):\\d+([^;\\n]*)(?:;.*?(\\d+))?$");
    private static final Pattern CLIENT_PORT = Pattern.compile("(?m)^clientPort=(\\d+)$");
    private static final Pattern LOCAL_SESSIONS = Pattern.compile("(?m)^localSessionsEnabled=true$");
    private static final Pattern WEIGHTS = Pattern.compile("(?m)^(group|weight)\\.\\d+=");
    private static final Pattern ENCRYPTED = Pattern.compile("(?m)^sslQuorum=true$");
    private static final int HIGHEST_ID = 254;

    public OldEnsemble {
        servers = List.copyOf(servers);
    }

    /** {@return whether a server with this address listens on all of its own, so that others cannot find it by that} */
    public static boolean isWildcard(String host) {
        return host.equals("0.0.0.0") || host.equals("::");
    }

    /**
     * {@return the servers of a configuration}
     *
     * @param text lines {@code key=value}: what clients read from {@code /zookeeper/config}, or a configuration file
     * @throws IOException if there is none, as a server has it that belongs to no ensemble, or if the servers let in only those who
     *     prove who they are in a way that this process cannot
     */
    public static OldEnsemble of(String text) throws IOException {
        Matcher all = CLIENT_PORT.matcher(text);
        String clientPort = all.find() ? all.group(1) : "0";
        List<Server> servers = new ArrayList<>();
        SERVER.matcher(text)
                .results()
                .forEach(server -> servers.add(new Server(
                        Integer.parseInt(server.group(1)),
                        server.group(2),
                        Integer.parseInt(server.group(3)),
                        !server.group(4).toLowerCase(Locale.ROOT).endsWith(":observer"),
                        Integer.parseInt(server.group(5) == null ? clientPort : server.group(5)))));
        if (servers.isEmpty()) {
            throw new IOException(
                    "this server is standalone, so it cannot be followed; stop it and use pinfold import");
        }
        if (ENCRYPTED.matcher(text).find()) {
            throw new IOException("the servers have sslQuorum=true, and pinfold cannot join such an ensemble yet;"
                    + " stop it and use pinfold import");
        }
        return new OldEnsemble(
                servers,
                LOCAL_SESSIONS.matcher(text).find(),
                WEIGHTS.matcher(text).find(),
                LearnerLogin.of(text));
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

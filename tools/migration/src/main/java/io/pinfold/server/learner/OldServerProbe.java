package io.pinfold.server.learner;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.net.Socket;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Looks from outside whether a ZooKeeper server runs, and whom it serves. Stateless.
 *
 * <p>The check before a takeover assumes that each session has a connection, and that clients spread evenly over the
 * Pinfold servers. It counts ZooKeeper's watches every 30 seconds with the four-letter word {@code mntr}, or else with
 * {@code wchs}, which omits watches on children. If ZooKeeper allows neither, a note says so.
 */
final class OldServerProbe {
    private static final int MOST_BYTES = 1 << 20;
    private static final Pattern CONNECTIONS = Pattern.compile("(?m)^Connections: (\\d+)$");
    private static final Pattern WATCHES = Pattern.compile("(?m)^(?:zk_watch_count\\t|Total watches:)(\\d{1,12})$");

    private OldServerProbe() {}

    /** {@return the answer to the four-letter word {@code srvr}} */
    static String ask(Sockets sockets, OldEnsemble.Server server, int timeoutMillis) throws IOException {
        return ask(sockets, server, "srvr", timeoutMillis);
    }

    private static String ask(Sockets sockets, OldEnsemble.Server server, String word, int timeoutMillis)
            throws IOException {
        try (Socket socket = sockets.connect(server.host(), server.clientPort(), timeoutMillis)) {
            socket.setSoTimeout(timeoutMillis);
            socket.getOutputStream().write(word.getBytes(US_ASCII));
            return new String(socket.getInputStream().readNBytes(MOST_BYTES), US_ASCII);
        }
    }

    /** {@return what is known about its clients, unless it has none; empty then, and if it has stopped} */
    static String clients(Sockets sockets, OldEnsemble.Server server, int timeoutMillis) {
        String name = server.clientAddress();
        try {
            Matcher connections = CONNECTIONS.matcher(ask(sockets, server, timeoutMillis));
            if (!connections.find()) {
                return name + " does not answer srvr, or is not serving clients";
            }
            int others = Integer.parseInt(connections.group(1)) - 1; // the question came over one, too
            return others <= 0 ? "" : name + " has " + others;
        } catch (IOException e) {
            return Sockets.isRefusal(e) ? "" : name + " does not answer (" + e.getMessage() + ")";
        }
    }

    /** {@return the number of its watches; empty if it does not tell} The second choice, {@code wchs}, omits watches on children. */
    static OptionalLong watches(Sockets sockets, OldEnsemble.Server server, int timeoutMillis) {
        if (server.clientPort() == 0) {
            return OptionalLong.empty();
        }
        try {
            for (String word : List.of("mntr", "wchs")) {
                Matcher count = WATCHES.matcher(ask(sockets, server, word, timeoutMillis));
                if (count.find()) {
                    return OptionalLong.of(Long.parseLong(count.group(1)));
                }
            }
            return OptionalLong.empty();
        } catch (IOException e) {
            return Sockets.isRefusal(e) ? OptionalLong.of(0) : OptionalLong.empty();
        }
    }

    /** {@return whether the machine answers that nobody listens there} A server listens to clients as long as it runs. */
    static boolean isStopped(Sockets sockets, OldEnsemble.Server server, int timeoutMillis) {
        return sockets.isRefused(server.host(), server.clientPort(), timeoutMillis);
    }

    /** {@return how many of these servers vote and have stopped} */
    static long stoppedVoters(Sockets sockets, List<OldEnsemble.Server> servers, int timeoutMillis) {
        return servers.stream()
                .filter(OldEnsemble.Server::votes)
                .filter(server -> isStopped(sockets, server, timeoutMillis))
                .count();
    }
}

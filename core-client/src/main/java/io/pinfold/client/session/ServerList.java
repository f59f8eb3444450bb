package io.pinfold.client.session;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The order in which servers are tried, and the pauses. Servers are tried one after the other without delay, in a
 * random order, so that clients spread over them. A pause follows only when all servers failed; it grows with each
 * failed round.
 *
 * <p>The first attempts are short, so that a dead server is skipped quickly. Attempts that time out make later ones longer, because
 * the network or the disks of the ensemble may be slow. A usable connection makes them short again. Confined to the client's loop.
 */
final class ServerList {
    private static final long FIRST_PAUSE_NANOS = 20_000_000;
    private static final long LONGEST_PAUSE_NANOS = 1_000_000_000;
    private static final long SHORTEST_PATIENCE_NANOS = 250_000_000;
    private static final long LONGEST_PATIENCE_NANOS = 5_000_000_000L;
    /** No deadline of a session presses a client that has none yet, so an attempt may grow to this. */
    private static final long MAX_NEW_SESSION_NANOS = 20_000_000_000L;

    private static final int MAX_DOUBLINGS = 8;
    /** A connection that lasted this long was usable: its loss starts a new round. */
    private static final long GOOD_CONNECTION_NANOS = 100_000_000;

    private final List<ServerAddress> servers;
    private final SeededRandom random;
    private int position;
    private int triedInRound;
    private int failedRounds;
    /** The attempts that timed out before the server accepted the connection. */
    private final Timeouts unreachable = new Timeouts();

    /** The attempts that timed out after that. */
    private final Timeouts unanswered = new Timeouts();

    /** The servers that have accepted a TCP connection since the last usable one. */
    private final Set<ServerAddress> reachable = new HashSet<>();

    private ServerAddress current;

    ServerList(List<ServerAddress> servers, SeededRandom random) {
        this.servers = new ArrayList<>(servers);
        this.random = random;
        for (int i = servers.size() - 1; i > 0; i--) {
            Collections.swap(this.servers, i, random.nextInt(i + 1));
        }
        this.current = this.servers.get(0);
    }

    int size() {
        return servers.size();
    }

    List<ServerAddress> all() {
        return List.copyOf(servers);
    }

    /** {@return the server to try now} */
    ServerAddress next() {
        current = servers.get(position);
        position = (position + 1) % servers.size();
        triedInRound++;
        return current;
    }

    /** {@return how long the first attempt may take, so that the other servers can be tried before T/3} */
    long timeoutNanos(long sessionTimeoutNanos) {
        long third = sessionTimeoutNanos / 3;
        long share = Math.max(SHORTEST_PATIENCE_NANOS, third / servers.size());
        return Math.min(Math.min(share, third), LONGEST_PATIENCE_NANOS);
    }

    /** {@return how long a server may take to accept the connection} It grows only when each server may have timed out. */
    long connectTimeoutNanos(long sessionTimeoutNanos, boolean hasSession) {
        int doublings = unreachable.doublings(servers.size(), hasSession);
        return Math.min(timeoutNanos(sessionTimeoutNanos) << doublings, LONGEST_PATIENCE_NANOS);
    }

    /**
     * {@return how long a server that accepted the connection may take to accept the session} It has to commit a write for this.
     *
     * @param hasSession whether there is a session, for which time must be left to try another server
     */
    long handshakeTimeoutNanos(long sessionTimeoutNanos, boolean hasSession) {
        long grown = timeoutNanos(sessionTimeoutNanos) << unanswered.doublings(1, hasSession);
        return Math.min(grown, hasSession ? sessionTimeoutNanos / 2 : MAX_NEW_SESSION_NANOS);
    }

    /** The current server has accepted the TCP connection. */
    void connected() {
        reachable.add(current);
    }

    /** @param wasConnected whether the server had accepted the connection */
    void timedOut(boolean wasConnected) {
        (wasConnected ? unanswered : unreachable).add();
    }

    /** Starts a new round if the lost connection had lasted. */
    void lost(long lifetimeNanos) {
        if (lifetimeNanos >= GOOD_CONNECTION_NANOS) {
            beginRound();
            unreachable.clear();
            unanswered.clear();
            reachable.clear();
        }
    }

    /** Resets the count of failures. */
    void beginRound() {
        triedInRound = 0;
        failedRounds = 0;
    }

    /** {@return whether each server was tried since the last pause} */
    boolean isRoundOver() {
        return triedInRound >= servers.size();
    }

    /** {@return the pause after a failed round, before the next one begins} */
    long pauseNanos() {
        triedInRound = 0;
        long pause = Math.min(LONGEST_PAUSE_NANOS, FIRST_PAUSE_NANOS << Math.min(failedRounds, 10));
        failedRounds++;
        return random.jittered(pause);
    }

    /** The attempts that have timed out at one of the two steps. */
    private final class Timeouts {
        private final Set<ServerAddress> silent = new HashSet<>();
        private int count;

        void add() {
            count++;
            silent.add(current);
        }

        void clear() {
            count = 0;
            silent.clear();
        }

        /**
         * Slow disks and links delay several servers. If only one is silent and another can be reached, it is more likely frozen,
         * so its timeout stays short for the two thirds of T that the leases of a session can last.
         */
        int doublings(int timeoutsPerDoubling, boolean hasSession) {
            Set<ServerAddress> alone = Set.of(current);
            boolean isFrozen = hasSession && silent.equals(alone) && !alone.containsAll(reachable);
            return Math.min(count / (isFrozen ? 2 * servers.size() : timeoutsPerDoubling), MAX_DOUBLINGS);
        }
    }
}

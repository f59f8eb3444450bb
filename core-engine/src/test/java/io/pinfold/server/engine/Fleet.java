package io.pinfold.server.engine;

import io.pinfold.wire.Request;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Clients of an {@link EngineTeam} that reconnect in simulated time, to members that need time for each TLS handshake. */
final class Fleet {
    static final int STEP_MILLIS = 10;
    static final int SESSION_MILLIS = 18_000;

    private static final int RETRY_MILLIS = 100;
    private static final int MAX_MILLIS = 300_000;

    final EngineTeam team;
    final List<Client> clients = new ArrayList<>();
    /** The time for which a handshake occupies a member. */
    int handshakeMillis = STEP_MILLIS;

    /** The session timeout of the clients that are added next. */
    int sessionMillis = SESSION_MILLIS;

    long nowMillis;

    private final Map<Integer, ArrayDeque<Client>> handshakes = new HashMap<>();

    Fleet(EngineTeam team) {
        this.team = team;
    }

    /** Connects clients to the first of the members that they know. */
    List<Client> add(int count, boolean isSecure, Integer... known) {
        List<Client> added = Stream.generate(() -> new Client(isSecure, List.of(known)))
                .limit(count)
                .toList();
        added.forEach(Client::greet);
        team.settle();
        added.forEach(Client::step);
        clients.addAll(added);
        return added;
    }

    void run(long millis) {
        long end = nowMillis + millis;
        runUntil(() -> nowMillis >= end);
    }

    /** {@return how long it took until the condition held} */
    long runUntil(BooleanSupplier condition) {
        long begin = nowMillis;
        while (!condition.getAsBoolean()) {
            if (nowMillis - begin > MAX_MILLIS) {
                throw new AssertionError("The condition does not hold after " + MAX_MILLIS + " ms");
            }
            step();
        }
        return nowMillis - begin;
    }

    private void step() {
        nowMillis += STEP_MILLIS;
        team.run(STEP_MILLIS);
        clients.forEach(Client::step);
        if (nowMillis % handshakeMillis == 0) {
            handshakes.values().stream()
                    .filter(queue -> !queue.isEmpty())
                    .forEach(queue -> queue.remove().greet());
        }
    }

    long disconnected() {
        return clients.stream().filter(client -> !client.isConnected).count();
    }

    long connectedTo(int member) {
        return clients.stream().filter(client -> client.isAt(member)).count();
    }

    long longestGapMillis() {
        return clients.stream()
                .mapToLong(client -> client.longestGapMillis)
                .max()
                .orElseThrow();
    }

    /** One session, which tries the members that it knows in turn. */
    final class Client {
        /** How long it sleeps when it has lost its connection. */
        long sleepMillis;

        long longestGapMillis;

        /** Whether it also sleeps after each failed attempt, as ZooKeeper's client does if it has only one name. */
        boolean sleepsAfterEachAttempt;

        private final boolean isSecure;
        private final List<Integer> known;
        private final int timeoutMillis = sessionMillis;
        private int attempts;
        private EngineClient link;
        private long sessionId;
        private byte[] password = new byte[16];
        private boolean isConnected;
        private boolean isInQueue;
        private boolean hasTried;
        private long lostMillis;
        private long nextAttemptMillis;

        private Client(boolean isSecure, List<Integer> known) {
            this.isSecure = isSecure;
            this.known = known;
        }

        boolean isAt(int id) {
            return isConnected && member() == id;
        }

        private int member() {
            return known.get(attempts % known.size());
        }

        /** Gives up its connection, as after a network failure. */
        void disconnect() {
            team.member(member()).turn(() -> link.close("the network failed", false));
            step();
        }

        private void greet() {
            isInQueue = false;
            hasTried = true;
            EngineTeam.Mate server = team.member(member());
            link = new EngineClient(server.engine) {
                @Override
                public boolean isSecure() {
                    return isSecure;
                }
            };
            server.turn(() -> {
                link.connection = server.engine.onConnected(link, "127.0.0.1");
                link.greet(0, sessionId, password, timeoutMillis);
            });
        }

        private void step() {
            if (link.closedBecause.isEmpty()) {
                communicate();
            } else if (isConnected) {
                isConnected = false;
                lostMillis = nowMillis;
                nextAttemptMillis = nowMillis + sleepMillis;
                hasTried = false;
            } else if (hasTried && sleepsAfterEachAttempt) {
                nextAttemptMillis = nowMillis + sleepMillis;
                hasTried = false;
            } else if (!isInQueue && nowMillis >= nextAttemptMillis) {
                attempts++;
                isInQueue = true;
                nextAttemptMillis = nowMillis + RETRY_MILLIS;
                handshakes.computeIfAbsent(member(), id -> new ArrayDeque<>()).add(this);
            }
        }

        private void communicate() {
            if (!isConnected && link.hasReceived()) {
                if (sessionId != 0) {
                    longestGapMillis = Math.max(longestGapMillis, nowMillis - lostMillis);
                }
                sessionId = link.welcome().sessionId();
                password = link.password;
                isConnected = true;
            } else if (isConnected && nowMillis % (timeoutMillis / 3) == STEP_MILLIS) {
                team.member(member()).turn(() -> link.send(-2, Request.Ping.INSTANCE));
            }
        }
    }
}

package io.pinfold.server.learner;

import io.pinfold.AuthId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;

/**
 * Sends the requests of clients over a connection to the leader, on a thread of its own, because the socket may block. The leader of
 * the connection is told with each ping which sessions are alive. Thread-safe, except for {@link #nextSession}.
 */
final class LeaderRequests implements AutoCloseable {
    private static final int RANDOM_SHIFT = 9;
    private static final int SERVER_SHIFT = 56;

    private final ObserverConnection connection;
    private final Map<Long, Integer> heard = new ConcurrentHashMap<>();
    private final ExecutorService sender;
    private long lastSession;

    /**
     * Sends to the leader of a connection, whose id is the first byte of the sessions that begin here.
     *
     * @param random for the ids of those sessions
     * @param sender one thread, which ends with this object
     */
    LeaderRequests(ObserverConnection connection, long random, ExecutorService sender) {
        this.connection = connection;
        this.lastSession = firstSession(random, connection.id());
        this.sender = sender;
    }

    /** Random, because other servers that follow may have the same id, and join a new leader in the same millisecond. */
    static long firstSession(long random, int serverId) {
        return random >>> RANDOM_SHIFT | (long) serverId << SERVER_SHIFT;
    }

    private void send(QuorumPacket packet) {
        sender.execute(() -> {
            try {
                connection.send(packet);
            } catch (IOException e) {
                sender.shutdownNow(); // the thread that reads notices the loss, too
            }
        });
    }

    /** {@return the id for a new session} Only the node loop calls this. */
    long nextSession() {
        return ++lastSession;
    }

    /** The client of a session is alive. */
    void heard(long session, int timeoutMillis) {
        heard.put(session, timeoutMillis);
    }

    /** {@return the sessions that were heard from since the last call, each with its timeout, as the leader reads them} */
    byte[] takeHeard() {
        Map<Long, Integer> taken = Map.copyOf(heard);
        taken.forEach(heard::remove);
        return bytes(taken);
    }

    private static byte[] bytes(Map<Long, Integer> sessions) {
        ByteBuffer bytes = ByteBuffer.allocate(sessions.size() * (Long.BYTES + Integer.BYTES));
        sessions.forEach((session, timeoutMillis) -> bytes.putLong(session).putInt(timeoutMillis));
        return bytes.array();
    }

    /** Renews sessions before the leader reads any later request. */
    void renew(Map<Long, Integer> sessions) {
        send(new QuorumPacket(QuorumPacket.PING, -1, bytes(sessions)));
    }

    void request(long session, int xid, int op, byte[] body, List<AuthId> identities) {
        byte[] data = ByteBuffer.allocate(16 + body.length)
                .putLong(session)
                .putInt(xid)
                .putInt(op)
                .put(body)
                .array();
        send(new QuorumPacket(QuorumPacket.REQUEST, -1, data, identities));
    }

    void revalidate(long session, int timeoutMillis) {
        byte[] data =
                ByteBuffer.allocate(12).putLong(session).putInt(timeoutMillis).array();
        send(new QuorumPacket(QuorumPacket.REVALIDATE, -1, data));
    }

    @Override
    public void close() {
        sender.shutdownNow();
    }
}

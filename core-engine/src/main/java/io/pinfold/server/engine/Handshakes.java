package io.pinfold.server.engine;

import io.pinfold.server.consensus.ClusterMembership;
import io.pinfold.server.tree.DataTree;
import io.pinfold.wire.ConnectRequest;
import io.pinfold.wire.ConnectResponse;
import io.pinfold.wire.JuteReader;
import io.pinfold.wire.MalformedFrameException;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Reads and answers the first frame of each connection, which opens a session or continues one. Confined to the node loop.
 *
 * <p>An unknown session, a closed one and a wrong password get the same answer: zeros.
 */
final class Handshakes {
    private static final long NANOS_PER_MILLI = 1_000_000;
    /** Marks sessions that are not replicated. Ids of replicated sessions have a zero among these bits. */
    private static final long LOCAL = 0xffL << 48;

    private static final long GREETING_NANOS = 10_000 * NANOS_PER_MILLI;

    private final EngineOptions options;
    private SessionPasswords passwords;
    private final SessionPasswords zooKeeperPasswords = new SessionPasswords(new byte[0]);
    /** Sessions that began at ZooKeeper servers. */
    private Set<Long> zooKeeperSessions = Set.of();
    /** Whether all sessions may go on at ZooKeeper servers. */
    private boolean usesZooKeeperPasswords;

    private final ReplyBuffer replies;
    /** Connections without a handshake, in the order of their deadlines. */
    private final LinkedHashSet<Connection> silent = new LinkedHashSet<>();

    Handshakes(EngineOptions options, ReplyBuffer replies) {
        this.options = options;
        this.passwords = new SessionPasswords(options.sessionKey());
        this.replies = replies;
    }

    void expect(Connection connection, long now) {
        connection.greetDeadlineNanos = now + GREETING_NANOS;
        silent.add(connection);
    }

    /** Forgets a closed connection at once, so that it takes no memory until its deadline. */
    void forget(Connection connection) {
        silent.remove(connection);
    }

    long nextDeadlineNanos() {
        return silent.isEmpty() ? Long.MAX_VALUE : silent.iterator().next().greetDeadlineNanos;
    }

    /** Closes connections that were silent for too long. */
    void expire(long now) {
        Iterator<Connection> due = silent.iterator();
        while (due.hasNext()) {
            Connection connection = due.next();
            if (connection.greetDeadlineNanos > now) {
                return;
            }
            due.remove();
            replies.close(connection, "no handshake within 10 seconds");
        }
    }

    ConnectRequest read(Connection connection, JuteReader frame) throws MalformedFrameException {
        ConnectRequest request = ConnectRequest.read(frame);
        connection.greeted = true;
        connection.isPinfold = request.isPinfold();
        silent.remove(connection);
        connection.readOnlyFlag = request.hasReadOnlyFlag();
        return request;
    }

    /**
     * {@return the timeout for a client} That of a session never grows, because a new leader only knows the first one. It shrinks only on
     * request, because a client that misses the reply would rely on the longer one.
     */
    int negotiate(ConnectRequest request, DataTree tree) {
        Integer first = tree.sessions().timeoutMillis(request.sessionId());
        int longest = first == null ? options.maxSessionMillis() : first;
        return Math.min(longest, Math.max(options.minSessionMillis(), request.timeoutMillis()));
    }

    /** {@return whether a client sent the right password of its session} */
    boolean isKnown(ConnectRequest request) {
        return passwords.matches(request.sessionId(), request.password())
                || (usesZooKeeperPasswords || zooKeeperSessions.contains(request.sessionId()))
                        && zooKeeperPasswords.matches(request.sessionId(), request.password());
    }

    /**
     * {@return whether perhaps only others know a client} Those that took over from ZooKeeper servers know which sessions began there. A
     * refusal would end the session, so the client has to try another member.
     */
    boolean isPerhapsKnownToOthers(ConnectRequest request, DataTree tree) throws MalformedFrameException {
        return zooKeeperSessions.isEmpty()
                && tree.sessions().contains(request.sessionId())
                && zooKeeperPasswords.matches(request.sessionId(), request.password())
                && tree.membership().length > 0
                && ClusterMembership.fromPayload(tree.membership()).isAfterZooKeeper();
    }

    /** The clients of these sessions have a password of ZooKeeper until they reconnect. */
    void acceptZooKeeperPasswords(Set<Long> sessions) {
        zooKeeperSessions = sessions;
    }

    void useZooKeeperPasswords() {
        usesZooKeeperPasswords = true;
    }

    /** Answers that there is no such session. */
    void reject(Connection connection, long sessionId) {
        respond(connection, 0, 0, new byte[SessionPasswords.LENGTH]);
        replies.close(connection, "no such session: 0x" + Long.toHexString(sessionId));
    }

    /**
     * Serves only reads to a client while there is no leader. A client without a session gets a local one, which ends with the
     * connection.
     */
    void welcomeToReadsOnly(Connection connection, long sessionId) {
        connection.readOnly = true;
        connection.sessionId = sessionId != 0 ? sessionId : (long) options.memberId() << 56 | LOCAL | connection.number;
        welcome(connection);
    }

    /** Answers that the session is open. */
    void welcome(Connection connection) {
        SessionPasswords given = usesZooKeeperPasswords ? zooKeeperPasswords : passwords;
        respond(connection, connection.timeoutMillis, connection.sessionId, given.of(connection.sessionId));
    }

    /** This member joined a cluster, whose secret replaces that of the new directory. */
    void joinCluster(byte[] sessionKey) {
        passwords = new SessionPasswords(sessionKey);
    }

    private void respond(Connection connection, int timeoutMillis, long sessionId, byte[] password) {
        replies.touch(connection);
        int mark = connection.out.beginFrame();
        new ConnectResponse(0, timeoutMillis, sessionId, password, connection.readOnly, connection.readOnlyFlag)
                .write(connection.out);
        connection.out.endFrame(mark);
    }
}

package io.pinfold.server.engine;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Counts the requests that wait for their replies, and their memory. Stops reading from clients that have too many. When
 * there are too many in total, users of whom few wait go on a little, so that one user cannot stop the others. Confined to the node
 * loop.
 *
 * <p>The pings of a paused connection are not read either, so a long stall of the disks would cost its client its leases. During a
 * stall, the total is therefore limited only by memory.
 */
final class OutstandingRequests {
    private static final long NANOS_PER_MILLI = 1_000_000;
    /** So much may the waiting reads of a connection return. They are answered at once if a change follows them. */
    private static final long MOST_REPLY_BYTES = 512 * 1024;
    /** The same for a client that is slow to read, whose replies stay in memory. */
    private static final long MOST_UNREAD_BYTES = 128 * 1024;

    /** The heap that a small request may take, with its transaction and the leader's record of its changes. */
    private static final int SMALL_REQUEST_BYTES = 2048;

    private final EngineOptions options;
    /** Requests that wait for their own transactions, in the order of the log. */
    private final ArrayDeque<PendingRequest> forLog = new ArrayDeque<>();
    /**
     * Requests whose answers show the state after an earlier transaction. Their decisions may arrive after those about later
     * changes, because the leader must confirm them.
     */
    private final PriorityQueue<PendingRequest> forState =
            new PriorityQueue<>(Comparator.comparingLong(pending -> pending.decision.zxid()));

    /** Connections that are not read, the longest first. */
    private final LinkedHashSet<Connection> paused = new LinkedHashSet<>();

    private long turn;
    private int ordered;
    private long bytes;
    private long now;
    /** When the total was last below its usual limit, or a request that waited for the log was last answered. */
    private long progressNanos;

    OutstandingRequests(EngineOptions options) {
        this.options = options;
    }

    void advance(long nowNanos) {
        now = nowNanos;
        if (ordered < options.maxOutstanding()) {
            progressNanos = now;
        }
    }

    private long maxOrdered() {
        boolean isStalled = now - progressNanos >= options.minSessionMillis() * NANOS_PER_MILLI / 2;
        return isStalled
                ? Math.max(options.maxOutstanding(), options.maxOutstandingBytes() / SMALL_REQUEST_BYTES)
                : options.maxOutstanding();
    }

    /** Adds a decided request that waits for the log. */
    void await(PendingRequest pending) {
        (pending.decision.logged() ? forLog : forState).add(pending);
    }

    /** Queues a request behind the earlier ones of its connection. Pauses the connection if there are too many. */
    void park(PendingRequest pending) {
        count(pending, 1);
        Connection connection = pending.connection;
        connection.waiting.add(pending);
        connection.replyBytes += pending.replyBytes;
        pauseIfTooMuch(connection);
    }

    private void pauseIfTooMuch(Connection connection) {
        if (connection.waiting.size() >= options.maxOutstandingPerConnection()
                || connection.replyBytes >= mostReplyBytes(connection)
                || isOverloaded(connection.user)) {
            pause(connection);
        }
    }

    private static long mostReplyBytes(Connection connection) {
        return connection.link.isWritable() ? MOST_REPLY_BYTES : MOST_UNREAD_BYTES;
    }

    private void pause(Connection connection) {
        if (!connection.paused) {
            if (!connection.waiting.isEmpty()) {
                connection.burst = connection.waiting.size();
            }
            connection.paused = true;
            paused.add(connection);
            connection.link.read(false);
        }
    }

    /** {@return whether a connection may send another request; if not, it is paused until it may} */
    boolean hasCapacity(Connection connection) {
        if (isOverloaded(connection.user)) {
            pause(connection);
        }
        return !connection.paused;
    }

    /** Adds the memory of a request's transaction. */
    void grow(PendingRequest pending, int more) {
        count(pending, -1);
        pending.bytes += more;
        count(pending, 1);
        pauseIfTooMuch(pending.connection);
    }

    private boolean isOverloaded(UserLoad user) {
        return isTooMuch(ordered, user.whole.ordered, user.ordered, maxOrdered())
                || isTooMuch(bytes, user.whole.bytes, user.bytes, options.maxOutstandingBytes());
    }

    /**
     * Beyond the limit there is a reserve of a quarter, of which a user gets an eighth. The parts of a user who has that get a little
     * of the first half only, because a client can invent any number of them.
     */
    private static boolean isTooMuch(long all, long ofUser, long ofPart, long limit) {
        if (all < limit) {
            return false;
        }
        return ofUser < limit / 32 ? all >= limit + limit / 4 : ofPart >= limit / 256 || all >= limit + limit / 8;
    }

    /** {@return the first decided request that can be answered when everything up to this zxid is applied, or null} */
    @Nullable
    PendingRequest poll(long appliedZxid) {
        PendingRequest change = forLog.peek();
        PendingRequest other = forState.peek();
        Queue<PendingRequest> next =
                other == null || change != null && change.decision.zxid() <= other.decision.zxid() ? forLog : forState;
        PendingRequest first = next.peek();
        return first == null || first.decision.zxid() > appliedZxid ? null : next.poll();
    }

    /** Removes and returns the decided requests whose transactions are not in the log. */
    List<PendingRequest> takeUndone() {
        List<PendingRequest> undone = new ArrayList<>(forLog);
        undone.addAll(forState);
        forLog.clear();
        forState.clear();
        return undone;
    }

    /** Removes an answered request, which is the first of its connection or a ping. */
    void release(PendingRequest pending) {
        if (pending.connection.waiting.peekFirst() == pending) {
            pending.connection.waiting.pollFirst();
        } else {
            pending.connection.waiting.remove(pending);
        }
        pending.connection.replyBytes -= pending.replyBytes;
        count(pending, -1);
        if (pending.kind.needsLeader() && pending.kind != PendingRequest.Kind.PING) {
            progressNanos = now;
        }
    }

    private void count(PendingRequest pending, int sign) {
        if (!pending.connection.stalled) {
            long heap = (long) sign * pending.bytes;
            int one = pending.kind.needsLeader() ? sign : 0;
            bytes += heap;
            ordered += one;
            UserLoad user = pending.connection.user;
            user.bytes += heap;
            user.ordered += one;
            user.whole.bytes += heap;
            user.whole.ordered += one;
        }
    }

    /**
     * The client of a connection does not read its replies. Its requests count as memory of this client, and do not pause others.
     */
    void stall(Connection connection) {
        if (!connection.stalled) {
            connection.waiting.forEach(pending -> count(pending, -1));
            connection.stalled = true;
            connection.reportMemory();
        }
    }

    void unstall(Connection connection) {
        connection.stalled = false;
        connection.waiting.forEach(pending -> count(pending, 1));
        connection.reportMemory();
    }

    /** Removes the requests of a closed connection. */
    void forget(Connection connection) {
        connection.waiting.forEach(pending -> count(pending, -1));
        connection.waiting.clear();
        paused.remove(connection);
    }

    /**
     * Resumes paused connections that have few requests left, the longest paused first. A user gets only as many back in a turn as
     * the limit allows: the first ones would otherwise take the share of the others again and again. {@return whether there are more,
     * for another turn}
     */
    boolean resume() {
        if (paused.isEmpty()) {
            return false;
        }
        turn++;
        long free = maxOrdered() - ordered;
        long most = 16 * (options.maxOutstandingBytes() - bytes) / options.maxOutstandingBytes();
        boolean more = false;
        for (Iterator<Connection> all = paused.iterator(); all.hasNext(); ) {
            Connection connection = all.next();
            UserLoad user = connection.user;
            if (connection.waiting.size() > options.maxOutstandingPerConnection() / 2
                    || connection.replyBytes > mostReplyBytes(connection) / 2
                    || isOverloaded(user)) {
                continue;
            }
            if (user.resumedTurn != turn) {
                user.resumedTurn = turn;
                user.resumed = 0;
                user.expected = 0;
            }
            if (user.resumed > 0 && (user.resumed >= most || user.expected + connection.burst > free)) {
                more = true;
                continue;
            }
            user.resumed++;
            user.expected += connection.burst;
            connection.paused = false;
            all.remove();
            connection.link.read(true);
        }
        return more;
    }

    int ordered() {
        return ordered;
    }

    /** {@return the paused connections} */
    Collection<Connection> paused() {
        return paused;
    }

    @Override
    public String toString() {
        return "waiting=" + ordered + " bytes=" + bytes + " paused=" + paused.size();
    }
}

package io.pinfold.server.engine;

import static io.pinfold.server.engine.SharedMemory.CONNECTION_BYTES;
import static io.pinfold.server.engine.SharedMemory.SESSION_BYTES;
import static io.pinfold.server.engine.SharedMemory.WATCH_BYTES;

import io.pinfold.server.consensus.Replica;
import io.pinfold.server.tree.DataTree;
import io.pinfold.server.tree.Limit;
import io.pinfold.server.watch.WatchIndex;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Derives the current limits of sessions, watches and connections from the {@link SharedMemory}. Confined to the node loop.
 *
 * <p>The leader admits data without knowing what the other members have lent to their clients. So the data keeps its own limit, and a member
 * takes the borrowed memory back when the data needs it. Sessions cannot be taken back, but the leader knows them, so
 * very many of them lower the data limit instead.
 */
final class ClientMemory {
    private static final long RECLAIM_INTERVAL_NANOS = 100_000_000;

    private final EngineOptions options;
    private final DataTree tree;
    private final Replica replica;
    private final Limits limits;
    private final ClientConnections connections;
    private final WatchIndex<Connection> watches;
    private SharedMemory shared = SharedMemory.NONE;
    private long reclaimedNanos;

    ClientMemory(EngineContext context, ClientConnections connections, WatchIndex<Connection> watches) {
        this.options = context.options();
        this.tree = context.tree();
        this.replica = context.replica();
        this.limits = context.limits();
        this.connections = connections;
        this.watches = watches;
    }

    void share(SharedMemory budget) {
        shared = budget;
        limits.setMaxConnections(maxConnections());
    }

    /** {@return the watches that always fit} */
    int baseWatches() {
        return options.maxWatches();
    }

    long maxSessions() {
        long fitting = (free() + sessionBytes()) / SESSION_BYTES;
        return Math.max(options.maxSessions(), Math.min(shared.maxSessions(), fitting));
    }

    int maxConnections() {
        long fitting = Math.max(shared.baseConnections(), (free() + connectionBytes()) / CONNECTION_BYTES);
        return shared.isConnectionLimitFixed()
                ? shared.maxConnections()
                : (int) Math.min(shared.maxConnections(), fitting);
    }

    /** {@return the limit for additional watches} In an ensemble, a third of the capacity stays free for the clients of a failed member. */
    long maxWatches() {
        long admissible = hasPeers() ? watchCapacity() / 3 * 2 : watchCapacity();
        return Math.max(options.maxWatches(), Math.min(shared.maxWatches(), admissible));
    }

    /** {@return the limit for the watches that clients bring from another member} */
    long watchCapacity() {
        return Math.max(baseWatchCapacity(), (free() + watchBytes()) / WATCH_BYTES);
    }

    /** {@return the limit for the watches that connected clients depend on} Above it, this member takes borrowed memory back. */
    long watchCeiling() {
        long fitting = shared.bytes() == 0 ? 0 : watches.weight() - overdraft() / WATCH_BYTES;
        return Math.max(watchCapacity(), fitting);
    }

    private long baseWatchCapacity() {
        return options.maxWatches() + (hasPeers() && shared.bytes() > 0 ? options.maxWatches() / 2L : 0);
    }

    /** {@return whether this member could also hold the watches of one that has as many} A single client takes all its watches along. */
    boolean watchesSurviveFailover() {
        return !hasPeers() || 2 * watches.weight() <= watchCapacity();
    }

    /** {@return whether this member could also take its share of the connections of one that has as many} */
    boolean connectionsSurviveFailover() {
        long members = replica.membership().members().size();
        return !hasPeers() || maxConnections() == 0 || connectionCount() * members <= maxConnections() * (members - 1);
    }

    private boolean hasPeers() {
        return replica.membership().members().size() > 1;
    }

    /** Nobody may borrow the base share of another resource. */
    private long free() {
        return shared.bytes() - tree.dataSize() - sessionBytes() - watchBytes() - connectionBytes();
    }

    private long sessionBytes() {
        return SESSION_BYTES
                * (long) Math.max(options.maxSessions(), tree.sessions().size());
    }

    private long watchBytes() {
        return WATCH_BYTES * Math.max(options.maxWatches(), watches.weight());
    }

    private long connectionBytes() {
        return CONNECTION_BYTES * Math.max(shared.baseConnections(), connectionCount());
    }

    private long connectionCount() {
        return connections.all().size();
    }

    /** Publishes the limits of connections and data, and takes back borrowed memory if the budget is overdrawn by more than a sixteenth. */
    void endOfTurn(long now) {
        if (shared.bytes() == 0) {
            return;
        }
        limits.setMaxConnections(maxConnections());
        limits.setDataRoom(dataRoom());
        if (overdraft() > 0 && !watches.isSweeping() && now - reclaimedNanos >= RECLAIM_INTERVAL_NANOS) {
            reclaimedNanos = now;
            reclaim();
        }
    }

    private long dataRoom() {
        long excess = (long) Math.min(tree.sessions().size(), shared.maxSessions()) - shared.sessionsBesideData();
        return excess <= 0 ? Limits.UNLIMITED : limits.dataLimitOf(options.memberId()) - excess * SESSION_BYTES;
    }

    private long overdraft() {
        return tree.dataSize()
                + SESSION_BYTES * (long) tree.sessions().size()
                + WATCH_BYTES * watches.weight()
                + CONNECTION_BYTES * connectionCount()
                - shared.bytes() / 16 * 17;
    }

    /** Closes the connections with the most watches, and then the newest ones. Their sessions can continue at another member. */
    private void reclaim() {
        long borrowedWatches = watches.weight() - baseWatchCapacity() - options.maxWatches() / 16;
        if (borrowedWatches <= 0
                && (shared.isConnectionLimitFixed() || connectionCount() <= shared.baseConnections())) {
            return;
        }
        List<Connection> open = new ArrayList<>(connections.all());
        open.removeIf(connection -> !connection.isOpen() || connection.link.isOperator());
        long needed = overdraft() - CONNECTION_BYTES * (connectionCount() - open.size());
        if (borrowedWatches > 0) {
            Map<Connection, Long> weights = open.stream().collect(Collectors.toMap(one -> one, watches::weightOf));
            open.sort(Comparator.comparing(weights::get, Comparator.reverseOrder()));
            long wanted = Math.min(borrowedWatches, needed / WATCH_BYTES);
            for (int i = 0; i < open.size() && wanted > 0 && watches.sizeOf(open.get(i)) > 0; i++) {
                wanted -= watches.weightOf(open.get(i));
                evict(open.get(i), Limit.WATCHES);
            }
        } else {
            long kept = Math.max(shared.baseConnections(), open.size() - Math.max(0, needed) / CONNECTION_BYTES);
            open.stream().skip(kept).forEach(connection -> evict(connection, Limit.CONNECTIONS));
        }
    }

    private void evict(Connection connection, Limit limit) {
        limits.reject(limit);
        connections.close(connection, "the data needs the memory that " + limit.label() + " had borrowed");
        watches.removeConnection(connection);
    }
}

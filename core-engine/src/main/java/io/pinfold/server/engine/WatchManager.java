package io.pinfold.server.engine;

import static io.pinfold.WatchEvent.Type.NODE_CHILDREN_CHANGED;
import static io.pinfold.WatchEvent.Type.NODE_CREATED;
import static io.pinfold.WatchEvent.Type.NODE_DATA_CHANGED;
import static io.pinfold.WatchEvent.Type.NODE_DELETED;

import io.pinfold.Acl;
import io.pinfold.ErrorCode;
import io.pinfold.WatchEvent;
import io.pinfold.server.engine.stats.RecentChanges;
import io.pinfold.server.tree.Authorizer;
import io.pinfold.server.tree.DataTree;
import io.pinfold.server.tree.Limit;
import io.pinfold.server.tree.TreeListener;
import io.pinfold.server.tree.Znode;
import io.pinfold.server.watch.EventSink;
import io.pinfold.server.watch.Watch;
import io.pinfold.server.watch.WatchIndex;
import io.pinfold.wire.JuteWriter;
import io.pinfold.wire.ReplyBodyCodec;
import io.pinfold.wire.ReplyFieldCodec;
import io.pinfold.wire.Request;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sets the watches of all connections, and turns changes of the tree into events for clients that may read the znode. An event
 * for many connections is encoded once. Confined to the node loop.
 */
final class WatchManager implements TreeListener, EventSink<Connection> {
    private static final long UNKNOWN_ZXID = -1;

    /** The number of watches of closed connections that one turn removes, which takes a few milliseconds. */
    private static final int SWEPT_AT_ONCE = 10_000;

    /** A connection with at most this many may use a reserve above the limit, so that its locks and queues keep working. */
    private static final int FEW_WATCHES = 64;

    private static final int MAX_RESERVED_PATH = 1000;

    /** Clients restore their watches in batches of about 128 KiB, so a much smaller batch is the last one. */
    private static final int MIN_FULL_BATCH_CHARACTERS = 16 * 1024;

    /** A watch that has fired keeps its room for at least this long, and for at most twice as long. */
    private static final long KEPT_NANOS = 60_000_000_000L;

    private static final int PERSISTENT = 0;
    private static final int PERSISTENT_RECURSIVE = 1;

    private final DataTree tree;
    private final ReplyBuffer replies;
    private final Authorizer authorizer;
    private final ClientMemory memory;
    private final RefusedWatches refused;
    private final Limits limits;
    private final TurnLimits turnLimits;
    private final WatchIndex<Connection> index;
    private final RecentChanges recent = new RecentChanges();

    private final JuteWriter encoded = new JuteWriter(256);
    private WatchEvent.Type encodedType = WatchEvent.Type.RESYNC;
    private String encodedPath = "";
    private long encodedZxid;
    /** The zxid of the change that is being applied. */
    private long zxid;
    /** The access lists of the changed znode and its parent. */
    private List<Acl> nodeAcl = Acl.OPEN;

    private List<Acl> parentAcl = Acl.OPEN;
    /** How many more watches of closed connections this turn may remove. */
    private int allowance = SWEPT_AT_ONCE;

    /** The events of this turn, with those that an access control list has withheld. */
    private long eventsOfTurn;

    private long now;
    private long nextFreeingNanos = Long.MIN_VALUE;

    WatchManager(EngineContext context, ReplyBuffer replies, WatchIndex<Connection> index, ClientMemory memory) {
        this.tree = context.tree();
        this.replies = replies;
        this.authorizer = context.options().policy().authorizer();
        this.index = index;
        this.memory = memory;
        this.refused = new RefusedWatches(replies);
        this.limits = context.limits();
        this.turnLimits = context.options().turnLimits();
    }

    WatchIndex<Connection> index() {
        return index;
    }

    void advance(long nowNanos) {
        now = nowNanos;
        refused.expire(now);
        if (now >= nextFreeingNanos) {
            nextFreeingNanos = now + KEPT_NANOS;
            index.freeUnused();
        }
    }

    /**
     * {@return whether the limit does not allow a new watch} A watch that has fired has kept its room, or can use the reserve for
     * failover if that room was freed. After a move, the client may also set watches that fired at the former member, so it can use the
     * reserve for one session timeout.
     */
    private boolean isBeyondLimit(Connection connection, String path) {
        long growth = index.growth(path, connection);
        if (growth == 0) {
            return false;
        }
        boolean isReturning = now < connection.movingUntilNanos || growth <= index.freedOf(connection);
        return isBeyondLimit(connection, List.of(path), () -> index.growth(path, connection), isReturning);
    }

    /**
     * Before it refuses, this frees the room of closed connections: a client that reconnects may need that of its old one. The growth
     * can increase meanwhile, because the paths that only those connections have watched are freed too.
     */
    private boolean isBeyondLimit(Connection connection, List<String> paths, LongSupplier growth, boolean isReturning) {
        if (index.weight() + growth.getAsLong() <= memory.baseWatches()) {
            return false;
        }
        boolean isModest = index.sizeOf(connection) + paths.size() <= FEW_WATCHES
                && paths.stream().allMatch(path -> path.length() <= MAX_RESERVED_PATH);
        while (index.weight() + growth.getAsLong() > limit(isModest, isReturning)) {
            if (!index.isSweeping()) {
                limits.reject(Limit.WATCHES);
                return true;
            }
            index.sweep(SWEPT_AT_ONCE);
        }
        return false;
    }

    private long limit(boolean isModest, boolean isReturning) {
        Capacity capacity = memory.capacity();
        if (isModest) {
            return capacity.allWatches() + memory.baseWatches() / 16;
        }
        return isReturning ? capacity.allWatches() : capacity.newWatches();
    }

    /** Sets a one-shot watch for a read, or refuses the read at the limit. {@return whether the read may be answered} */
    boolean watch(Connection connection, int xid, String path, int kind) {
        if (isBeyondLimit(connection, path)) {
            replies.reply(connection, xid, ErrorCode.NO_ROOM);
            return false;
        }
        index.add(path, connection, kind);
        return true;
    }

    void forget(Connection connection) {
        refused.forget(connection);
        index.removeConnection(connection);
        sweep();
    }

    private void sweep() {
        allowance -= index.sweep(allowance);
    }

    /** {@return whether watches of closed connections are left for the next turn} */
    boolean endOfTurn() {
        sweep();
        allowance = SWEPT_AT_ONCE;
        eventsOfTurn = 0;
        return index.isSweeping();
    }

    // ---- events ----

    /** {@return whether this turn has caused so many events that further transactions should wait for the next one} */
    boolean needsPause() {
        return eventsOfTurn >= turnLimits.events()
                && eventsOfTurn >= (long) turnLimits.eventsPerConnection() * replies.touchedConnections();
    }

    /** {@return the latest changes, for operators} */
    RecentChanges recent() {
        return recent;
    }

    /** Sets the zxid of the changes that follow. */
    void applying(long nextZxid) {
        zxid = nextZxid;
    }

    @Override
    public void created(String path, Znode node, Znode parent) {
        nodeAcl = node.acl();
        parentAcl = parent.acl();
        recent.add(RecentChanges.Type.CREATED, path, node);
        index.created(path, this);
    }

    @Override
    public void deleted(String path, Znode node, Znode parent) {
        nodeAcl = node.acl();
        parentAcl = parent.acl();
        recent.add(RecentChanges.Type.DELETED, path, node);
        index.deleted(path, this);
    }

    @Override
    public void dataChanged(String path, Znode node) {
        nodeAcl = node.acl();
        recent.add(RecentChanges.Type.DATA_CHANGED, path, node);
        index.dataChanged(path, this);
    }

    /** A client that may no longer read the znode hears of it once more: what it knows is not kept up to date any longer. */
    @Override
    public void aclChanged(String path, Znode node, List<Acl> before) {
        recent.add(RecentChanges.Type.ACL_CHANGED, path, node);
        index.hidden(path, new EventSink<>() {
            @Override
            public boolean mayHear(Connection connection, WatchEvent.Type type) {
                eventsOfTurn++;
                return authorizer.permits(before, Acl.READ, connection.identities) && !mayRead(connection, node);
            }

            @Override
            public void deliver(Connection connection, WatchEvent.Type type, String changed) {
                WatchManager.this.deliver(connection, type, changed);
            }
        });
    }

    @Override
    public boolean mayHear(Connection connection, WatchEvent.Type type) {
        eventsOfTurn++;
        List<Acl> acl = type == NODE_CHILDREN_CHANGED ? parentAcl : nodeAcl;
        return authorizer.permits(acl, Acl.READ, connection.identities);
    }

    @Override
    public void deliver(Connection connection, WatchEvent.Type type, String path) {
        if (!connection.isOpen()) {
            return;
        }
        if (type != encodedType || zxid != encodedZxid || !path.equals(encodedPath)) {
            encode(type, path);
        }
        replies.touch(connection);
        connection.out.writeRaw(encoded.array(), 0, encoded.size());
        replies.flushIfLarge(connection);
    }

    private void encode(WatchEvent.Type type, String path) {
        encoded.reset();
        ReplyFieldCodec.writeEventFrame(encoded, type, path, zxid);
        encodedType = type;
        encodedPath = path;
        encodedZxid = zxid;
    }

    // ---- requests ----

    void add(Connection connection, int xid, Request.AddWatch request) {
        if (isBeyondLimit(connection, request.path())) {
            replies.reply(connection, xid, ErrorCode.NO_ROOM);
        } else if (request.mode() == PERSISTENT || request.mode() == PERSISTENT_RECURSIVE) {
            index.add(request.path(), connection, request.mode() == PERSISTENT ? Watch.PERSISTENT : Watch.RECURSIVE);
            replies.reply(connection, xid, ReplyBodyCodec::writeWatchAdded);
        } else {
            replies.reply(connection, xid, ErrorCode.MARSHALLING_ERROR);
        }
    }

    void check(Connection connection, int xid, Request.CheckWatches request) {
        answer(connection, xid, request.type(), index.contains(request.path(), connection, request.type()));
    }

    void remove(Connection connection, int xid, Request.RemoveWatches request) {
        answer(connection, xid, request.type(), index.remove(request.path(), connection, request.type()));
    }

    private void answer(Connection connection, int xid, int type, boolean found) {
        ErrorCode missing = WatchIndex.isWatcherType(type) ? ErrorCode.NO_WATCHER : ErrorCode.MARSHALLING_ERROR;
        replies.reply(connection, xid, found ? ErrorCode.OK : missing);
    }

    /**
     * Restores the watches of a client that reconnected, and sends the events that it missed. Sets all watches or none. Those that fire at
     * once keep their room, like any other watch that has fired.
     */
    void restore(Connection connection, int xid, Request.SetWatches request) {
        List<String> all = Stream.of(
                        request.data(),
                        request.exist(),
                        request.child(),
                        request.persistent(),
                        request.persistentRecursive())
                .flatMap(List::stream)
                .toList();
        LongSupplier growth = () -> all.stream()
                .distinct()
                .mapToLong(path -> index.cost(path, connection))
                .sum();
        if (growth.getAsLong() > 0 && isBeyondLimit(connection, all, growth, true)) {
            refused.refused(connection, request, now);
            // Every client gets this code: only Pinfold's reads it, and it then tries again.
            int mark = replies.beginFrame(connection, xid, tree.lastZxid(), ErrorCode.NO_ROOM.number());
            connection.out.endFrame(mark);
            return;
        }
        all.stream().distinct().forEach(path -> index.reserve(path, connection));
        long seen = request.relativeZxid();
        applying(UNKNOWN_ZXID);
        restore(
                connection,
                request.data(),
                Watch.DATA,
                node -> node == null ? NODE_DELETED : node.mzxid() > seen ? NODE_DATA_CHANGED : null);
        restore(connection, request.exist(), Watch.DATA, node -> node == null ? null : NODE_CREATED);
        restore(
                connection,
                request.child(),
                Watch.CHILD,
                node -> node == null ? NODE_DELETED : node.pzxid() > seen ? NODE_CHILDREN_CHANGED : null);
        request.persistent().forEach(path -> index.add(path, connection, Watch.PERSISTENT));
        request.persistentRecursive().forEach(path -> index.add(path, connection, Watch.RECURSIVE));
        // If a later batch is refused, the client must not have learned a later zxid from this one.
        boolean mayContinue = all.stream().mapToLong(String::length).sum() >= MIN_FULL_BATCH_CHARACTERS;
        replies.reply(connection, xid, mayContinue ? Math.min(seen, tree.lastZxid()) : tree.lastZxid(), ErrorCode.OK);
        refused.restored(connection, request);
    }

    /** Sends the event that each one-shot watch missed, or else sets the watch again. */
    private void restore(
            Connection connection,
            List<String> paths,
            int kind,
            Function<@Nullable Znode, WatchEvent.@Nullable Type> missedEvent) {
        for (String path : paths) {
            Znode node = tree.get(path);
            WatchEvent.Type missed = missedEvent.apply(node);
            if (missed != null && mayRead(connection, node)) {
                deliver(connection, missed, path);
            } else {
                index.add(path, connection, kind);
            }
        }
    }

    /** Any client may learn that a znode was deleted. */
    private boolean mayRead(Connection connection, @Nullable Znode node) {
        return node == null || authorizer.permits(node.acl(), Acl.READ, connection.identities);
    }
}

package io.pinfold.framework;

import io.pinfold.BadArgumentsException;
import io.pinfold.ErrorCode;
import io.pinfold.NoNodeException;
import io.pinfold.PinfoldException;
import io.pinfold.Stat;
import io.pinfold.WatchEvent;
import io.pinfold.ZnodePath;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.Children;
import io.pinfold.client.ClientRuntime;
import io.pinfold.client.Node;
import io.pinfold.internal.Attempts;
import io.pinfold.internal.core.CallInternals;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the copy of a subtree up to date with reads: one for each event, and one for each znode after a lost
 * connection.
 *
 * <p>A server reports a change before it answers a read that shows the change. So when no read is pending, every znode
 * is in its state at the time of the last answer. The copy then shows one moment, and {@code onIdle} is called.
 *
 * <p>Confined to the tree's executor.
 */
final class TreeSynchronizer {
    private static final Logger LOG = LoggerFactory.getLogger(WatchedTree.class);
    /**
     * The number of concurrent reads: enough to use the connection, few enough not to delay other calls of the client.
     */
    private static final int VISITS_AT_ONCE = 256;

    private static final int ZNODES_PER_AUDIT = 16;

    private static final long NONE = Long.MAX_VALUE;

    /** The read of one znode, or of a whole subtree. */
    private static final class Visit {
        final String path;
        boolean deep;
        boolean againDeep;
        /** Whether it looks for changes that caused no event. */
        boolean isAudit;
        /** Whether an event has reported the deletion of the znode that the copy has. */
        boolean wasDeleted;

        int setbacks;
        /** The number of the earliest cause of this read. */
        final long cause;

        /** The same for the next read, if the znode has changed since this one was sent. */
        long againCause = NONE;

        Visit(String path, boolean deep, long cause) {
            this.cause = cause;
            this.path = path;
            this.deep = deep;
        }
    }

    private final AsyncClient async;
    private final Attempts attempts;
    private final TreeOptions options;
    private final Runnable onIdle;
    private final Map<String, Visit> visits = new HashMap<>();
    private final Deque<Visit> waiting = new ArrayDeque<>();
    private int underWay;
    /** Counts the events and other causes of reads. */
    private long causes;

    private boolean stopped;

    private @Nullable PersistentSortedMap<Node> nodes;
    /** Znodes that exist, although the server does not let the client read them. Their known state stays, and they are read again. */
    private final NavigableMap<String, PinfoldException> unreadable = new TreeMap<>();

    private boolean rereading;
    /** Whether the next read of the whole tree must wait for a sync. */
    private boolean needsSync;
    /** The last path that an audit has passed. */
    private String audited = "";

    private Set<String> touched = new TreeSet<>();
    private long zxid;
    private @Nullable PinfoldException refusal;
    private @Nullable PinfoldException gap;

    TreeSynchronizer(
            AsyncClient async, ClientRuntime runtime, Executor executor, TreeOptions options, Runnable onIdle) {
        this.async = async;
        this.attempts = new Attempts(runtime, executor);
        this.options = options;
        this.onIdle = onIdle;
    }

    /** Reads the whole tree again. */
    void walk() {
        refusal = null;
        gap = null;
        zxid = 0; // the server may be another one, whose zxids start again
        needsSync = true;
        visit(options.root(), true);
    }

    /**
     * Compares the top and the next few persistent znodes with the server, which withholds the events of znodes that the client may not read.
     * Such a znode shows in the number of its parent's children.
     */
    void audit() {
        Set<String> paths = new TreeSet<>(Set.of(options.root()));
        while (paths.size() <= ZNODES_PER_AUDIT) {
            String next = PersistentSortedMap.ceiling(nodes, audited + '\0');
            Node node = next == null ? null : PersistentSortedMap.get(nodes, next);
            audited = node == null ? "" : node.path();
            if (node == null) {
                break;
            }
            if (!node.stat().isEphemeral()) {
                paths.add(node.path());
            }
        }
        for (String path : paths) {
            if (!visits.containsKey(path) && !unreadable.containsKey(path)) {
                Visit visit = new Visit(path, false, ++causes);
                visit.isAudit = true;
                start(visit);
            }
        }
    }

    /** Handles an event of the recursive watch. */
    void event(WatchEvent event) {
        String path = event.path();
        if (!options.covers(path)) {
            return;
        }
        zxid = Math.max(zxid, event.zxid());
        boolean isDeletion = event.type() == WatchEvent.Type.NODE_DELETED;
        if (isDeletion && event.zxid() < 0 && !path.equals(options.root())) {
            visit(ZnodePath.parent(path), false); // its metadata contains the time of this change
        }
        // Only the read removes a deleted znode, because the same transaction may have created it again.
        visit(path, false).wasDeleted |= isDeletion;
    }

    /** {@return whether no reads are pending} */
    boolean isIdle() {
        return visits.isEmpty();
    }

    /** {@return a condition: all reads are answered that the events until now have caused} A busy tree may never be idle. */
    BooleanSupplier readUpToNow() {
        long last = causes;
        return () -> visits.values().stream().allMatch(visit -> Math.min(visit.cause, visit.againCause) > last);
    }

    /** Sends no further requests. */
    void stop() {
        stopped = true;
        attempts.close();
        waiting.clear();
    }

    @Nullable
    PersistentSortedMap<Node> nodes() {
        return nodes;
    }

    long zxid() {
        return zxid;
    }

    /** {@return the paths that exist, but cannot be read} */
    Set<String> unreadable() {
        return Set.copyOf(unreadable.keySet());
    }

    /** {@return why the top znode cannot be read, if so} */
    @Nullable
    PinfoldException refusal() {
        return refusal;
    }

    /** {@return why a part of the tree cannot be read although it exists, if so} */
    @Nullable
    PinfoldException gap() {
        return gap;
    }

    /** {@return the paths that may have changed since the last call, in order} */
    Set<String> takeChangedPaths() {
        Set<String> taken = touched;
        touched = new TreeSet<>();
        return taken;
    }

    // Reads.

    private Visit visit(String path, boolean deep) {
        return visit(path, deep, ++causes);
    }

    private Visit visit(String path, boolean deep, long cause) {
        Visit known = visits.get(path);
        if (known != null) {
            known.againCause = Math.min(known.againCause, cause);
            known.againDeep |= deep;
            return known;
        }
        // The descendants of an unreadable znode may have changed as well.
        return start(new Visit(path, deep || unreadable.containsKey(path), cause));
    }

    private Visit start(Visit visit) {
        visits.put(visit.path, visit);
        waiting.add(visit);
        pump();
        return visit;
    }

    private void pump() {
        while (!stopped && underWay < VISITS_AT_ONCE && !waiting.isEmpty()) {
            underWay++;
            begin(waiting.remove());
        }
    }

    private void begin(Visit visit) {
        if (needsSync && visit.deep && visit.path.equals(options.root())) {
            // A server without a quorum refuses the sync; its state is better than none.
            CompletableFuture<Boolean> sync = async.sync(visit.path).thenApply(synced -> true);
            then(visit, Failures.ifRefused(sync, ErrorCode.NOT_READ_ONLY, false), synced -> {
                needsSync = false;
                begin(visit);
            });
        } else if (!options.withData()
                || (visit.deep || visit.isAudit) && PersistentSortedMap.get(nodes, visit.path) != null) {
            then(visit, async.exists(visit.path, null), stat -> onStat(visit, stat));
        } else {
            readData(visit);
        }
    }

    /** Continues a visit with the answer to one of its reads. */
    private <T> void then(Visit visit, CompletableFuture<T> read, Consumer<T> next) {
        read.whenComplete((answer, failure) -> {
            if (answer == null) {
                failed(visit, failure);
            } else {
                next.accept(answer);
            }
        });
    }

    private void onStat(Visit visit, Optional<Stat> found) {
        if (found.isEmpty()) {
            gone(visit);
        } else {
            Stat stat = found.get();
            Node known = PersistentSortedMap.get(nodes, visit.path);
            if (!options.withData()) {
                present(visit, new Node(visit.path, null, stat));
            } else if (known != null && isSame(known.stat(), stat)) {
                present(visit, new Node(visit.path, known.data(), stat));
            } else {
                readData(visit);
            }
        }
    }

    private void readData(Visit visit) {
        then(visit, async.get(visit.path, null), node -> present(visit, node));
    }

    private void present(Visit visit, Node node) {
        put(node);
        boolean lists = visit.deep
                || visit.isAudit
                        && node.stat().numChildren()
                                != knownChildren(visit.path).size();
        if (!lists || !options.coversChildrenOf(visit.path)) {
            succeeded(visit);
        } else if (node.stat().numChildren() == 0) {
            removeDescendants(visit.path);
            succeeded(visit);
        } else {
            then(visit, async.children(visit.path, null), listing -> onListed(visit, listing));
        }
    }

    private void onListed(Visit visit, Children listing) {
        note(listing.stat());
        Set<String> names = Set.copyOf(listing.names());
        for (String name : knownChildren(visit.path)) {
            if (!names.contains(name)) {
                removeWithDescendants(ZnodePath.child(visit.path, name));
            }
        }
        for (String name : listing.names()) {
            String child = ZnodePath.child(visit.path, name);
            if (options.covers(child) && (visit.deep || PersistentSortedMap.get(nodes, child) == null)) {
                visit(child, true, visit.cause);
            }
        }
        succeeded(visit);
    }

    private List<String> knownChildren(String path) {
        return new TreeSnapshot(options.root(), zxid, false, nodes).children(path);
    }

    private void gone(Visit visit) {
        removeWithDescendants(visit.path);
        if (visit.path.equals(options.root())) {
            dateAbsence(visit, visit.path);
        } else {
            succeeded(visit);
        }
    }

    /** If the top does not exist, its nearest existing ancestor shows since when. */
    private void dateAbsence(Visit visit, String missing) {
        if (missing.equals(ZnodePath.ROOT)) {
            succeeded(visit);
            return;
        }
        String parent = ZnodePath.parent(missing);
        then(visit, async.exists(parent, null), stat -> {
            if (stat.isEmpty()) {
                dateAbsence(visit, parent);
            } else {
                note(stat.get());
                succeeded(visit);
            }
        });
    }

    private void failed(Visit visit, @Nullable Throwable failure) {
        PinfoldException cause = Failures.causeOf(failure);
        if (cause instanceof NoNodeException) {
            gone(visit);
        } else if (BackgroundWork.isEndedBy(cause)) {
            refusal = cause; // no further reads are possible; the copy stays
            stop();
            onIdle.run();
        } else if (Failures.mayPass(cause)) {
            underWay--;
            attempts.later(Attempts.outageDelay(visit.setbacks++), () -> {
                waiting.add(visit);
                pump();
            });
        } else if (cause instanceof BadArgumentsException) { // longer than the client accepts: the known state stays
            gap = visit.isAudit ? gap : cause; // the events still keep the copy up to date
            done(visit);
        } else {
            if (visit.wasDeleted) {
                removeWithDescendants(visit.path); // the unreadable znode is a new one
            }
            if (visit.path.equals(options.root())) {
                refusal = cause;
            }
            if (unreadable.put(visit.path, cause) == null) {
                LOG.warn("watched-tree-hidden path={} reason={}", visit.path, cause.getMessage());
                attempts.succeeded(); // the first retry for this znode must not wait long
            }
            done(visit);
        }
    }

    private void succeeded(Visit visit) {
        if (visit.path.equals(options.root())) {
            refusal = null;
        }
        unreadable.remove(visit.path);
        done(visit);
    }

    /** No event tells that a znode may be read again. */
    void readUnreadableLater() {
        if (rereading || unreadable.isEmpty()) {
            return;
        }
        rereading = true;
        attempts.retry(unreadable.firstEntry().getValue(), () -> {
            rereading = false;
            unreadable().forEach(path -> visit(path, true));
        });
    }

    private void done(Visit visit) {
        underWay--;
        visits.remove(visit.path);
        if (visit.againCause != NONE && !stopped) {
            visit(visit.path, visit.againDeep, visit.againCause);
        }
        pump();
        if (visits.isEmpty() && !stopped) {
            onIdle.run();
        }
    }

    // The copy.

    private void put(Node node) {
        note(node.stat());
        nodes = PersistentSortedMap.with(nodes, node.path(), node);
        touched.add(node.path());
    }

    private void removeWithDescendants(String path) {
        removeDescendants(path);
        remove(path);
        unreadable.remove(path);
    }

    private void removeDescendants(String path) {
        for (Node node : new TreeSnapshot(options.root(), zxid, false, nodes).below(path)) {
            remove(node.path());
        }
        String prefix = TreeSnapshot.prefix(path);
        unreadable.subMap(prefix, false, TreeSnapshot.after(prefix), false).clear();
    }

    private void remove(String path) {
        if (PersistentSortedMap.get(nodes, path) != null) {
            nodes = PersistentSortedMap.without(nodes, path);
            touched.add(path);
        }
    }

    private void note(Stat stat) {
        zxid = Math.max(zxid, Math.max(stat.pzxid(), Math.max(stat.czxid(), stat.mzxid())));
    }

    /** Equal zxids are not enough: after a server was set up with empty data, they start again. */
    static boolean isSame(Stat one, Stat other) {
        return CallInternals.isSameZnode(one, other)
                && one.mzxid() == other.mzxid()
                && one.mtime() == other.mtime()
                && one.version() == other.version();
    }
}

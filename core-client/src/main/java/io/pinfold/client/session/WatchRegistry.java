package io.pinfold.client.session;

import io.pinfold.ErrorCode;
import io.pinfold.WatchEvent;
import io.pinfold.WatcherType;
import io.pinfold.wire.Ancestors;
import io.pinfold.wire.Request;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The watches of a client: which targets get which event, and which watches a new connection must set. A watch counts
 * from the reply that confirms it. Confined to the client's loop.
 *
 * <p>Servers keep one-shot watches on data and on existence in one table; the client needs two. After a lost connection
 * the server compares the client's last knowledge of the znode with its own, to send missed events.
 */
final class WatchRegistry {
    private final WatchersByPath data = new WatchersByPath();
    private final WatchersByPath absent = new WatchersByPath();
    private final WatchersByPath children = new WatchersByPath();
    private final WatchersByPath persistent = new WatchersByPath();
    private final WatchersByPath recursive = new WatchersByPath();
    /** Paths and kinds of persistent watches that remain on the server only because one-shot watches rely on them. */
    private final Map<String, WatchRequest.Kind> left = new LinkedHashMap<>();
    /** One-shot watches that have lost a target since the last {@link #removeLeftOver}, and may still be set on the server. */
    private final List<WatchRequest> abandoned = new ArrayList<>();

    /** {@return the number of watches: one for each znode and kind, whatever the number of targets} */
    int count() {
        return data.size() + absent.size() + children.size() + persistent.size() + recursive.size();
    }

    /** A call that sets a watch was submitted. */
    void expect(WatchRequest request) {
        table(request.kind()).expect(request.path(), request.target());
    }

    /** The call was answered. */
    void answered(WatchRequest request, int err, boolean stillWanted) {
        unexpect(request);
        boolean missing = err == ErrorCode.NO_NODE.number();
        boolean set = err == 0
                || missing
                        && (request.kind() == WatchRequest.Kind.EXISTS
                                || request.kind().isPersistent());
        if (set && stillWanted && !request.target().isClosed()) {
            WatchersByPath into =
                    missing && request.kind() == WatchRequest.Kind.EXISTS ? absent : table(request.kind());
            into.add(request.path(), request.target());
        } else if (set && !request.kind().isPersistent()) {
            abandoned.add(request);
        }
    }

    /** The call was lost; it may be submitted again. */
    void unexpect(WatchRequest request) {
        table(request.kind()).unexpect(request.path(), request.target());
    }

    private WatchersByPath table(WatchRequest.Kind kind) {
        return switch (kind) {
            case DATA, EXISTS -> data;
            case CHILDREN -> children;
            case PERSISTENT -> persistent;
            case RECURSIVE -> recursive;
        };
    }

    /**
     * {@return whether a persistent watch on the same znode delivers the events of a one-shot watch} Then the client
     * does not set the one-shot watch on the server: Apache ZooKeeper 3.6 to 3.8 would replace the persistent watch by
     * it.
     */
    boolean covers(WatchRequest.Kind kind, String path) {
        WatchRequest.Kind leftThere = left.get(path);
        boolean all = persistent.all().containsKey(path) || leftThere == WatchRequest.Kind.PERSISTENT;
        return switch (kind) {
            case CHILDREN -> all;
            case DATA, EXISTS -> all || recursive.all().containsKey(path) || leftThere == WatchRequest.Kind.RECURSIVE;
            case PERSISTENT, RECURSIVE -> false;
        };
    }

    /** Passes an event from the server to all targets concerned, once to each. */
    void dispatch(WatchEvent.Type type, String path, long zxid) {
        Set<WatchTarget> told = new LinkedHashSet<>();
        switch (type) {
            case NODE_CREATED, NODE_DATA_CHANGED -> {
                data.consume(path, told);
                absent.consume(path, told);
            }
            case NODE_CHILDREN_CHANGED -> children.consume(path, told);
            case NODE_DELETED -> {
                data.consume(path, told);
                absent.consume(path, told);
                children.consume(path, told);
            }
            case RESYNC, WATCH_LOST -> throw new IllegalArgumentException(type + " does not come from servers");
        }
        persistent.collect(path, told);
        // The server reports changes of children for other watches; recursive watches get the event of the child
        // itself.
        if (type != WatchEvent.Type.NODE_CHILDREN_CHANGED && !recursive.isEmpty()) {
            recursive.collect(path, told);
            Ancestors.of(path, recursive.all().keySet()).forEach(above -> recursive.collect(above, told));
        }
        for (WatchTarget target : told) {
            target.onEvent(type, path, zxid);
        }
    }

    /**
     * Removes a persistent watch.
     *
     * @return the requests for the server: none if other targets need the watch, or one-shot watches rely on it
     */
    List<Request> removePersistent(WatchRequest request) {
        WatchersByPath table = table(request.kind());
        if (!table.remove(request.path(), request.target()) || table.isWanted(request.path())) {
            return List.of();
        }
        left.merge(request.path(), request.kind(), (one, other) -> one == WatchRequest.Kind.PERSISTENT ? one : other);
        return removeLeftOver();
    }

    /** {@return the requests that remove watches from the server which no target needs any more} */
    List<Request> removeLeftOver() {
        if (left.isEmpty() && abandoned.isEmpty()) {
            return List.of();
        }
        List<Request> requests = new ArrayList<>();
        for (WatchRequest watch : abandoned) {
            if (mayRemoveOneShot(watch)) {
                WatcherType type = watch.kind() == WatchRequest.Kind.CHILDREN ? WatcherType.CHILDREN : WatcherType.DATA;
                requests.add(new Request.RemoveWatches(watch.path(), type.number()));
            }
        }
        abandoned.clear();
        left.entrySet().removeIf(entry -> {
            String path = entry.getKey();
            if (isOneShotWanted(path)) {
                return false;
            }
            if (!table(entry.getValue()).isWanted(path)) {
                // Servers before 3.9 do not know the types of persistent watches.
                boolean only = !persistent.isWanted(path) && !recursive.isWanted(path);
                WatcherType type = only ? WatcherType.ANY : typeOf(entry.getValue());
                requests.add(new Request.RemoveWatches(path, type.number()));
            }
            return true;
        });
        return requests;
    }

    /** Apache ZooKeeper 3.6 to 3.8 would also remove a persistent watch on that path, even one that is just being set. */
    private boolean mayRemoveOneShot(WatchRequest watch) {
        String path = watch.path();
        boolean isWanted = watch.kind() == WatchRequest.Kind.CHILDREN
                ? children.isWanted(path)
                : data.isWanted(path) || absent.isWanted(path);
        return !isWanted && !persistent.isWanted(path) && !recursive.isWanted(path) && !left.containsKey(path);
    }

    private static WatcherType typeOf(WatchRequest.Kind lasting) {
        return lasting == WatchRequest.Kind.PERSISTENT ? WatcherType.PERSISTENT : WatcherType.PERSISTENT_RECURSIVE;
    }

    private boolean isOneShotWanted(String path) {
        return data.isWanted(path) || absent.isWanted(path) || children.isWanted(path);
    }

    /**
     * Removes the one-shot watches of a target, including those whose calls are under way.
     *
     * @return the requests for the server: none for kinds that other targets need
     */
    List<Request> removeOneShot(String path, WatchTarget target) {
        data.closeExpected(path, target);
        children.closeExpected(path, target);
        if (data.remove(path, target) | absent.remove(path, target)) {
            abandoned.add(new WatchRequest(WatchRequest.Kind.DATA, path, target));
        }
        if (children.remove(path, target)) {
            abandoned.add(new WatchRequest(WatchRequest.Kind.CHILDREN, path, target));
        }
        return removeLeftOver();
    }

    /** {@return the requests that set all watches again on another connection} */
    List<WatchBatch> renewals(long lastZxid) {
        left.clear();
        List<WatchersByPath> tables = List.of(data, absent, children, persistent, recursive);
        return WatchBatch.pack(
                lastZxid, tables.stream().map(table -> table.all().keySet()).toList());
    }

    /** The server has set the watches of a batch again: targets of persistent watches must read again. */
    void renewed(WatchBatch batch) {
        tell(persistent, batch.persistent(), WatchEvent.Type.RESYNC);
        tell(recursive, batch.recursive(), WatchEvent.Type.RESYNC);
    }

    /** The server refused a batch, because it does not support persistent watches: they are lost. */
    void refused(WatchBatch batch) {
        tell(persistent, batch.persistent(), WatchEvent.Type.WATCH_LOST);
        tell(recursive, batch.recursive(), WatchEvent.Type.WATCH_LOST);
        batch.persistent().forEach(persistent.all()::remove);
        batch.recursive().forEach(recursive.all()::remove);
    }

    private static void tell(WatchersByPath table, List<String> paths, WatchEvent.Type type) {
        for (String path : paths) {
            Set<WatchTarget> told = new LinkedHashSet<>();
            table.collect(path, told);
            told.forEach(target -> target.onEvent(type, path, -1));
        }
    }

    /** The session has ended, and its one-shot watches with it. */
    void endOneShots() {
        Map<String, Set<WatchTarget>> told = new LinkedHashMap<>();
        for (WatchersByPath table : List.of(data, absent, children)) {
            table.all()
                    .forEach((path, targets) -> told.computeIfAbsent(path, p -> new LinkedHashSet<>())
                            .addAll(targets));
            table.clear();
        }
        told.forEach(
                (path, targets) -> targets.forEach(target -> target.onEvent(WatchEvent.Type.WATCH_LOST, path, -1)));
    }

    /** The client is closed: all watches end. */
    void endAll() {
        endOneShots();
        for (WatchersByPath table : List.of(persistent, recursive)) {
            tell(table, List.copyOf(table.all().keySet()), WatchEvent.Type.WATCH_LOST);
            table.clear();
        }
    }
}

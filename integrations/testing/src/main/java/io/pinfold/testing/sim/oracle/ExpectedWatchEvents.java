package io.pinfold.testing.sim.oracle;

import io.pinfold.WatchEvent;
import io.pinfold.ZnodePath;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The watches of one connection, the events that it received, and those that it must still receive. Confined to the
 * simulation thread.
 */
final class ExpectedWatchEvents {
    private record Due(long zxid, WatchEvent.Type type, String path) {}

    final TreeSet<String> data = new TreeSet<>();
    final TreeSet<String> child = new TreeSet<>();
    final TreeSet<String> persistent = new TreeSet<>();
    final TreeSet<String> recursive = new TreeSet<>();

    private final long connection;
    private final String invariant;
    private final ArrayDeque<Due> got = new ArrayDeque<>();
    private final ArrayDeque<Due> owed = new ArrayDeque<>();
    private long position;
    private boolean lost;

    ExpectedWatchEvents(long connection, String invariant) {
        this.connection = connection;
        this.invariant = invariant;
    }

    void told(SimEvent.EventReceived told) {
        got.add(new Due(told.zxid(), told.type(), told.path()));
    }

    /**
     * A reply or an event shows that the member has applied everything up to this zxid.
     *
     * @param partly whether events of the last transaction may still arrive
     */
    void advance(Model model, long zxid, boolean partly) {
        if (data.isEmpty() && child.isEmpty() && persistent.isEmpty() && recursive.isEmpty()) {
            position = Math.max(position, zxid);
        } else if (!model.remembers(position)) {
            lost = true;
        }
        for (Model.Step step : lost ? List.<Model.Step>of() : model.between(position, zxid)) {
            for (State.Change change : step.after().changes) {
                owe(step.entry().zxid(), change);
            }
        }
        position = Math.max(position, zxid);
        if (lost) {
            got.clear();
            owed.clear();
            return;
        }
        while (!got.isEmpty() && !owed.isEmpty() && (got.peek().zxid() > 0 || !partly)) {
            requireEqual(got.poll(), owed.poll());
        }
        if (!owed.isEmpty() && !(partly && owed.peek().zxid() == zxid)) {
            throw violation("did not get the event " + owed.peek() + " before 0x" + Long.toHexString(zxid));
        }
        if (partly && !got.isEmpty() && got.peek().zxid() > 0) {
            throw violation("got the event " + got.peek() + ", which no watch of it expects");
        }
    }

    void requireNothingMore() {
        if (lost) {
            got.clear();
        }
        if (!got.isEmpty()) {
            throw violation("got the event " + got.peek() + ", which no watch of it expects");
        }
    }

    private void requireEqual(Due told, Due due) {
        if (!told.equals(due)) {
            throw violation("got the event " + told + " instead of " + due);
        }
    }

    private void owe(long zxid, State.Change change) {
        String path = change.path();
        boolean deleted = change.type() == WatchEvent.Type.NODE_DELETED;
        boolean told = data.remove(path);
        told |= deleted && child.remove(path);
        told |= persistent.contains(path) || recursive.contains(path);
        for (String above = path; above.length() > 1 && !told; ) {
            above = ZnodePath.parent(above);
            told = recursive.contains(above);
        }
        if (told) {
            owed.add(new Due(zxid, change.type(), path));
        }
        if (change.type() == WatchEvent.Type.NODE_DATA_CHANGED) {
            return;
        }
        String parent = ZnodePath.parent(path);
        if (child.remove(parent) | persistent.contains(parent)) {
            owed.add(new Due(zxid, WatchEvent.Type.NODE_CHILDREN_CHANGED, parent));
        }
    }

    /** Missed events must arrive at once, in the order of the request; the other paths are watched again. */
    void restore(
            @Nullable State state,
            long seen,
            List<String> dataPaths,
            List<String> existPaths,
            List<String> childPaths) {
        if (state == null) { // the member lags further behind than the model remembers
            lost = true;
            return;
        }
        List<Due> missed = new ArrayList<>();
        for (String path : dataPaths) {
            ModelNode node = state.node(path);
            if (node == null) {
                missed.add(new Due(-1, WatchEvent.Type.NODE_DELETED, path));
            } else if (node.mzxid > seen) {
                missed.add(new Due(-1, WatchEvent.Type.NODE_DATA_CHANGED, path));
            } else {
                data.add(path);
            }
        }
        for (String path : existPaths) {
            if (state.node(path) != null) {
                missed.add(new Due(-1, WatchEvent.Type.NODE_CREATED, path));
            } else {
                data.add(path);
            }
        }
        for (String path : childPaths) {
            ModelNode node = state.node(path);
            if (node == null) {
                missed.add(new Due(-1, WatchEvent.Type.NODE_DELETED, path));
            } else if (node.pzxid > seen) {
                missed.add(new Due(-1, WatchEvent.Type.NODE_CHILDREN_CHANGED, path));
            } else {
                child.add(path);
            }
        }
        for (Due due : missed) {
            if (got.isEmpty()) {
                throw violation("did not get the missed event " + due);
            }
            requireEqual(got.poll(), due);
        }
    }

    void remove(String path, int type) {
        if (type == 1 || type == 3) {
            child.remove(path);
        }
        if (type == 2 || type == 3) {
            data.remove(path);
        }
        if (type == 4 || type == 3) {
            persistent.remove(path);
        }
        if (type == 5 || type == 3) {
            recursive.remove(path);
        }
    }

    private Violation violation(String what) {
        return new Violation(invariant, "connection " + connection + ' ' + what);
    }
}

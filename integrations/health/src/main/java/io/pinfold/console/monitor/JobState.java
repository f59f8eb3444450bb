package io.pinfold.console.monitor;

import io.pinfold.Acl;
import io.pinfold.ZnodePath;
import io.pinfold.console.diagnosis.RecipeLayout;
import io.pinfold.console.diagnosis.RecipeLayout.JobRecord;
import io.pinfold.console.diagnosis.RecipeLayout.Marker;
import io.pinfold.locks.format.StoredFailure;
import io.pinfold.server.engine.EngineView;
import io.pinfold.server.tree.Znode;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the znodes of a job say about it. Reading them takes a constant time. Immutable.
 *
 * @param last the last recorded run; null if there is none
 * @param recordedAt when that run was recorded; null if that is unknown, as after a restore
 * @param failure the last failure; null if there is none, or if a later run has been recorded
 * @param failureAcl who may read the failure
 * @param runner the holder of the job's lock; null if there is none
 */
public record JobState(
        @Nullable JobRecord last,
        @Nullable Instant recordedAt,
        @Nullable StoredFailure failure,
        List<Acl> failureAcl,
        @Nullable ContenderInfo runner) {
    /** A walk looks at the data of every znode on the node loop. Only an owner's name can make a job's data longer. */
    private static final int MAX_DATA_BYTES = 2_048;

    private static final int MAX_CHILDREN = 8;

    /** {@return whether a znode is worth a {@link RecipeScan} as a job} This builds no path. On the node loop. */
    public static boolean mayBeJob(Znode node) {
        if (node.dataLength() > 0) {
            return recordIn(node) != null;
        }
        return node.childCount() > 0
                && node.oldestChildren(MAX_CHILDREN).stream()
                        .map(TreeCursor::nameOf)
                        .anyMatch(RecipeLayout::isChildOfJob);
    }

    /** {@return the job at a znode; null if there is none} On the node loop. */
    static @Nullable JobState of(EngineView view, Znode node) {
        JobRecord last = recordIn(node);
        if (last == null && node.dataLength() > 0) {
            return null;
        }
        String path = node.path();
        Znode lock = view.znode(ZnodePath.child(path, RecipeLayout.RUNNING));
        Znode child = view.znode(ZnodePath.child(path, StoredFailure.NAME));
        StoredFailure failure =
                child == null ? null : StoredFailure.parse(dataOf(child)).orElse(null);
        boolean hasOnlyItsLock = lock != null
                && node.childCount() == 1
                && RecipeLayout.isUsedLock(new ServerTree(view).someChildren(lock.path()), lock.stat());
        if (last == null && failure == null && !hasOnlyItsLock) {
            return null;
        }
        ContenderInfo runner = lock == null ? null : holderOf(lock);
        long failedToken = failure == null ? 0 : failure.fencingToken();
        Instant recordedAt = last == null
                ? null
                : last.recordedAt(node.stat(), lock == null ? null : lock.stat(), failedToken)
                        .orElse(null);
        return child != null && failure != null && failure.isCurrent(last == null ? 0 : last.fencingToken())
                ? new JobState(last, recordedAt, failure, child.acl(), runner)
                : new JobState(last, recordedAt, null, List.of(), runner);
    }

    private static @Nullable JobRecord recordIn(Znode node) {
        byte[] data = dataOf(node);
        boolean beginsWithNumber = data != null && data.length > 0 && (data[0] == '-' || Character.isDigit(data[0]));
        return beginsWithNumber ? JobRecord.parse(data, node.stat()) : null;
    }

    private static byte @Nullable [] dataOf(Znode node) {
        return node.dataLength() > MAX_DATA_BYTES || node.ephemeralOwner() != 0 ? null : node.data();
    }

    private static @Nullable ContenderInfo holderOf(Znode lock) {
        return lock.oldestChildren(MAX_CHILDREN).stream()
                .filter(child -> child.ephemeralOwner() != 0 && Marker.of(TreeCursor.nameOf(child)) == Marker.LOCK)
                .findFirst()
                .map(ContenderInfo::of)
                .orElse(null);
    }

    /** {@return an estimate of the heap that this object takes} */
    public int heapBytes() {
        int characters = (last == null ? 0 : last.owner().length())
                + (failure == null
                        ? 0
                        : failure.owner().length() + failure.exceptionClass().length())
                + (runner == null ? 0 : runner.name().length() + runner.owner().length());
        return 500 + 2 * characters;
    }
}

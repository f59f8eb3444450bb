package io.pinfold.backup;

import io.pinfold.server.storage.ReadOnlyStorage;
import io.pinfold.server.tree.NodeKind;
import io.pinfold.server.tree.Txn;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the last deletion of a subtree. Clients delete it znode by znode. What belongs together are the deletions of one session that did
 * nothing else meanwhile and did not pause. Confined to one thread.
 */
final class DeletionFinder {
    private static final long LONGEST_PAUSE_MILLIS = 60_000;

    private final Selection selection;
    private final Map<Long, Run> runs = new HashMap<>();
    /** Sessions that did something else after the beginning of the log, so that their earlier deletions do not count. */
    private final Set<Long> others = new HashSet<>();
    /** Until then, a deletion may have begun before the log does. */
    private long doubtfulUntilMillis;

    /** Paths of ephemeral znodes, which nobody brings back. */
    private final Set<String> ephemerals = new HashSet<>();
    /** The latest deletions of all sessions since the one that was found. */
    private @Nullable Run latest;
    /** Those before the last pause: somebody may have repeated a deletion that broke off. */
    private @Nullable Run earlier;

    private @Nullable Deletion found;

    /** @param isWhole whether the log has its beginning */
    private record Run(long firstZxid, long lastMillis, int znodes, boolean isWhole) {
        /** {@return the deletions including those of another transaction, or only those after a pause} */
        static Run extended(@Nullable Run run, Txn txn, int znodes, boolean isWhole) {
            return run != null && txn.timeMillis() - run.lastMillis <= LONGEST_PAUSE_MILLIS
                    ? new Run(run.firstZxid, txn.timeMillis(), run.znodes + znodes, run.isWhole)
                    : new Run(txn.zxid(), txn.timeMillis(), znodes, run != null || isWhole);
        }
    }

    private DeletionFinder(Selection selection) {
        this.selection = selection;
    }

    /**
     * {@return the last deletion in the log, or null if it has none}
     *
     * @throws IOException if the subtree exists again and somebody began to delete it since
     */
    static @Nullable Deletion find(ReadOnlyStorage storage, Selection selection) throws IOException {
        DeletionFinder finder = new DeletionFinder(selection);
        if (!storage.bases().isEmpty()) {
            long base = storage.bases().get(0);
            finder.doubtfulUntilMillis = base == 0 ? 0 : Long.MAX_VALUE;
            DataDirectory.forEachTransaction(storage, base, storage.lastZxid(), finder::accept);
        }
        Deletion found = finder.found;
        Run later = finder.latest;
        if (found != null && later != null) {
            throw new IOException(String.format(
                    "%s was deleted at %s and created again, and znodes below it were deleted until %s; say which state"
                            + " you want: --at 0x%x is the state before the latest deletions, --at 0x%x the state before %1$s was"
                            + " deleted",
                    selection.top(),
                    Instant.ofEpochMilli(found.timeMillis()),
                    Instant.ofEpochMilli(later.lastMillis),
                    later.firstZxid,
                    found.firstZxid()));
        }
        return found;
    }

    private void accept(Txn txn) {
        if (doubtfulUntilMillis == Long.MAX_VALUE) {
            doubtfulUntilMillis = txn.timeMillis() + LONGEST_PAUSE_MILLIS;
        }
        List<Txn.Body> changes = DataDirectory.changes(txn);
        boolean isDeletion = !changes.isEmpty()
                && changes.stream()
                        .allMatch(change -> change instanceof Txn.Check
                                || change instanceof Txn.Delete delete && selection.contains(delete.path()));
        int znodes = 0;
        for (Txn.Body change : changes) {
            if (change instanceof Txn.Create create && create.kind() == NodeKind.EPHEMERAL) {
                ephemerals.add(create.path());
            } else if (change instanceof Txn.Delete delete
                    && !ephemerals.remove(delete.path())
                    && selection.contains(delete.path())) {
                znodes++;
            }
        }
        Run run = runs.remove(txn.sessionId());
        if (!isDeletion) {
            others.add(txn.sessionId());
            run = null;
        }
        if (!isDeletion && changes.stream().noneMatch(this::deletesTop)) {
            return;
        }
        boolean isLate = txn.timeMillis() > doubtfulUntilMillis;
        run = Run.extended(run, txn, znodes, isLate || others.contains(txn.sessionId()));
        runs.put(txn.sessionId(), run);
        boolean isByServer = txn.sessionId() == 0 || txn.body() instanceof Txn.CloseSession;
        if (znodes > 0 && !isByServer) {
            Run extended = Run.extended(latest, txn, znodes, isLate);
            earlier = latest == null || extended.firstZxid == latest.firstZxid ? earlier : latest;
            latest = extended;
        }
        if (changes.stream().anyMatch(this::deletesTop)) {
            Run all = latest == null ? run : latest;
            int together = Math.max(0, all.znodes - run.znodes);
            Run before = together > 0 || earlier == null
                    ? new Run(all.firstZxid, all.lastMillis, together, all.isWhole)
                    : earlier;
            found = new Deletion(
                    selection.top(),
                    txn.sessionId(),
                    run.firstZxid,
                    txn.zxid(),
                    txn.timeMillis(),
                    before.znodes,
                    before.firstZxid,
                    run.isWhole);
            latest = null;
            earlier = null;
        }
    }

    private boolean deletesTop(Txn.Body change) {
        return change instanceof Txn.Delete delete && delete.path().equals(selection.top());
    }
}

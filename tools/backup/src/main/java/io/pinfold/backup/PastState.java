package io.pinfold.backup;

import io.pinfold.ZnodePath;
import io.pinfold.server.storage.ReadOnlyStorage;
import io.pinfold.server.storage.StorageException;
import io.pinfold.server.tree.NodeKind;
import io.pinfold.server.tree.Txn;
import io.pinfold.server.tree.ZnodeState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Writes a backup of a subtree as it was after one transaction. It reads the log after a snapshot first, and then the snapshot znode by
 * znode, so that only the changes are in memory. Confined to one thread.
 */
final class PastState {
    private final Selection selection;
    private final @Nullable Deletion undone;
    private final Map<String, ZnodeChange> changes = new LinkedHashMap<>();
    /** Parents of znodes whose deletion is left out: they are needed, whoever deleted them. */
    private final Set<String> undoneParents = new HashSet<>();

    private final Set<String> writtenParents = new HashSet<>();
    /** Znodes by parent that came before it: a snapshot has no certain order. */
    private final Map<String, List<ZnodeState>> waiting = new HashMap<>();

    private long znodes;
    private long ephemerals;
    private long lastMillis;

    private PastState(Selection selection, @Nullable Deletion undone) {
        this.selection = selection;
        this.undone = undone;
    }

    /**
     * What a backup has. Immutable.
     *
     * @param znodes how many are in the subtree; those above it do not count
     * @param ephemerals how many were left out
     * @param lastMillis when the server that has the files received its last change, in milliseconds since 1970
     */
    record Result(long zxid, long znodes, long ephemerals, long lastMillis) {}

    /**
     * Writes a backup.
     *
     * @param zxid the last transaction to include
     * @param undone transactions whose deletions are left out, if any
     */
    static Result write(ReadOnlyStorage storage, Selection selection, long zxid, @Nullable Deletion undone, Path target)
            throws IOException {
        long latestBase = undone == null ? zxid : undone.firstZxid() - 1;
        List<Long> bases = new ArrayList<>(storage.bases());
        bases.removeIf(base -> base > latestBase);
        StorageException damage =
                new StorageException("the log of this server does not go back to 0x" + Long.toHexString(latestBase));
        for (int i = bases.size() - 1; i >= 0; i--) {
            try {
                return new PastState(selection, undone).write(storage, bases.get(i), zxid, target);
            } catch (StorageException e) {
                damage = e; // an older snapshot will do too
            }
        }
        throw damage;
    }

    private Result write(ReadOnlyStorage storage, long base, long zxid, Path target) throws IOException {
        DataDirectory.forEachTransaction(storage, base, zxid, this::apply);
        BackupHeader header = new BackupHeader(selection.top(), zxid, System.currentTimeMillis());
        try (BackupWriter out = new BackupWriter(target, header)) {
            DataDirectory.forEachZnode(storage, base, node -> {
                lastMillis = Math.max(lastMillis, Math.max(node.ctime(), node.mtime()));
                ZnodeChange change = changes.get(node.path());
                boolean isAsBefore = change == null || !change.isDeleted && change.created() == null;
                if (isAsBefore && selection.needs(node.path())) {
                    take(change == null ? node : change.applyTo(node), out);
                }
            });
            for (ZnodeChange change : changes.values()) {
                ZnodeState created = change.created();
                if (created != null && !change.isDeleted) {
                    take(change.applyTo(created), out);
                }
            }
            List<ZnodeState> rest = new ArrayList<>();
            waiting.values().forEach(rest::addAll);
            rest.sort(Comparator.comparing(ZnodeState::path)); // parents first
            for (ZnodeState node : rest) {
                out.add(node);
            }
            if (znodes == 0) {
                throw new IOException("there was no znode " + selection.top() + " at zxid 0x" + Long.toHexString(zxid));
            }
            out.complete();
            return new Result(zxid, znodes, ephemerals, lastMillis);
        }
    }

    private void apply(Txn txn) {
        lastMillis = Math.max(lastMillis, txn.timeMillis());
        boolean isUndone = undone != null && undone.includes(txn);
        for (Txn.Body change : DataDirectory.changes(txn)) {
            if (change instanceof Txn.Create create) {
                create(create, txn);
            } else if (change instanceof Txn.Delete delete && selection.needs(delete.path())) {
                if (isUndone || undoneParents.remove(delete.path())) {
                    changed(delete.path());
                    undoneParents.add(ZnodePath.parent(delete.path()));
                } else {
                    delete(delete.path());
                }
            } else if (change instanceof Txn.SetData set && selection.needs(set.path())) {
                changed(set.path()).set(set, txn);
            } else if (change instanceof Txn.SetAcl set && selection.needs(set.path())) {
                changed(set.path()).set(set);
            }
        }
    }

    private void create(Txn.Create create, Txn txn) {
        String parent = ZnodePath.parent(create.path());
        if (selection.needs(parent)) {
            changed(parent).childCreated(create.parentCreated());
        }
        if (selection.needs(create.path())) {
            ZnodeChange before = changes.get(create.path());
            changes.put(create.path(), new ZnodeChange(create, txn, before != null && before.isInSnapshot));
        }
    }

    private void delete(String path) {
        ZnodeChange change = changed(path);
        if (change.isInSnapshot) {
            change.isDeleted = true;
        } else {
            changes.remove(path);
        }
    }

    private ZnodeChange changed(String path) {
        return changes.computeIfAbsent(path, absent -> new ZnodeChange());
    }

    private void take(ZnodeState node, BackupWriter out) {
        if (node.kind() == NodeKind.EPHEMERAL) {
            ephemerals++;
        } else {
            znodes += selection.contains(node.path()) ? 1 : 0;
            write(node, out);
        }
    }

    private void write(ZnodeState node, BackupWriter out) {
        String parent = ZnodePath.parent(node.path());
        if (!node.path().equals(ZnodePath.ROOT) && !writtenParents.contains(parent)) {
            waiting.computeIfAbsent(parent, absent -> new ArrayList<>()).add(node);
            return;
        }
        // A recursion would overflow the stack in a deep tree.
        Deque<ZnodeState> ready = new ArrayDeque<>(List.of(node));
        while (!ready.isEmpty()) {
            ZnodeState next = ready.remove();
            try {
                out.add(next);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            if (next.childrenCreated() > 0) {
                writtenParents.add(next.path());
                ready.addAll(Objects.requireNonNullElse(waiting.remove(next.path()), List.of()));
            }
        }
    }
}

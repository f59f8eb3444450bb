package io.pinfold.backup;

import io.pinfold.ZnodePath;
import io.pinfold.backup.DataDirectory.Visitor;
import io.pinfold.server.admin.BackupHeader;
import io.pinfold.server.storage.ReadOnlyStorage;
import io.pinfold.server.storage.StorageException;
import io.pinfold.server.tree.NodeKind;
import io.pinfold.server.tree.Txn;
import io.pinfold.server.tree.ZnodeState;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes a backup of a subtree as it was after one transaction. It reads the log after a snapshot first, and then the snapshot znode by
 * znode, so that only the changes are in memory. Whenever they exceed half of the heap, it merges them into a checkpoint: a
 * temporary backup beside the target, which replaces the snapshot from then on. Confined to one thread.
 */
final class PastState implements Closeable {
    private final ReadOnlyStorage storage;
    private final long base;
    private final Selection selection;
    private final @Nullable Deletion undone;
    private final Path directory;
    private final long maxChangeBytes;

    /** The changes since the snapshot or the checkpoint. New znodes are in the order of their creation. */
    private final Map<String, ZnodeChange> changes = new LinkedHashMap<>();
    /** Parents of znodes whose deletion is left out: they are needed, whoever deleted them. */
    private final PathTable undoneParents;
    /** The ephemeral znodes that existed at the checkpoint. A backup cannot hold them, but they are counted. */
    private final PathTable omittedEphemerals;

    private @Nullable Path checkpoint;
    private long changeBytes;
    private long znodes;
    private long ephemerals;
    private long lastMillis;

    private PastState(
            ReadOnlyStorage storage,
            long base,
            Selection selection,
            @Nullable Deletion undone,
            Path target,
            long maxChangeBytes) {
        this.storage = storage;
        this.base = base;
        this.selection = selection;
        this.undone = undone;
        this.directory = target.toAbsolutePath().resolveSibling("");
        this.maxChangeBytes = maxChangeBytes;
        this.undoneParents = new PathTable(directory);
        this.omittedEphemerals = new PathTable(directory);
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
        return write(
                storage, selection, zxid, undone, target, Runtime.getRuntime().maxMemory() / 2);
    }

    /** Writes a backup, with a checkpoint whenever the changes take more than so many bytes of the heap. */
    static Result write(
            ReadOnlyStorage storage,
            Selection selection,
            long zxid,
            @Nullable Deletion undone,
            Path target,
            long maxChangeBytes)
            throws IOException {
        long latestBase = undone == null ? zxid : undone.firstZxid() - 1;
        List<Long> bases = new ArrayList<>(storage.bases());
        bases.removeIf(base -> base > latestBase);
        StorageException damage =
                new StorageException("the log of this server does not go back to 0x" + Long.toHexString(latestBase));
        for (int i = bases.size() - 1; i >= 0; i--) {
            try (PastState state = new PastState(storage, bases.get(i), selection, undone, target, maxChangeBytes)) {
                return state.write(zxid, target);
            } catch (StorageException e) {
                damage = e; // an older snapshot will do too
            }
        }
        throw damage;
    }

    private Result write(long zxid, Path target) throws IOException {
        DataDirectory.forEachTransaction(storage, base, zxid, txn -> {
            apply(txn);
            if (changeBytes > maxChangeBytes) {
                writeCheckpoint(txn.zxid(), target);
            }
        });
        try (BackupWriter out = newBackup(target, zxid)) {
            merge(out, path -> {});
            if (znodes == 0) {
                throw new IOException("there was no znode " + selection.top() + " at zxid 0x" + Long.toHexString(zxid));
            }
            out.complete();
            return new Result(zxid, znodes, ephemerals, lastMillis);
        }
    }

    private void writeCheckpoint(long zxid, Path target) throws IOException {
        Path file = checkpoint == null
                ? target.resolveSibling(target.getFileName() + "." + UUID.randomUUID() + ".part")
                : checkpoint;
        file.toFile().deleteOnExit(); // also after Ctrl-C
        try (BackupWriter out = newBackup(file, zxid)) {
            merge(out, path -> omittedEphemerals.put(path, 1));
            out.complete();
        }
        checkpoint = file;
        changes.clear();
        changeBytes = 0;
    }

    private BackupWriter newBackup(Path file, long zxid) throws IOException {
        return new BackupWriter(file, new BackupHeader(selection.top(), zxid, System.currentTimeMillis()));
    }

    /**
     * Writes the znodes of the snapshot or the checkpoint with their changes, and then the new ones.
     *
     * @param onEphemeral gets the paths of the ephemeral znodes, which are left out
     */
    private void merge(BackupWriter out, Visitor<String> onEphemeral) throws IOException {
        znodes = 0;
        try (PathTable writtenParents = new PathTable(directory)) {
            ParentsFirst ordered = new ParentsFirst(out, writtenParents);
            forEachBaseZnode(node -> {
                lastMillis = Math.max(lastMillis, Math.max(node.ctime(), node.mtime()));
                ZnodeChange change = changes.get(node.path());
                boolean isAsBefore = change == null || !change.isDeleted && change.created() == null;
                if (isAsBefore && selection.needs(node.path())) {
                    take(change == null ? node : change.applyTo(node), ordered, onEphemeral);
                }
            });
            for (ZnodeChange change : changes.values()) {
                ZnodeState created = change.created();
                if (created != null && !change.isDeleted) {
                    take(change.applyTo(created), ordered, onEphemeral);
                }
            }
            ordered.finish();
        }
    }

    /** Hands over the znodes to which the changes apply. */
    private void forEachBaseZnode(Visitor<ZnodeState> visitor) throws IOException {
        if (checkpoint == null) {
            DataDirectory.forEachZnode(storage, base, visitor);
            return;
        }
        try (BackupReader reader = new BackupReader(checkpoint)) {
            for (ZnodeState node = reader.next(); node != null; node = reader.next()) {
                visitor.accept(node);
            }
        }
    }

    private void take(ZnodeState node, ParentsFirst out, Visitor<String> onEphemeral) throws IOException {
        if (node.kind() == NodeKind.EPHEMERAL) {
            ephemerals++;
            onEphemeral.accept(node.path());
        } else {
            znodes += selection.contains(node.path()) ? 1 : 0;
            out.add(node);
        }
    }

    private void apply(Txn txn) throws IOException {
        lastMillis = Math.max(lastMillis, txn.timeMillis());
        boolean isUndone = undone != null && undone.includes(txn);
        for (Txn.Body change : DataDirectory.changes(txn)) {
            if (change instanceof Txn.Create create) {
                create(create, txn);
            } else if (change instanceof Txn.Delete delete && selection.needs(delete.path())) {
                if (isUndone || undoneParents.remove(delete.path())) {
                    undoneParents.put(ZnodePath.parent(delete.path()), 1);
                } else {
                    delete(delete.path());
                }
            } else if (change instanceof Txn.SetData set && selection.needs(set.path())) {
                update(set.path(), znode -> znode.set(set, txn));
            } else if (change instanceof Txn.SetAcl set && selection.needs(set.path())) {
                update(set.path(), znode -> znode.set(set));
            }
        }
    }

    private void create(Txn.Create create, Txn txn) throws IOException {
        String parent = ZnodePath.parent(create.path());
        if (selection.needs(parent)) {
            update(parent, znode -> znode.childCreated(create.parentCreated()));
        }
        if (selection.needs(create.path())) {
            ZnodeChange before = forget(create.path());
            // A deletion that is left out records no change, so the snapshot may still have the former znode.
            boolean isInSnapshot =
                    (before != null && before.isInSnapshot) || (undone != null && txn.zxid() >= undone.firstZxid());
            record(create.path(), new ZnodeChange(create, txn, isInSnapshot));
        }
    }

    private void delete(String path) throws IOException {
        ZnodeChange before = forget(path);
        if (before == null || before.isInSnapshot) {
            ZnodeChange deletion = new ZnodeChange();
            deletion.isDeleted = true;
            record(path, deletion);
        }
    }

    private void update(String path, Consumer<ZnodeChange> update) {
        ZnodeChange change = changes.get(path);
        if (change == null) {
            change = new ZnodeChange();
            record(path, change);
        }
        changeBytes -= change.heapBytes(path);
        update.accept(change);
        changeBytes += change.heapBytes(path);
    }

    private void record(String path, ZnodeChange change) {
        changes.put(path, change);
        changeBytes += change.heapBytes(path);
    }

    /** Drops what is known about a znode that is deleted or replaced. {@return its changes; null if it has none} */
    private @Nullable ZnodeChange forget(String path) throws IOException {
        ephemerals -= omittedEphemerals.remove(path) ? 1 : 0;
        ZnodeChange change = changes.remove(path);
        changeBytes -= change == null ? 0 : change.heapBytes(path);
        return change;
    }

    @Override
    public void close() throws IOException {
        try (undoneParents;
                omittedEphemerals) {
            if (checkpoint != null) {
                Files.deleteIfExists(checkpoint);
            }
        }
    }
}

package io.pinfold.backup;

import io.pinfold.server.consensus.ClusterMembership;
import io.pinfold.server.storage.ReadOnlyStorage;
import io.pinfold.server.storage.SnapshotReader;
import io.pinfold.server.storage.StorageException;
import io.pinfold.server.tree.DataTree;
import io.pinfold.server.tree.SnapshotRestore;
import io.pinfold.server.tree.Txn;
import io.pinfold.server.tree.TxnCodec;
import io.pinfold.server.tree.ZnodeState;
import io.pinfold.wire.MalformedFrameException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/** Reads znodes and transactions from the data directory of a server, which may be running. Stateless. */
final class DataDirectory {
    /** The server deletes old files only after a new snapshot, so a second attempt usually suffices. */
    private static final int ATTEMPTS = 5;

    /** Something that reads the files, and begins again if one of them vanishes. */
    interface Reading<T> {
        T read(ReadOnlyStorage storage) throws IOException;
    }

    /** Takes znodes or transactions. */
    interface Visitor<T> {
        void accept(T item) throws IOException;
    }

    private DataDirectory() {}

    /** Something that fails if the server deletes a file meanwhile. */
    interface Attempt<T> {
        T run() throws IOException;
    }

    static <T> T read(Path directory, Reading<T> reading) throws IOException {
        return repeat(() -> reading.read(ReadOnlyStorage.open(directory)));
    }

    static <T> T repeat(Attempt<T> reading) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return reading.run();
            } catch (NoSuchFileException e) {
                if (attempt == ATTEMPTS) {
                    throw new IOException(
                            "the server deletes its old files before they can be read; try again when it is less busy",
                            e);
                }
            } catch (AccessDeniedException e) {
                throw new IOException(
                        e.getFile() + " may not be read; run this command as the user of the server, or as root", e);
            } catch (UncheckedIOException e) {
                throw e.getCause();
            }
        }
    }

    /** Hands over all znodes of a base, ephemeral ones and the server's own included, in no certain order. */
    static void forEachZnode(ReadOnlyStorage storage, long base, Visitor<ZnodeState> visitor) throws IOException {
        try {
            readZnodes(storage, base, node -> {
                try {
                    visitor.accept(node);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private static void readZnodes(ReadOnlyStorage storage, long base, Consumer<ZnodeState> visitor)
            throws IOException {
        if (base == 0) {
            new DataTree().forEach(visitor);
            return;
        }
        try (SnapshotReader snapshot = storage.snapshot(base)) {
            SnapshotRestore restore = new SnapshotRestore(visitor);
            for (byte[] block = snapshot.nextBlock(); block != null; block = snapshot.nextBlock()) {
                restore.add(block, 0, block.length);
            }
            restore.requireComplete();
        } catch (MalformedFrameException e) {
            throw new StorageException("the snapshot is intact but not readable by this version: " + e.getMessage());
        }
    }

    /** {@return whether the log has the beginning of a session, which is one of its latest entries} */
    static boolean hasSession(ReadOnlyStorage storage, long session) throws IOException {
        boolean[] isFound = {false};
        List<Long> bases = storage.bases();
        long base = bases.get(Math.max(0, bases.size() - 2)); // the server may have written a snapshot meanwhile
        forEachTransaction(storage, base, storage.lastZxid(), txn -> isFound[0] |= txn.sessionId() == session);
        return isFound[0];
    }

    /** Hands over the transactions after a base, up to a zxid. */
    static void forEachTransaction(ReadOnlyStorage storage, long base, long upTo, Visitor<Txn> visitor)
            throws IOException {
        storage.replay(base, upTo, entry -> {
            if (entry.payload().length > 0 && !ClusterMembership.isMembership(entry.payload())) {
                try {
                    visitor.accept(TxnCodec.decode(entry.zxid(), entry.payload()));
                } catch (MalformedFrameException e) {
                    throw new StorageException(
                            "a transaction of the log is intact but not readable by this version: " + e.getMessage());
                }
            }
        });
    }

    /** {@return the changes of znodes in a transaction} */
    static List<Txn.Body> changes(Txn txn) {
        if (txn.body() instanceof Txn.Multi multi) {
            return multi.ops();
        }
        if (txn.body() instanceof Txn.CloseSession close) {
            return close.ephemerals().stream().<Txn.Body>map(Txn.Delete::new).toList();
        }
        return List.of(txn.body());
    }
}

package io.pinfold.backup;

import io.pinfold.BadArgumentsException;
import io.pinfold.ZnodePath;
import io.pinfold.server.admin.BackupHeader;
import io.pinfold.server.migration.SnapshotFile;
import io.pinfold.server.tree.NodeKind;
import io.pinfold.server.tree.ZnodeState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Converts between backups and snapshots of Apache ZooKeeper. Stateless. */
final class Snapshots {
    private Snapshots() {}

    /** Writes the znodes of a backup to a new snapshot. */
    static void fromBackup(Path backup, long zxid, Path snapshot) throws IOException {
        SnapshotFile.write(
                zxid,
                sink -> {
                    try (BackupReader reader = new BackupReader(backup)) {
                        for (ZnodeState node = reader.next(); node != null; node = reader.next()) {
                            sink.accept(node);
                        }
                    }
                },
                snapshot);
    }

    /** Reads a whole snapshot. {@return its latest zxid} */
    static long verify(Path snapshot) throws IOException {
        return SnapshotFile.read(snapshot, Snapshots::checkPath);
    }

    /**
     * Writes the znodes of a snapshot to a backup, except for the ephemeral ones and those of the server.
     *
     * @return the server's znodes, except for the ephemeral ones
     */
    static List<ZnodeState> toBackup(Path snapshot, long zxid, Path backup) throws IOException {
        Selection all = new Selection(ZnodePath.ROOT);
        List<ZnodeState> system = new ArrayList<>();
        try (BackupWriter out =
                new BackupWriter(backup, new BackupHeader(all.top(), zxid, System.currentTimeMillis()))) {
            SnapshotFile.read(snapshot, node -> {
                if (node.kind() == NodeKind.EPHEMERAL) {
                    return;
                }
                if (all.contains(node.path())) {
                    out.add(node);
                } else {
                    system.add(node);
                }
            });
            out.complete();
        }
        return system;
    }

    private static void checkPath(ZnodeState node) throws IOException {
        try {
            ZnodePath.check(node.path());
        } catch (BadArgumentsException e) {
            throw new IOException("it has a znode without a valid path", e);
        }
    }
}

package io.pinfold.backup;

import io.pinfold.ZnodePath;
import io.pinfold.client.PinfoldClient;
import io.pinfold.server.storage.ReadOnlyStorage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Takes a snapshot of the member in whose process it runs. Confined to one thread. */
final class SnapshotExport {
    private static final Duration DISK = Duration.ofMinutes(5);
    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(200);

    private final LocalMember member;
    private final PinfoldClient client;
    private final Path backup;

    /**
     * @param client has a session at this member, with the rights of the super user
     * @param scratch a directory for temporary files
     */
    SnapshotExport(LocalMember member, PinfoldClient client, Path scratch) {
        this.member = member;
        this.client = client;
        this.backup = scratch.resolve("backup");
    }

    /** Writes a snapshot in ZooKeeper's format with every change that was committed before. {@return its zxid} */
    long write(Path snapshot) throws IOException, InterruptedException {
        store(); // so that no log has to be read into the memory of the server
        // The log is still needed if that snapshot is damaged, and most of this heap belongs to the server.
        long maxChangeBytes = Runtime.getRuntime().maxMemory() / 16;
        long zxid = DataDirectory.read(
                member.dataDir(),
                storage -> PastState.write(
                                storage, Selection.EVERYTHING, newestBase(storage), null, backup, maxChangeBytes)
                        .zxid());
        Snapshots.fromBackup(backup, zxid, snapshot);
        return zxid;
    }

    /** Lets the server write a snapshot into its data directory. {@return its zxid} */
    long store() throws IOException, InterruptedException {
        client.sync(ZnodePath.ROOT);
        long committed = member.ask(view -> view.status().appliedZxid());
        long begin = System.nanoTime();
        while (true) {
            long stored = DataDirectory.read(member.dataDir(), SnapshotExport::newestBase);
            if (stored >= committed) {
                return stored;
            }
            if (System.nanoTime() - begin > DISK.toNanos()) {
                throw new IOException("this member has not stored a snapshot within " + DISK.toMinutes()
                        + " minutes; look at its log, or use another member");
            }
            member.ask(view -> {
                view.takeSnapshot();
                return true;
            });
            LockSupport.parkNanos(BETWEEN_LOOKS.toNanos()); // an interrupt ends the next question
        }
    }

    private static long newestBase(ReadOnlyStorage storage) {
        return storage.bases().stream().mapToLong(Long::longValue).max().orElse(0);
    }
}

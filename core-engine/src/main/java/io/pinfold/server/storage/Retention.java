package io.pinfold.server.storage;

import java.io.IOException;
import java.util.OptionalLong;

/**
 * Decides which snapshots and log files are no longer needed, and deletes them. Confined to the snapshot thread.
 *
 * <p>Old log files can be deleted one at a time, because each deletion can stall the log's fsync. A file that is still there
 * at the next snapshot is deleted at once, so the deletion keeps up with any writer.
 */
final class Retention {
    /** No log file is due for deletion. */
    private static final long NONE = -1;

    private final Disk disk;
    private final WriteAheadLog log;
    private final SnapshotStore snapshots;
    private final PeerReads peerReads;
    private final int snapshotsKept;

    /** The log up to this zxid is due for deletion. */
    private long dueZxid = NONE;

    Retention(Disk disk, WriteAheadLog log, SnapshotStore snapshots, PeerReads peerReads, int snapshotsKept) {
        this.disk = disk;
        this.log = log;
        this.snapshots = snapshots;
        this.peerReads = peerReads;
        this.snapshotsKept = snapshotsKept;
    }

    /** Deletes old snapshots, and makes the log files before the remaining ones due. With little disk space, none of them waits. */
    void update() throws IOException {
        deleteDueLogFiles();
        boolean cramped = disk.usableBytes() < log.bytes() + snapshots.bytes();
        OptionalLong oldestKept = snapshots.keepNewest(cramped ? 1 : snapshotsKept);
        peerReads.onSnapshotWritten();
        dueZxid = Math.min(oldestKept.orElse(NONE), peerReads.oldestNeeded());
        if (cramped && oldestKept.isPresent()) {
            log.dropCovered(oldestKept.getAsLong());
        }
    }

    void deleteDueLogFiles() throws IOException {
        log.dropCovered(unneededZxid());
    }

    /** {@return the size of the deleted file; 0 if none was due} */
    int deleteDueLogFile() throws IOException {
        return log.dropOldest(unneededZxid());
    }

    /** A peer may have begun to read a file since it became due. */
    private long unneededZxid() {
        return Math.min(dueZxid, peerReads.oldestNeeded());
    }
}

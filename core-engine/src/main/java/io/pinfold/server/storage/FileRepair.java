package io.pinfold.server.storage;

import java.io.IOException;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs a directory whose files were deleted while the server runs. The disk thread writes the identity, the metadata and a new log file
 * from memory. The engine then takes a snapshot, after which the log files up to the deleted ones are dropped.
 */
final class FileRepair {
    private static final Logger LOG = LoggerFactory.getLogger(FileRepair.class);

    private final Disk disk;
    private final WriteAheadLog log;
    private final SnapshotStore snapshots;
    private final DeletedCopies copies;
    private final WriteFailureLatch writeFailure;

    FileRepair(
            Disk disk,
            WriteAheadLog log,
            SnapshotStore snapshots,
            DeletedCopies copies,
            WriteFailureLatch writeFailure) {
        this.disk = disk;
        this.log = log;
        this.snapshots = snapshots;
        this.copies = copies;
        this.writeFailure = writeFailure;
    }

    /** {@return whether the directory is still this server's, and is not empty} Any thread. */
    boolean hasRemainingFiles() {
        try {
            copies.requireSameDirectory();
            return Storage.isOn(disk);
        } catch (IOException e) {
            return false; // Nothing could be written there either.
        }
    }

    /**
     * {@return whether the files were written, so that a start lacks only a snapshot} The server may have the last copy of the data, so a
     * failure is only logged, unless the log cannot continue after it. The log must be durable.
     */
    boolean rewrite(DiskCommand.RewriteFiles command) throws IOException {
        try {
            copies.requireSameDirectory();
            copies.requireSameIdentity();
            if (!disk.hasCapacity()) {
                throw new DiskFullException("the disk is nearly full");
            }
            disk.restoreMarkers();
            copies.replaceAll(); // Existing copies may come from a backup, and have an older vote.
            log.rewrite(command, writeFailure);
        } catch (IOException e) {
            if (writeFailure.hasFailed()) {
                throw e;
            }
            LOG.warn(
                    "files-not-rewritten dir={} reason={}",
                    disk.location(),
                    WriteFailureLatch.describe("write the files again", e).getMessage());
            return false;
        }
        LOG.warn(
                "files-rewritten dir={} reason=files were deleted while the server ran; stop whatever deletes files there."
                        + " To reset a server, stop it first",
                disk.location());
        return true;
    }

    /** Drops the log files up to a deleted one as soon as one snapshot covers them, because a start refuses a gap. Any thread. */
    void dropLogBeforeGap() throws IOException {
        OptionalLong gapEnd = log.lastGapEnd();
        if (gapEnd.isEmpty()) {
            return;
        }
        try (SnapshotReader newest = snapshots.newest()) {
            if (newest != null && newest.zxid() >= gapEnd.getAsLong()) {
                log.dropCovered(gapEnd.getAsLong());
            }
        }
    }
}

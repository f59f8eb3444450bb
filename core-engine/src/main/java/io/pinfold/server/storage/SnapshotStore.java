package io.pinfold.server.storage;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The snapshots of a data directory. Thread-safe. */
final class SnapshotStore {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotStore.class);

    final Directory directory;

    private final Identity identity;
    private final WriteFailureLatch writeFailure;
    /** True for snapshots that were verified; false for those that turned out to be unreadable when they were sent to a peer. */
    private final Map<Long, Boolean> readable = new ConcurrentHashMap<>();

    SnapshotStore(Directory directory, Identity identity, WriteFailureLatch writeFailure) {
        this.directory = directory;
        this.identity = identity;
        this.writeFailure = writeFailure;
    }

    SnapshotWriter begin(long zxid, long chain, boolean received) throws IOException {
        String name = FileNames.snapshot(zxid);
        try {
            // An own snapshot does not wait for disk space, because it can be given up.
            DiskFile file = received ? directory.stage(name) : directory.disk.create(name + FileNames.STAGED);
            return new SnapshotWriter(
                    this,
                    new SnapshotFileFormat.Header(identity.clusterId(), identity.memberId(), zxid, chain, received),
                    file);
        } catch (IOException e) {
            throw WriteFailureLatch.describe("begin snapshot " + name + " in " + directory.location(), e);
        }
    }

    void publish(long zxid) throws IOException {
        // A failed rename stops the server, which may have the last copy of the data if its files are being deleted.
        if (!directory.disk.exists(FileNames.snapshot(zxid) + FileNames.STAGED)) {
            throw new StorageException("the file of snapshot " + FileNames.snapshot(zxid) + " in "
                    + directory.location() + " was deleted while it was being written");
        }
        writeFailure.guard("publish a snapshot", () -> directory.publish(FileNames.snapshot(zxid)));
        readable.put(zxid, true);
    }

    void discard(long zxid) throws IOException {
        directory.disk.delete(FileNames.snapshot(zxid) + FileNames.STAGED);
    }

    /** {@return the newest snapshot that holds, or null when there is none; damaged ones are passed over with a warning} */
    @Nullable
    SnapshotReader newest() throws IOException {
        for (long zxid : newestFirst()) {
            if (verify(zxid)) {
                return SnapshotReader.open(directory.disk, zxid, identity);
            }
        }
        return null;
    }

    /** {@return the newest snapshot of which nothing bad is known, opened but not verified; null when there is none} */
    @Nullable
    SnapshotReader newestToSend() throws IOException {
        for (long zxid : newestFirst()) {
            if (!readable.getOrDefault(zxid, true)) {
                continue;
            }
            try {
                return SnapshotReader.open(directory.disk, zxid, identity);
            } catch (IOException e) { // damaged, or retention has just deleted it
                LOG.warn("snapshot-passed-over reason={}", e.getMessage());
                distrust(zxid);
            }
        }
        return null;
    }

    /** {@return how much disk space all snapshots take} */
    long bytes() throws IOException {
        long bytes = 0;
        for (long zxid : newestFirst()) {
            try (DiskFile file = directory.disk.open(FileNames.snapshot(zxid))) {
                bytes += file.size();
            }
        }
        return bytes;
    }

    private List<Long> newestFirst() throws IOException {
        List<Long> zxids = directory.numbers(FileNames.SNAPSHOT);
        Collections.reverse(zxids);
        return zxids;
    }

    /** {@return whether a snapshot can be read to its end} Reads it wholly the first time it is asked. */
    private boolean verify(long zxid) throws IOException {
        if (readable.getOrDefault(zxid, false)) {
            return true;
        }
        try (SnapshotReader reader = SnapshotReader.open(directory.disk, zxid, identity)) {
            while (reader.nextBlock() != null) {
                // reading verifies
            }
        } catch (IOException e) { // a failing read is damage too
            LOG.warn("snapshot-passed-over reason={}", e.getMessage());
            return false;
        }
        readable.put(zxid, true);
        return true;
    }

    /** A snapshot turned out to be damaged although it could be read once. */
    void distrust(long zxid) {
        readable.put(zxid, false);
    }

    /**
     * Deletes the snapshots older than the newest so many verified ones; {@return the oldest of those, or nothing when there
     * are not yet so many, in which case nothing was deleted}
     */
    OptionalLong keepNewest(int count) throws IOException {
        int found = 0;
        long oldest = 0;
        List<Long> superfluous = new ArrayList<>();
        for (long zxid : newestFirst()) {
            if (found == count) {
                superfluous.add(0, zxid);
            } else if (verify(zxid)) {
                found++;
                oldest = zxid;
            }
        }
        for (long zxid : superfluous) {
            directory.disk.delete(FileNames.snapshot(zxid));
            readable.remove(zxid);
        }
        if (!superfluous.isEmpty()) {
            directory.force();
        }
        return found == count ? OptionalLong.of(oldest) : OptionalLong.empty();
    }
}

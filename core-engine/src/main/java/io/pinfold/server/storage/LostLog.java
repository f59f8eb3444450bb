package io.pinfold.server.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A data directory that has lost its whole log, and its newest intact snapshot. No server starts with such a directory: it has forgotten
 * entries that it acknowledged, so its vote could elect a leader that lacks them. An operator who accepts the loss can export the
 * snapshot, and an import makes a new cluster of it. Confined to one thread.
 */
public final class LostLog {
    private final Path path;
    private final Directory directory;
    private final long zxid;

    private LostLog(Path path, Directory directory, long zxid) {
        this.path = path;
        this.directory = directory;
        this.zxid = zxid;
    }

    /** {@return the exception for a directory whose log is not found; it names the way out if there is an intact snapshot} */
    static StorageException refusal(Directory directory, String problem) throws IOException {
        OptionalLong newest = newestSnapshot(directory);
        if (newest.isEmpty()) {
            return new StorageException(problem);
        }
        return new StorageException(problem + ". If the log is lost for good and no other member has the data, you can"
                + " save the snapshot of " + FileNames.zxid(newest.getAsLong())
                + " and lose all later changes: create an"
                + " empty file " + marker(newest.getAsLong()) + " in the data directory, run pinfold export "
                + directory.location() + " --to COPY, and then pinfold import COPY --data NEW_DIR");
    }

    /** {@return the loss, if the log cannot be found and the operator has created the file that {@link #refusal} names} */
    public static Optional<LostLog> accepted(Path dataDir) throws IOException {
        Directory directory = new Directory(FileDisk.readOnly(dataDir), false);
        List<String> names = directory.disk.list();
        if (names.stream().noneMatch(name -> name.startsWith(FileNames.ACCEPT_LOSS)) || hasLog(dataDir, names)) {
            return Optional.empty();
        }
        OptionalLong newest = newestSnapshot(directory);
        return newest.isPresent() && names.contains(marker(newest.getAsLong()))
                ? Optional.of(new LostLog(dataDir, directory, newest.getAsLong()))
                : Optional.empty();
    }

    private static boolean hasLog(Path dataDir, List<String> names) throws IOException {
        try {
            SplitDisk.check(dataDir, null);
        } catch (StorageException e) {
            return false; // the links lead nowhere, or to the log of another directory
        }
        return FileNames.numbers(names, FileNames.LOG).stream()
                .anyMatch(sequence -> Files.exists(dataDir.resolve(FileNames.log(sequence))));
    }

    private static OptionalLong newestSnapshot(Directory directory) throws IOException {
        if (!IdentityFiles.exist(directory)) {
            return OptionalLong.empty();
        }
        SnapshotStore snapshots = new SnapshotStore(
                directory, IdentityFiles.read(directory), new WriteFailureLatch(directory.location()));
        try (SnapshotReader newest = snapshots.newest()) {
            return newest == null ? OptionalLong.empty() : OptionalLong.of(newest.zxid());
        }
    }

    private static String marker(long snapshotZxid) {
        return FileNames.acceptLoss(snapshotZxid + 1);
    }

    /** {@return the snapshot, which the caller closes} */
    public SnapshotReader snapshot() throws IOException {
        return SnapshotReader.open(directory.disk, zxid, IdentityFiles.read(directory));
    }

    /** {@return what is lost, for an operator} */
    public String describe() throws IOException {
        FileTime saved = Files.getLastModifiedTime(path.resolve(FileNames.snapshot(zxid)));
        return "the log is missing, so every change after zxid " + FileNames.zxid(zxid)
                + " is lost; the snapshot file dates from " + saved
                + ". Sequence numbers, counter values and IDs that were issued since then can be issued again";
    }

    /** Deletes the operator's file, so that it accepts neither a later export nor a later start. */
    public void forgetAcceptance() throws IOException {
        Files.deleteIfExists(path.resolve(marker(zxid)));
    }
}

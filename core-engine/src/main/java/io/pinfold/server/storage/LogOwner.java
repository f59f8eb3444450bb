package io.pinfold.server.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether the files in a log directory belong to a data directory. Paths do not prove that, because an operator renames directories,
 * and the identity does not, because a copy has the same. So both directories hold a random ID. A data directory draws a new one whenever it has
 * no links, as after {@code cp -rL}. The directories of early releases have no ID.
 */
record LogOwner(Path data) {
    static final String ID = "id-of-log";

    /** Gives the data directory an ID of its own, unless it has links to a log that may know its present one. */
    void renew(boolean hasLinks) throws IOException {
        if (!hasLinks || idOf(data) == null) {
            write(data, ID, UUID.randomUUID().toString());
        }
    }

    /** Marks a directory as that of this data directory's log. */
    void mark(Path directory) throws IOException {
        write(directory, ID, String.valueOf(idOf(data)));
        write(directory, LogPlace.OWNER, data + "\n"); // see markOf for the empty line
    }

    /** {@return whether a directory is marked as that of this data directory's log} */
    boolean isProven(Path directory) throws IOException {
        String id = markOf(directory);
        return id != null && id.equals(idOf(data));
    }

    /** {@return whether there is evidence that the log files with these numbers belong to another data directory} */
    boolean isForeign(Path directory, List<Long> sequences) throws IOException {
        if (markOf(directory) != null) {
            return !isProven(directory);
        }
        Optional<String> logFile = sequences.stream()
                .map(FileNames::log)
                .filter(name -> Files.exists(directory.resolve(name)))
                .findFirst();
        if (logFile.isEmpty()) {
            return false;
        }
        Directory own = new Directory(FileDisk.readOnly(data), false);
        try (DiskFile file = FileDisk.readOnly(directory).open(logFile.get())) {
            SegmentHeader header = SegmentHeader.read(file);
            return header != null
                    && IdentityFiles.exist(own)
                    && !header.clusterId().equals(IdentityFiles.read(own).clusterId());
        }
    }

    /**
     * After a downgrade to a release without IDs, a directory can have a leftover ID that says nothing about its files. So the ID counts
     * only if an empty line follows the owner, which those releases did not write. Unlike a file's time, that survives a copy.
     */
    private static @Nullable String markOf(Path directory) throws IOException {
        Path owner = directory.resolve(LogPlace.OWNER);
        boolean isStale = Files.exists(owner) && !Files.readString(owner).endsWith("\n\n");
        return isStale ? null : idOf(directory);
    }

    private static @Nullable String idOf(Path directory) throws IOException {
        Path file = directory.resolve(ID);
        return Files.exists(file) ? Files.readString(file).strip() : null;
    }

    /** Gives a file one line, completely or not at all. A file that has it already stays, so that a restart needs no disk space. */
    private static void write(Path directory, String name, String line) throws IOException {
        Path file = directory.resolve(name);
        if (!Files.exists(file) || !Files.readString(file).equals(line + "\n")) {
            Path staged = directory.resolve(name + FileNames.STAGED);
            PrivateFiles.write(staged, line + "\n");
            FileDisk.force(staged);
            Files.move(staged, file, StandardCopyOption.ATOMIC_MOVE);
        }
        FileDisk.force(directory);
    }
}

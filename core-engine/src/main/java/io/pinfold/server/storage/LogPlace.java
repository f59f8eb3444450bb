package io.pinfold.server.storage;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Where the log files of a data directory are, and how they get to another place while no server uses them. Each file moves on its own: it is
 * copied and forced before its entry in the data directory changes, so a crash loses nothing.
 * Both directories exist, and their names are the real ones.
 */
record LogPlace(Path data, Path wanted) {
    /** Names the data directory, in the directory of its log. */
    static final String OWNER = "data-directory";

    private static final Logger LOG = LoggerFactory.getLogger(LogPlace.class);

    /** {@return whether the log is to be in the data directory itself} */
    boolean isDataDirectory() {
        return wanted.equals(data);
    }

    /** {@return the entries of the data directory that stand for log files elsewhere} */
    List<Path> links() throws IOException {
        return entries(data).stream().filter(Files::isSymbolicLink).toList();
    }

    private static List<Path> entries(Path directory) throws IOException {
        List<Path> entries = new ArrayList<>();
        try (DirectoryStream<Path> all = Files.newDirectoryStream(directory)) {
            for (Path entry : all) {
                if (FileNames.isLog(entry.getFileName().toString())) {
                    entries.add(entry);
                }
            }
        }
        return entries;
    }

    /** Makes the entry of a log file that is in its place. */
    void link(String name) throws IOException {
        if (!isDataDirectory()) {
            Path staged = data.resolve(name + FileNames.STAGED);
            Files.deleteIfExists(staged);
            Files.createSymbolicLink(staged, wanted.resolve(name));
            Files.move(staged, data.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        }
    }

    /** Deletes the entry of a log file, if it has one besides itself. */
    void unlink(String name) throws IOException {
        if (!isDataDirectory()) {
            Files.deleteIfExists(data.resolve(name));
        }
    }

    /**
     * Changes nothing.
     *
     * @return the directories that have log files now, besides the data directory
     * @throws StorageException if the log cannot be found, or belongs to another data directory
     */
    Set<Path> check() throws IOException {
        Set<Path> present = new TreeSet<>();
        for (Path link : links()) {
            present.add(directoryOf(link));
        }
        boolean isMounted = isOwnedByUs(wanted);
        for (Path directory : present) {
            if (!isOwnedByUs(directory) && !isMounted) {
                throw new StorageException("the log of data directory " + data + " is in " + directory
                        + ", where it cannot be found: mount its disk, or set dataLogDir to where it is now");
            }
        }
        return present;
    }

    /** Brings all log files of the data directory to their place. */
    void bringLog() throws IOException {
        Set<Path> former = check();
        if (!isDataDirectory()) {
            claim();
        }
        int moved = 0;
        deleteUnfinished(data);
        for (Path entry : entries(data)) {
            moved += bring(entry) ? 1 : 0;
        }
        for (Path directory : former) {
            if (!isWanted(directory)) {
                Files.deleteIfExists(directory.resolve(OWNER));
            }
        }
        if (moved > 0) {
            LOG.info("log-moved dir={} to={} files={}", data, wanted, moved);
        }
    }

    /**
     * {@return whether a directory has the log of this data directory}
     *
     * @throws StorageException if it has that of another one, of which this one may be a copy
     */
    private boolean isOwnedByUs(Path directory) throws IOException {
        Path sign = directory.resolve(OWNER);
        if (!Files.exists(sign)) {
            return false;
        }
        Path owner = Path.of(Files.readString(sign).strip());
        if (!owner.equals(data) && Files.isDirectory(owner)) {
            for (Path link : new LogPlace(owner, directory).links()) {
                if (directoryOf(link).equals(directory)) {
                    throw new StorageException(directory + " has the log of data directory " + owner
                            + "; give " + data + " a log directory of its own. If it is a copy, copy it with cp -rL,"
                            + " which copies the log as well");
                }
            }
        }
        return true;
    }

    private static void deleteUnfinished(Path directory) throws IOException {
        for (Path entry : entries(directory)) {
            if (FileNames.isStaged(entry.getFileName().toString())) {
                Files.delete(entry);
            }
        }
    }

    /** {@return whether a directory is the place of the log, by whatever path} */
    private boolean isWanted(Path directory) throws IOException {
        return Files.exists(directory) && Files.isSameFile(directory, wanted);
    }

    /** The data directory may only seem empty, because its volume is not mounted. Its new log must not overwrite the old one. */
    private void setAsideFormerLog() throws IOException {
        List<Path> files = entries(wanted);
        if (files.isEmpty() || !entries(data).isEmpty()) {
            return;
        }
        Path aside = Files.createTempDirectory(wanted, "former-");
        for (Path file : files) {
            Files.move(file, aside.resolve(file.getFileName()));
        }
        FileDisk.force(aside);
        LOG.warn(
                "log-set-aside dir={} reason=data directory {} is empty; delete these files, or if its volume is missing, stop the server, mount it, and move them there",
                aside,
                data);
    }

    private void claim() throws IOException {
        deleteUnfinished(wanted);
        setAsideFormerLog();
        Path staged = wanted.resolve(OWNER + FileNames.STAGED);
        PrivateFiles.write(staged, data + "\n");
        FileDisk.force(staged);
        Files.move(staged, wanted.resolve(OWNER), StandardCopyOption.ATOMIC_MOVE);
        FileDisk.force(wanted);
    }

    private static Path directoryOf(Path link) throws IOException {
        Path file = link.resolveSibling(Files.readSymbolicLink(link)).normalize();
        return Objects.requireNonNull(file.getParent(), "a link to a file has a directory");
    }

    /** {@return whether the file had to move} */
    private boolean bring(Path entry) throws IOException {
        String name = entry.getFileName().toString();
        Path place = wanted.resolve(name);
        Path now = Files.isSymbolicLink(entry) ? directoryOf(entry).resolve(name) : entry;
        if (now.equals(place)) {
            if (!Files.exists(place)) {
                Files.delete(entry); // a crash came between the file and its entry
            }
            return false;
        }
        boolean isElsewhere = Files.exists(now) && !isWanted(Objects.requireNonNull(now.getParent()));
        if (isElsewhere) {
            copy(now, place);
        }
        if (!Files.exists(place)) {
            Files.delete(entry);
            return false;
        }
        link(name); // also if the disk with the log has another path now
        FileDisk.force(data);
        if (isElsewhere && !now.equals(entry)) {
            Files.deleteIfExists(now);
        }
        return true;
    }

    private static void copy(Path from, Path to) throws IOException {
        Path staged = to.resolveSibling(to.getFileName() + FileNames.STAGED);
        Files.copy(from, staged, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.COPY_ATTRIBUTES);
        FileDisk.force(staged);
        Files.move(staged, to, StandardCopyOption.ATOMIC_MOVE);
        FileDisk.force(to.toAbsolutePath().getParent());
    }
}

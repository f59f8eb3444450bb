package io.pinfold.backup;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;

/** A temporary directory that only its owner may read. Immutable; the caller must close it. */
final class Scratch implements AutoCloseable {
    private static final String PREFIX = "pinfold-files";
    /** No command takes so long. */
    private static final Duration ABANDONED_AFTER = Duration.ofDays(1);

    private final Path directory = create();

    /** Also deletes the directories that killed processes of the same user left behind. */
    Scratch() throws IOException {
        directory.toFile().deleteOnExit(); // also after Ctrl-C
        try (var all = Files.newDirectoryStream(directory.resolveSibling("."), PREFIX + "[0-9]*")) {
            for (Path other : all) {
                if (isAbandoned(other)) {
                    delete(other);
                }
            }
        } catch (IOException | DirectoryIteratorException e) {
            // another process was faster, or the next command tries again
        }
    }

    private static Path create() throws IOException {
        Path parent = Path.of(System.getProperty("java.io.tmpdir"));
        try {
            return Files.createTempDirectory(parent, PREFIX);
        } catch (FileSystemException e) {
            throw new IOException(
                    "cannot create temporary files in " + parent + " (" + reason(e) + "); make that directory writable,"
                            + " or choose another with PINFOLD_JAVA_OPTS=-Djava.io.tmpdir=DIR",
                    e);
        }
    }

    /** The JDK states the two most common reasons only by the type of its exception. */
    private static String reason(FileSystemException e) {
        if (e instanceof NoSuchFileException) {
            return "no such directory";
        }
        return e instanceof AccessDeniedException
                ? "permission denied"
                : Objects.requireNonNullElse(e.getReason(), e.toString());
    }

    private boolean isAbandoned(Path other) throws IOException {
        BasicFileAttributes attributes = Files.readAttributes(other, BasicFileAttributes.class, NOFOLLOW_LINKS);
        return attributes.isDirectory()
                && attributes
                        .lastModifiedTime()
                        .toInstant()
                        .isBefore(Instant.now().minus(ABANDONED_AFTER))
                && Files.getOwner(other, NOFOLLOW_LINKS).equals(Files.getOwner(directory));
    }

    Path directory() {
        return directory;
    }

    /** Deletes it with its files. */
    @Override
    public void close() throws IOException {
        delete(directory);
    }

    private static void delete(Path directory) throws IOException {
        try (var files = Files.list(directory)) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
        Files.delete(directory);
    }
}

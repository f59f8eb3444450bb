package io.pinfold.server.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Locks a data directory for this process. On Linux, a process loses the lock of a file as soon as it closes any channel of
 * that file. A refused attempt must therefore not open and close the file that this process has locked. Confined to its owner.
 */
final class DirectoryLock implements AutoCloseable {
    static final String FILE = "lock";

    /** The lock covers one byte far beyond the end of the file, because on Windows not even this process could read locked bytes. */
    private static final long LOCKED_POSITION = 1 << 30;

    /**
     * The system property that lists the directories that this process has locked: an application server loads these classes
     * once for each application, and all of them have to know. It is never removed, because a thread that is reading all
     * properties through JMX, as Surefire does, would get null for it.
     */
    private static final String LOCKED_HERE = "io.pinfold.locked";

    /** Channels of files that this process had locked under another name, as when a directory was moved. */
    private static final Queue<FileChannel> NEVER_CLOSED = new ConcurrentLinkedQueue<>();

    private final Path directory;
    private final FileChannel channel;

    private DirectoryLock(Path directory, FileChannel channel) {
        this.directory = directory;
        this.channel = channel;
    }

    /** {@return the lock, or null if this or another process has it} */
    static @Nullable DirectoryLock tryAcquire(Path directory) throws IOException {
        Path real = directory.toRealPath();
        if (!lockHere(real)) {
            return null;
        }
        FileChannel channel = null;
        try {
            channel = lockFile(real.resolve(FILE));
            return channel == null ? null : new DirectoryLock(real, channel);
        } finally {
            if (channel == null) {
                unlockHere(real);
            }
        }
    }

    /** {@return whether no other part of this process has the lock, so that this one may try} */
    private static boolean lockHere(Path real) {
        AtomicBoolean isFree = new AtomicBoolean();
        System.getProperties().compute(LOCKED_HERE, (_, value) -> {
            String locked = Objects.toString(value, "");
            isFree.set(!locked.contains(entry(real)));
            return isFree.get() ? locked + entry(real) : locked;
        });
        return isFree.get();
    }

    private static void unlockHere(Path real) {
        System.getProperties()
                .computeIfPresent(LOCKED_HERE, (_, locked) -> locked.toString().replace(entry(real), ""));
    }

    /** No real path contains two slashes in a row, so no entry is a part of another. */
    private static String entry(Path real) {
        return "[//" + real + "//]";
    }

    /** {@return whether this or another process has the lock} Changes nothing, so that the directory may be a copy without rights to write. */
    static boolean isHeld(Path directory) throws IOException {
        Path real = directory.toRealPath();
        if (!lockHere(real)) {
            return true;
        }
        try (FileChannel channel = FileChannel.open(real.resolve(FILE), StandardOpenOption.READ)) {
            return channel.tryLock(0, Long.MAX_VALUE, true) == null;
        } catch (NoSuchFileException e) {
            return false; // no server was ever here
        } finally {
            unlockHere(real);
        }
    }

    /** {@return the open file that is locked, or null if another process has the lock} */
    static @Nullable FileChannel lockFile(Path file) throws IOException {
        FileChannel channel = FileChannel.open(
                file, Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE), PrivateFiles.rights(file));
        try {
            if (channel.tryLock(LOCKED_POSITION, 1, false) != null) {
                return channel;
            }
        } catch (OverlappingFileLockException e) {
            NEVER_CLOSED.add(channel);
            return null;
        } catch (IOException e) {
            channel.close();
            throw e;
        }
        channel.close();
        return null;
    }

    @Override
    public void close() throws IOException {
        channel.close();
        unlockHere(directory);
    }
}

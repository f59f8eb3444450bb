package io.pinfold.server.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/**
 * The snapshots and the log of a running server, for those who read them on another machine. The secrets of the directory are not among
 * them. Thread-safe. Blocks.
 */
public final class SharedFiles {
    private final Disk disk;

    /** Uses the data directory of a server. */
    public SharedFiles(Path directory) {
        this.disk = FileDisk.readOnly(directory);
    }

    /**
     * {@return the files by name, with their sizes}
     *
     * @throws StorageException if the server knows that it has to get data from another member first
     */
    public Map<String, Long> list() throws IOException {
        if (MetadataFiles.lostRangeOf(new Directory(disk, false)) != null) {
            throw new StorageException("this member does not have all data yet; use another member, or wait");
        }
        Map<String, Long> sizes = new TreeMap<>();
        for (String name : disk.list()) {
            if (FileNames.isShared(name)) {
                try (DiskFile file = disk.open(name)) {
                    sizes.put(name, file.size());
                } catch (NoSuchFileException e) {
                    continue; // deleted a moment ago
                }
            }
        }
        return sizes;
    }

    /**
     * {@return the bytes of a file from a position on, without the zeros at the end: most of a log file was never written}
     *
     * @param most how many bytes at most
     * @throws NoSuchFileException if there is no such file, perhaps because the server has deleted it
     */
    public byte[] read(String name, long position, int most) throws IOException {
        if (!FileNames.isShared(name)) {
            throw new NoSuchFileException(name);
        }
        try (DiskFile file = disk.open(name)) {
            ByteBuffer bytes = ByteBuffer.allocate((int) Math.max(0, Math.min(most, file.size() - position)));
            int length = file.read(position, bytes);
            while (length > 0 && bytes.get(length - 1) == 0) {
                length--;
            }
            return Arrays.copyOf(bytes.array(), length);
        }
    }
}

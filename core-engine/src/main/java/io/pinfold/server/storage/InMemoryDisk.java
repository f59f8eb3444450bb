package io.pinfold.server.storage;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * A data directory in memory, for members without a disk. It outlives its storage, so such a member can be restarted within the
 * process. Thread-safe as {@link Disk} asks.
 */
public final class InMemoryDisk implements Disk {
    private final String location;
    private final Map<String, MemoryFile> files = new ConcurrentSkipListMap<>();

    /** Makes an empty directory. */
    public InMemoryDisk(String location) {
        this.location = location;
    }

    @Override
    public String location() {
        return location;
    }

    @Override
    public void lock() {
        // nobody else can have it
    }

    @Override
    public List<String> list() {
        return new ArrayList<>(files.keySet());
    }

    @Override
    public DiskFile create(String name) throws IOException {
        if (files.putIfAbsent(name, new MemoryFile()) != null) {
            throw new FileAlreadyExistsException(name);
        }
        return open(name);
    }

    @Override
    public DiskFile open(String name) throws IOException {
        return existing(name, files.get(name));
    }

    @Override
    public void rename(String from, String to) throws IOException {
        files.put(to, existing(from, files.remove(from)));
    }

    @Override
    public void delete(String name) throws IOException {
        existing(name, files.remove(name));
    }

    private static MemoryFile existing(String name, @Nullable MemoryFile file) throws IOException {
        if (file == null) {
            throw new FileNotFoundException(name);
        }
        return file;
    }

    @Override
    public void forceDirectory() {
        // memory has nothing to force
    }

    @Override
    public void close() {
        // the files stay
    }

    /** One thread writes, and sets the size last. Readers take the size first, so they see all that was written before. */
    private static final class MemoryFile implements DiskFile {
        private volatile byte[] bytes = new byte[0];
        private volatile int size;

        @Override
        public long size() {
            return size;
        }

        @Override
        public int read(long position, ByteBuffer into) {
            int count = (int) Math.max(0, Math.min(into.remaining(), size - position));
            if (count > 0) {
                into.put(bytes, (int) position, count);
            }
            return count;
        }

        @Override
        public void write(long position, ByteBuffer from) {
            long end = position + from.remaining();
            if (end > bytes.length) {
                bytes = Arrays.copyOf(bytes, (int) Math.max(end, Math.min(bytes.length * 2L, 1 << 28)));
            }
            from.get(bytes, (int) position, from.remaining());
            size = (int) Math.max(size, end);
        }

        @Override
        public void extend(long newSize) {
            write(newSize, ByteBuffer.allocate(0));
        }

        @Override
        public void force() {
            // memory has nothing to force
        }

        @Override
        public void close() {
            // nothing is held
        }
    }
}

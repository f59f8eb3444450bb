package io.pinfold.server.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A {@link Disk} as this package uses it: changes of names are durable when they return, and files tolerate unreadable sectors and
 * a full disk. As thread-safe as the disk.
 *
 * <p>Unreadable sectors are replaced by bytes that fail every checksum, so they count as any other damage. If much of a file is
 * unreadable, the read fails.
 *
 * <p>A write to a full disk waits for space, once {@link #whenFull} has said how. So for the other members, a full disk is like a slow
 * one.
 */
final class Directory {
    private static final Logger LOG = LoggerFactory.getLogger(Directory.class);
    private static final int PIECE = 4096;
    private static final int MOST_UNREADABLE = 1 << 20;
    private static final byte UNREADABLE = -1;

    /** For files that tolerate neither, and for deletions that share one {@link #force()}. */
    final Disk disk;

    private final boolean fsync;
    private volatile BooleanSupplier pause = () -> false;

    /** @param fsync whether anything is ever forced */
    Directory(Disk disk, boolean fsync) {
        this.disk = disk;
        this.fsync = fsync;
    }

    String location() {
        return disk.location();
    }

    boolean has(String name) throws IOException {
        return disk.list().contains(name);
    }

    /** {@return the numbers of all finished files with this prefix, ascending} */
    List<Long> numbers(String prefix) throws IOException {
        return FileNames.numbers(disk.list(), prefix);
    }

    DiskFile open(String name) throws IOException {
        return new TolerantFile(name, disk.open(name));
    }

    /** Creates a file that gets this name when it is {@linkplain #publish published}. Some file systems need space for that alone. */
    DiskFile stage(String name) throws IOException {
        DiskFile[] created = new DiskFile[1];
        whileFull(() -> created[0] = disk.create(name + FileNames.STAGED));
        return new TolerantFile(name, created[0]);
    }

    /** Gives a staged file its name; its content must be durable. */
    void publish(String name) throws IOException {
        rename(name + FileNames.STAGED, name);
    }

    /** Makes or replaces a small file, completely or not at all. */
    void replace(String name, ByteBuffer content) throws IOException {
        try (DiskFile file = stage(name)) {
            file.write(0, content);
            file.force();
        }
        publish(name);
    }

    /** {@return the fields of a file that is only a header; null if it is missing or damaged} */
    @Nullable
    ByteBuffer read(String name, HeaderFormat format) throws IOException {
        if (!has(name)) {
            return null;
        }
        try (DiskFile file = open(name)) {
            return format.read(file);
        }
    }

    void rename(String from, String to) throws IOException {
        disk.rename(from, to);
        force();
    }

    void delete(String name) throws IOException {
        disk.delete(name);
        force();
    }

    /** Makes all names durable. */
    void force() throws IOException {
        if (fsync) {
            disk.forceDirectory();
        }
    }

    void force(DiskFile file) throws IOException {
        if (fsync) {
            file.force();
        }
    }

    /** Sets how to pause while the disk is full; the result says whether to try again. */
    void whenFull(BooleanSupplier how) {
        pause = how;
    }

    private void whileFull(WriteFailureLatch.Action write) throws IOException {
        while (true) {
            try {
                write.run();
                return;
            } catch (DiskFullException e) {
                if (!pause.getAsBoolean()) {
                    throw e;
                }
            }
        }
    }

    private final class TolerantFile implements DiskFile {
        private final String name;
        private final DiskFile file;

        TolerantFile(String name, DiskFile file) {
            this.name = name;
            this.file = file;
        }

        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public int read(long position, ByteBuffer into) throws IOException {
            int start = into.position();
            try {
                return file.read(position, into);
            } catch (ClosedChannelException e) {
                throw e;
            } catch (IOException e) {
                into.position(start);
                return readPieces(position, into, e);
            }
        }

        private int readPieces(long position, ByteBuffer into, IOException failure) throws IOException {
            int start = into.position();
            int end = (int) Math.min(into.limit(), start + Math.max(0, file.size() - position));
            int limit = into.limit();
            int unreadable = 0;
            while (into.position() < end) {
                long at = position + into.position() - start;
                int from = into.position();
                into.limit((int) Math.min(end, from + PIECE - at % PIECE));
                try {
                    file.read(at, into);
                } catch (IOException e) {
                    into.position(from);
                    unreadable += into.remaining();
                    if (unreadable > MOST_UNREADABLE) {
                        throw failure;
                    }
                    LOG.warn("sector-unreadable file={} offset={} reason={}", name, at, e.getMessage());
                }
                while (into.hasRemaining()) {
                    into.put(UNREADABLE);
                }
            }
            into.limit(limit);
            return into.position() - start;
        }

        @Override
        public void write(long position, ByteBuffer from) throws IOException {
            int start = from.position();
            whileFull(() -> file.write(position, from.position(start)));
        }

        @Override
        public void extend(long size) throws IOException {
            whileFull(() -> file.extend(size));
        }

        @Override
        public void force() throws IOException {
            Directory.this.force(file);
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}

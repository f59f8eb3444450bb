package io.pinfold.backup;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Maps paths to numbers within a fixed share of the heap. The paths that exceed that share go into a temporary file, so a command
 * can keep a number for every znode even inside a server whose heap is full of data. Confined to one thread; the caller must close it.
 */
final class PathTable implements Closeable {
    /** The size of a map entry with its boxed value and an empty string. */
    private static final int ENTRY_BYTES = 110;

    private final Path directory;
    private final long shareBytes;
    private final BooleanSupplier heapHasRoom;
    private final Map<String, Long> inHeap = new HashMap<>();
    private long freeHeapBytes;
    private @Nullable MappedHashTable overflow;

    /** Creates a table whose file, if it needs one, is in {@code java.io.tmpdir}. */
    PathTable() {
        this(Path.of(System.getProperty("java.io.tmpdir")));
    }

    /** @param directory where the file is created, if the table needs one */
    PathTable(Path directory) {
        this(directory, Runtime.getRuntime().maxMemory() / 32);
    }

    PathTable(Path directory, long shareBytes) {
        this(directory, shareBytes, PathTable::isAQuarterOfTheHeapFree);
    }

    PathTable(Path directory, long shareBytes, BooleanSupplier heapHasRoom) {
        this.directory = directory;
        this.shareBytes = shareBytes;
        this.heapHasRoom = heapHasRoom;
        // A container may have a read-only file system. The tool then needs a larger heap, and says so if it runs out.
        this.freeHeapBytes = Files.isWritable(directory) ? shareBytes : Long.MAX_VALUE;
    }

    /** {@return the number of a path; 0 if it has none} */
    long get(String path) {
        Long value = inHeap.get(path);
        if (value != null) {
            return value;
        }
        return overflow == null ? 0 : overflow.get(path);
    }

    void put(String path, long value) throws IOException {
        if (inHeap.replace(path, value) != null) {
            return;
        }
        if (freeHeapBytes > 0) {
            inHeap.put(path, value);
            freeHeapBytes -= ENTRY_BYTES + 2L * path.length();
            return;
        }
        try {
            if (overflow == null) {
                overflow = new MappedHashTable(directory);
            }
            overflow.put(path, value);
        } catch (IOException e) {
            // The disk may be full. The table takes another share of the heap, unless that could end a server.
            if (!heapHasRoom.getAsBoolean()) {
                throw new IOException(e.getMessage() + ". Make room there, or raise the heap with -Xmx", e);
            }
            freeHeapBytes = shareBytes;
            inHeap.put(path, value);
        }
    }

    private static boolean isAQuarterOfTheHeapFree() {
        Runtime runtime = Runtime.getRuntime();
        return runtime.totalMemory() - runtime.freeMemory() <= runtime.maxMemory() / 4 * 3;
    }

    /** Sets the number of a path back to 0. {@return whether it had another one} */
    boolean remove(String path) throws IOException {
        boolean isPresent = get(path) != 0;
        if (isPresent) {
            put(path, 0);
        }
        return isPresent;
    }

    @Override
    public void close() throws IOException {
        MappedHashTable file = overflow;
        overflow = null;
        inHeap.clear();
        if (file != null) {
            file.close();
        }
    }
}

package io.pinfold.console.history;

import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file of a fixed size, and its copy in memory. Each slot begins with a checksum of its position and content, so a damaged or torn
 * slot reads as empty and the others remain. The first slot has the number of the format. Nothing is forced to the disk, and no
 * failure of the file is passed on: the copy serves until the file can be written again. Confined to one thread.
 */
final class SlotFile {
    /** A place in the file; the length includes the checksum. Immutable. */
    record Slot(int offset, int length) {
        int end() {
            return offset + length;
        }
    }

    static final Slot HEADER = new Slot(0, 8);

    private static final Logger LOG = LoggerFactory.getLogger(SlotFile.class);
    private static final long STALLED_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final byte[] image;
    private final Executor writer;
    /** The bytes that the file lacks, by their offset. */
    private final Map<Integer, byte[]> unsaved = new TreeMap<>();

    private @Nullable Path file;
    private @Nullable SlotFile previous;
    /** Completes with the reason for which the latest write failed, or with an empty text. */
    private CompletableFuture<String> saving = CompletableFuture.completedFuture("");

    private long savingSinceNanos;
    private String problem = "";

    /**
     * Reads what is there. Blocks on the disk.
     *
     * @param file null to keep everything in memory
     * @param previousSize the size of a file in the previous format, which identifies one whose first slot is damaged
     * @param writer runs the writes, which may block, one after the other
     */
    SlotFile(@Nullable Path file, int format, int size, int previousSize, Executor writer) {
        this.file = file;
        this.image = new byte[size];
        this.writer = writer;
        if (file != null && Files.exists(file)) {
            load(file, format, previousSize);
        }
        write(HEADER, header -> header.putInt(format));
    }

    private void load(Path from, int format, int previousSize) {
        if (!Files.isRegularFile(from)) { // to open a pipe would block
            leaveAlone("it is not a regular file");
            return;
        }
        int length;
        try (InputStream in = Files.newInputStream(from)) {
            length = in.readNBytes(image, 0, image.length);
        } catch (IOException e) {
            leaveAlone("it cannot be read (" + e.getMessage() + ")");
            return;
        }
        ByteBuffer header = read(HEADER);
        if (header == null ? length == previousSize : header.getInt(0) == format - 1) {
            SlotFile copy = new SlotFile(null, format - 1, image.length, 0, writer);
            System.arraycopy(image, 0, copy.image, 0, image.length);
            Arrays.fill(image, (byte) 0);
            previous = copy;
        } else if (header != null && header.getInt(0) != format) {
            leaveAlone("another version wrote it, in format " + header.getInt(0));
        }
    }

    /** {@return the content of the file, once, if it had the previous format} The next save replaces that file. */
    Optional<SlotFile> takePrevious() {
        Optional<SlotFile> found = Optional.ofNullable(previous);
        previous = null;
        return found;
    }

    private void leaveAlone(String reason) {
        report(reason + "; remove it, and restart the member");
        Arrays.fill(image, (byte) 0);
        file = null;
    }

    private void report(String reason) {
        if (problem.isEmpty() && !reason.isEmpty()) {
            LOG.warn("history-not-saved file={} reason={}", file, reason);
        }
        problem = reason;
    }

    /** {@return why the file lacks what was written, as a part of a sentence about it; empty if it does not} */
    String problem() {
        return problem;
    }

    /** {@return the content of a slot; null if it is damaged or was never written} */
    @Nullable
    ByteBuffer read(Slot slot) {
        return ByteBuffer.wrap(image).getInt(slot.offset) == checksum(slot) ? content(slot) : null;
    }

    /** Replaces the content of a slot, at first only in memory. */
    void write(Slot slot, Consumer<ByteBuffer> content) {
        Arrays.fill(image, slot.offset, slot.end(), (byte) 0);
        content.accept(content(slot));
        ByteBuffer.wrap(image).putInt(slot.offset, checksum(slot));
        if (file != null) {
            unsaved.put(slot.offset, Arrays.copyOfRange(image, slot.offset, slot.end()));
        }
    }

    private ByteBuffer content(Slot slot) {
        return ByteBuffer.wrap(image).slice(slot.offset + Integer.BYTES, slot.length - Integer.BYTES);
    }

    /** Never 0, so that zeros are no valid slot. */
    private int checksum(Slot slot) {
        CRC32C sum = new CRC32C();
        sum.update(content(slot));
        return ((int) sum.getValue() ^ slot.offset << 1) | 1;
    }

    /** Begins to write what changed, unless a write is under way. {@return the end of the write that is under way then} */
    CompletableFuture<?> save() {
        Path to = file;
        if (to == null) {
            return saving;
        }
        if (!saving.isDone()) {
            if (System.nanoTime() - savingSinceNanos > STALLED_NANOS) {
                report("its disk does not answer");
            }
            return saving;
        }
        report(saving.join());
        Map<Integer, byte[]> parts = new TreeMap<>(unsaved);
        byte[] all = image.clone();
        boolean needsAll = !problem.isEmpty();
        savingSinceNanos = System.nanoTime();
        saving = CompletableFuture.supplyAsync(() -> store(to, parts, all, needsAll), writer);
        unsaved.clear(); // only now, because the writer may fail to start its thread
        return saving;
    }

    /** Like the other files of a data directory. Earlier versions left this one readable by everyone. */
    private static void makePrivate(Path file) throws IOException {
        try {
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        } catch (UnsupportedOperationException | FileSystemException e) {
            // The file system has no such permissions, or the file has another owner, as under a container's new UID.
        }
    }

    /** Opens the file each time, so that one that was deleted or cut is made again. {@return why that failed; empty if it did not} */
    private static String store(Path to, Map<Integer, byte[]> parts, byte[] all, boolean needsAll) {
        try (RandomAccessFile out = new RandomAccessFile(to.toFile(), "rw")) {
            makePrivate(to);
            if (needsAll || out.length() != all.length) {
                out.write(all);
                out.setLength(all.length);
                return "";
            }
            for (Map.Entry<Integer, byte[]> part : parts.entrySet()) {
                out.seek(part.getKey());
                out.write(part.getValue());
            }
            return "";
        } catch (IOException e) {
            return "it cannot be written (" + e.getMessage() + ")";
        }
    }
}

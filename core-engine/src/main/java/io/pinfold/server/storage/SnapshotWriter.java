package io.pinfold.server.storage;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Writes a snapshot under a temporary name, and renames it at the commit. A failure affects only this snapshot. Confined to the
 * snapshot thread.
 */
public final class SnapshotWriter implements AutoCloseable {
    private static final int BUFFER_BYTES = 256 << 10;

    private final SnapshotStore snapshots;
    private final SnapshotFileFormat.Header header;
    private final DiskFile file;
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
    private final SnapshotFileFormat format = new SnapshotFileFormat();
    private long position;
    private boolean done;

    SnapshotWriter(SnapshotStore snapshots, SnapshotFileFormat.Header header, DiskFile file) {
        this.snapshots = snapshots;
        this.header = header;
        this.file = file;
        buffer.put(header.bytes());
    }

    /** {@return the last change that the snapshot contains} */
    public long zxid() {
        return header.zxid();
    }

    /** Adds one block of at most 256 MiB, which the reader will get back as it is. */
    public void write(byte[] buf, int off, int len) throws IOException {
        checkOpen();
        if (len > SnapshotFileFormat.MAX_BLOCK) {
            throw new IllegalArgumentException(
                    "a block of " + len + " bytes; " + SnapshotFileFormat.MAX_BLOCK + " are allowed");
        }
        int check = format.add(header.zxid(), buf, off, len);
        ByteBuffer head = ByteBuffer.allocate(SnapshotFileFormat.BLOCK_HEADER);
        WriteFailureLatch.describing(action(), () -> {
            put(head.putInt(len).putInt(check).flip());
            put(ByteBuffer.wrap(buf, off, len));
        });
    }

    private String action() {
        return "write snapshot " + FileNames.snapshot(header.zxid());
    }

    private void put(ByteBuffer from) throws IOException {
        int end = from.limit();
        while (from.position() < end) {
            from.limit(Math.min(end, from.position() + buffer.remaining()));
            buffer.put(from);
            from.limit(end);
            if (!buffer.hasRemaining()) {
                flush();
            }
        }
    }

    private void flush() throws IOException {
        buffer.flip();
        int count = buffer.remaining();
        file.write(position, buffer);
        position += count;
        buffer.clear();
    }

    /** Makes the snapshot durable under its final name. */
    public void commit() throws IOException {
        checkOpen();
        WriteFailureLatch.describing(action(), () -> {
            put(format.trailer());
            flush();
            snapshots.directory.force(file);
        });
        done = true;
        file.close();
        snapshots.publish(header.zxid());
    }

    /** Throws away what was written; does nothing after a commit. */
    @Override
    public void close() throws IOException {
        if (!done) {
            done = true;
            file.close();
            snapshots.discard(header.zxid());
        }
    }

    private void checkOpen() {
        if (done) {
            throw new IllegalStateException("the snapshot is committed or aborted");
        }
    }
}

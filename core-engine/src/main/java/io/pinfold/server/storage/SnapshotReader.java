package io.pinfold.server.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads a snapshot block by block, and verifies the checksums. Confined to one thread; the caller must close it.
 */
public final class SnapshotReader implements AutoCloseable {
    private final DiskFile file;
    private final SnapshotFileFormat.Header header;
    private final String description;
    private final SnapshotFileFormat format = new SnapshotFileFormat();
    private long position = SnapshotFileFormat.HEADER.bytes();
    private boolean ended;

    private SnapshotReader(DiskFile file, SnapshotFileFormat.Header header, String description) {
        this.file = file;
        this.header = header;
        this.description = description;
    }

    /** Opens a file; fails with a {@link StorageException} when its header is damaged or of something else. */
    static SnapshotReader open(Disk disk, long zxid, Identity identity) throws IOException {
        String name = FileNames.snapshot(zxid);
        String description = "snapshot " + name + " in " + disk.location();
        DiskFile file = disk.open(name);

        SnapshotFileFormat.Header header = SnapshotFileFormat.Header.read(file);
        if (header == null
                || header.zxid() != zxid
                || !header.clusterId().equals(identity.clusterId())
                || header.memberId() != identity.memberId()) {
            file.close();
            throw new StorageException(description + " has a damaged header or belongs to another member");
        }
        return new SnapshotReader(file, header, description);
    }

    /** {@return the last change that the snapshot contains} */
    public long zxid() {
        return header.zxid();
    }

    /** {@return whether the snapshot came from a peer} */
    boolean isReceived() {
        return header.received();
    }

    /** {@return the chain value of that change} */
    public long chain() {
        return header.chain();
    }

    /** {@return the next block, exactly as one {@link SnapshotWriter#write} wrote it, or null after the last} */
    public byte @Nullable [] nextBlock() throws IOException {
        if (ended) {
            return null;
        }
        int length = read(SnapshotFileFormat.BLOCK_HEADER / 2).getInt(0);
        if (length == -1) {
            checkTrailer();
            ended = true;
            return null;
        }
        if (length < 0 || length > SnapshotFileFormat.MAX_BLOCK || position + length > file.size()) {
            throw damaged();
        }
        byte[] block = new byte[length];
        position += SnapshotFileFormat.BLOCK_HEADER / 2;
        int check = read(4).getInt(0);
        position += 4;
        if (file.read(position, ByteBuffer.wrap(block)) < length
                || check != format.add(header.zxid(), block, 0, length)) {
            throw damaged();
        }
        position += length;

        return block;
    }

    private void checkTrailer() throws IOException {
        if (!read(SnapshotFileFormat.TRAILER).equals(format.trailer())
                || file.size() != position + SnapshotFileFormat.TRAILER) {
            throw damaged();
        }
    }

    private ByteBuffer read(int count) throws IOException {
        ByteBuffer into = ByteBuffer.allocate(count);
        if (file.read(position, into) < count) {
            throw damaged();
        }
        return into.flip();
    }

    private StorageException damaged() {
        return new StorageException(description + " is damaged at offset " + position);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}

package io.pinfold.server.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of a snapshot file. An instance sums up the blocks of one file, and is confined to its reader or writer.
 *
 * <pre>
 * header:  magic 8 | version 4 | flags 4 | cluster 16 | member 8 | zxid 8 | chain 8 | check 4
 * block:   length 4 | check of number, zxid and bytes 4 | bytes
 * trailer: -1 4 | blocks 8 | bytes 8 | all checks combined 4 | check 4
 * </pre>
 */
final class SnapshotFileFormat {
    static final HeaderFormat HEADER = new HeaderFormat(0x50494e46534e5031L, 44); // "PINFSNP1"
    static final int BLOCK_HEADER = 8;
    static final int TRAILER = 28;
    static final int MAX_BLOCK = 256 << 20;

    /** A flag: the snapshot came from a peer, and the log goes on behind it, whatever it held before. */
    private static final int RECEIVED = 1;

    /** What a snapshot is of. Immutable. */
    record Header(UUID clusterId, long memberId, long zxid, long chain, boolean received) {
        ByteBuffer bytes() {
            return HEADER.write(out -> {
                HeaderFormat.putId(out.putInt(received ? RECEIVED : 0), clusterId);
                out.putLong(memberId).putLong(zxid).putLong(chain);
            });
        }

        static @Nullable Header read(DiskFile file) throws IOException {
            ByteBuffer in = HEADER.read(file);
            if (in == null) {
                return null;
            }
            boolean received = (in.getInt() & RECEIVED) != 0;
            return new Header(HeaderFormat.getId(in), in.getLong(), in.getLong(), in.getLong(), received);
        }
    }

    private long blocks;
    private long bytes;
    private int allChecks;

    /** Counts the next block of the snapshot of a zxid. {@return its check} */
    int add(long zxid, byte[] block, int off, int len) {
        ByteBuffer place = ByteBuffer.allocate(24).putLong(blocks).putLong(zxid).putInt(len);
        int check = Checksums.crc(place.putInt(Checksums.crc(block, off, len)).array(), 0, 24);
        blocks++;
        bytes += len;
        allChecks = Integer.rotateLeft(allChecks, 5) * 0x9E3779B1 + check;
        return check;
    }

    /** {@return the end of a file with the blocks so far} */
    ByteBuffer trailer() {
        ByteBuffer out = ByteBuffer.allocate(TRAILER);
        out.putInt(-1).putLong(blocks).putLong(bytes).putInt(allChecks);
        return out.putInt(Checksums.crc(out.array(), 0, TRAILER - 4)).flip();
    }
}

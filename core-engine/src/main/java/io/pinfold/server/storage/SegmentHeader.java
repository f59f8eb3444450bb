package io.pinfold.server.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The first block of a log file. Immutable.
 *
 * @param size the length of the whole file
 * @param clusterId the cluster whose history this is
 * @param memberId the member that wrote it
 * @param sequence the file's place among the log files, without gaps
 * @param previousZxid the transaction after which this file continues; whatever older files hold beyond it is void
 * @param previousChain the chain value of that transaction
 */
record SegmentHeader(int size, UUID clusterId, long memberId, long sequence, long previousZxid, long previousChain) {
    /** Space for the header; a block of its own, so that later writes never touch it. */
    static final int BYTES = 4096;

    private static final HeaderFormat FORMAT = new HeaderFormat(0x50494e464c4f4731L, 56, BYTES); // "PINFLOG1"

    ByteBuffer bytes() {
        return FORMAT.write(out -> {
            HeaderFormat.putId(out.putInt(size), clusterId);
            out.putLong(memberId).putLong(sequence).putLong(previousZxid).putLong(previousChain);
            out.putInt(0); // flags, for later
        });
    }

    /** {@return the header of a file, or null when it is damaged or of a later format} */
    static @Nullable SegmentHeader read(DiskFile file) throws IOException {
        ByteBuffer in = FORMAT.read(file);
        return in == null
                ? null
                : new SegmentHeader(
                        in.getInt(), HeaderFormat.getId(in), in.getLong(), in.getLong(), in.getLong(), in.getLong());
    }

    /** {@return the zxid after which these files hold everything} */
    static long floorZxid(List<SegmentHeader> headers) {
        return headers.stream().mapToLong(SegmentHeader::previousZxid).min().orElse(Long.MAX_VALUE);
    }

    /** {@return the last zxid of a file that later files have not made void} */
    static long limit(List<SegmentHeader> headers, int index) {
        return floorZxid(headers.subList(index + 1, headers.size()));
    }
}

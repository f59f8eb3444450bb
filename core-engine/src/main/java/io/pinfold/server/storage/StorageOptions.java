package io.pinfold.server.storage;

import java.security.SecureRandom;
import java.util.function.Consumer;

/**
 * How a {@link Storage} behaves. Immutable.
 *
 * @param segmentBytes size of one log file; a transaction that needs more gets a larger file
 * @param zeroAheadBytes how far ahead of the last record real zeros are written, so that a force seldom allocates
 * @param force whether anything is ever forced
 * @param snapshotsKept how many verified snapshots stay
 * @param memberId the member that opens the directory; a directory of another member is refused
 * @param hasPeers whether a log that lost what was durable is opened as far as it can be read, because peers have the rest
 * @param entropy fills an array with secret random bytes
 */
public record StorageOptions(
        int segmentBytes,
        int zeroAheadBytes,
        boolean force,
        int snapshotsKept,
        long memberId,

        boolean hasPeers,
        Consumer<byte[]> entropy) {
    /** The smallest log file that makes sense. */
    public static final int MIN_SEGMENT_BYTES = 16 << 10;
    /** The largest log file. */
    public static final int MAX_SEGMENT_BYTES = 1 << 30;

    /** Refuses numbers outside the allowed ranges. */
    public StorageOptions {
        if (segmentBytes < MIN_SEGMENT_BYTES || segmentBytes > MAX_SEGMENT_BYTES || segmentBytes % 4096 != 0) {
            throw new IllegalArgumentException("segmentBytes is " + segmentBytes
                    + "; it must be a multiple of 4096 from " + MIN_SEGMENT_BYTES + " to " + MAX_SEGMENT_BYTES);
        }
        if (zeroAheadBytes < 4096) {
            throw new IllegalArgumentException("zeroAheadBytes is " + zeroAheadBytes + "; at least 4096 is needed");
        }
        if (snapshotsKept < 1) {
            throw new IllegalArgumentException("snapshotsKept is " + snapshotsKept + "; at least 1 is required");
        }
    }

    /** {@return log files of 8 MiB, everything forced, three snapshots kept, member 1} */
    public static StorageOptions defaults() {
        return new StorageOptions(8 << 20, 1 << 20, true, 3, 1, false, new SecureRandom()::nextBytes);
    }

    /** {@return the same with another size of log file, in bytes} */
    public StorageOptions segmentBytes(int bytes) {
        return new StorageOptions(bytes, zeroAheadBytes, force, snapshotsKept, memberId, hasPeers, entropy);
    }

    /** {@return the same with another stretch of zeros ahead of the records, in bytes} */
    public StorageOptions zeroAheadBytes(int bytes) {
        return new StorageOptions(segmentBytes, bytes, force, snapshotsKept, memberId, hasPeers, entropy);
    }

    /** {@return the same with forcing on or off; off loses data with the power } */
    public StorageOptions force(boolean on) {
        return new StorageOptions(segmentBytes, zeroAheadBytes, on, snapshotsKept, memberId, hasPeers, entropy);
    }

    /** {@return the same with another number of snapshots that stay} */
    public StorageOptions snapshotsKept(int count) {
        return new StorageOptions(segmentBytes, zeroAheadBytes, force, count, memberId, hasPeers, entropy);
    }

    /** {@return the same for another member} */
    public StorageOptions memberId(long id) {
        return new StorageOptions(segmentBytes, zeroAheadBytes, force, snapshotsKept, id, hasPeers, entropy);
    }

    /** {@return the same for a member that has peers, or for one that has none} */
    public StorageOptions hasPeers(boolean hasPeers) {
        return new StorageOptions(segmentBytes, zeroAheadBytes, force, snapshotsKept, memberId, hasPeers, entropy);
    }

    /** {@return the same with another source of randomness, for simulations that must repeat} */
    public StorageOptions entropy(Consumer<byte[]> source) {
        return new StorageOptions(segmentBytes, zeroAheadBytes, force, snapshotsKept, memberId, hasPeers, source);
    }
}

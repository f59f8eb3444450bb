package io.pinfold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import org.jspecify.annotations.Nullable;

/**
 * Maps strings to numbers in a memory-mapped temporary file, with linear probing. A slot holds 127 bits of the SHA-256 digest of its
 * key, so a long key needs no more space than a short one. Confined to one thread; it must not be used after it was closed.
 */
final class MappedHashTable implements Closeable {
    /** A slot has the two halves of the digest, and the value. The first half is 0 only in an empty slot. */
    private static final int SLOT_BYTES = 24;

    private static final int SECOND_HALF = 8;
    private static final int VALUE = 16;
    private static final int INITIAL_SLOTS = 1 << 14;
    /** One mapping is limited to 2 GiB. */
    private static final int MAX_SLOTS = 1 << 26;

    /** A restore asks several times for each znode of a batch, and a digest costs far more than the lookup. */
    private static final int CACHED_DIGESTS = 1 << 12;

    private static final int MAX_CACHED_KEY_LENGTH = 200;

    private final @Nullable Digest[] cache = new Digest[CACHED_DIGESTS];
    private final Path directory;
    private final MessageDigest sha256;
    private Slots slots;
    private int size;

    private record Digest(String key, long first, long second) {}

    MappedHashTable(Path directory) throws IOException {
        this.directory = directory;
        try {
            this.sha256 = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every Java platform has SHA-256", e);
        }
        this.slots = Slots.create(directory, INITIAL_SLOTS);
    }

    /** {@return the value of a key; 0 if it has none} */
    long get(String key) {
        Digest digest = digest(key);
        return slots.bytes.getLong(slots.find(digest.first, digest.second) + VALUE);
    }

    void put(String key, long value) throws IOException {
        if (size >= slots.count / 4 * 3) {
            grow();
        }
        Digest digest = digest(key);
        size += slots.put(digest.first, digest.second, value) ? 1 : 0;
    }

    private Digest digest(String key) {
        int index = key.hashCode() & (CACHED_DIGESTS - 1);
        Digest digest = cache[index];
        if (digest == null || !digest.key.equals(key)) {
            ByteBuffer bytes = ByteBuffer.wrap(sha256.digest(key.getBytes(UTF_8)));
            digest = new Digest(key, bytes.getLong() | 1, bytes.getLong()); // the lowest bit marks a slot as used
            cache[index] = key.length() <= MAX_CACHED_KEY_LENGTH ? digest : null;
        }
        return digest;
    }

    private void grow() throws IOException {
        if (slots.count == MAX_SLOTS) {
            throw new IOException(
                    "there are too many znodes for one command; select one subtree at a time with --path");
        }
        Slots old = slots;
        slots = Slots.create(directory, 2 * old.count);
        for (int at = 0; at < old.bytes.capacity(); at += SLOT_BYTES) {
            if (old.bytes.getLong(at) != 0) {
                slots.put(old.bytes.getLong(at), old.bytes.getLong(at + SECOND_HALF), old.bytes.getLong(at + VALUE));
            }
        }
        old.close();
    }

    @Override
    public void close() throws IOException {
        slots.close();
    }

    /** @param count a power of two */
    private record Slots(FileChannel file, ByteBuffer bytes, int count) {
        static Slots create(Path directory, int count) throws IOException {
            try {
                Path path = Files.createTempFile(directory, "pinfold-table", null);
                return map(FileChannel.open(path, READ, WRITE, DELETE_ON_CLOSE), count);
            } catch (IOException e) {
                throw new IOException("a temporary file cannot be written in " + directory + ": " + e, e);
            }
        }

        /** Writes the whole file first. In a sparse file, a full disk would surface as an {@link InternalError} at some later access. */
        private static Slots map(FileChannel file, int count) throws IOException {
            long length = (long) count * SLOT_BYTES;
            ByteBuffer zeros = ByteBuffer.allocate(1 << 16);
            try {
                for (long written = 0; written < length; ) {
                    written += file.write(zeros.clear());
                }
                return new Slots(file, file.map(FileChannel.MapMode.READ_WRITE, 0, length), count);
            } catch (IOException e) {
                file.close();
                throw e;
            }
        }

        /** {@return the offset of the slot that has this digest, or of the empty slot where it belongs} */
        int find(long first, long second) {
            for (int slot = (int) second; ; slot++) {
                int at = (slot & (count - 1)) * SLOT_BYTES;
                long found = bytes.getLong(at);
                if (found == 0 || (found == first && bytes.getLong(at + SECOND_HALF) == second)) {
                    return at;
                }
            }
        }

        /** {@return whether the digest is new} */
        boolean put(long first, long second, long value) {
            int at = find(first, second);
            boolean isNew = bytes.getLong(at) == 0;
            bytes.putLong(at, first).putLong(at + SECOND_HALF, second).putLong(at + VALUE, value);
            return isNew;
        }

        /** The mapping lasts until it is garbage-collected, so only truncation frees the disk space at once. */
        void close() throws IOException {
            try {
                file.truncate(0);
            } catch (IOException e) {
                // Windows does not truncate a mapped file, and frees the space later.
            } finally {
                file.close();
            }
        }
    }
}

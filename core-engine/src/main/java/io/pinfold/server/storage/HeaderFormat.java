package io.pinfold.server.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The frame of the first bytes of each file: {@code magic 8 | version 4 | fields | check 4}. Immutable.
 *
 * @param magic the kind of file
 * @param fieldBytes the length of the fields
 * @param bytes the space that the header takes, which may end with zeros
 */
record HeaderFormat(long magic, int fieldBytes, int bytes) {
    private static final int VERSION = 1;
    private static final int BEFORE_FIELDS = 12;

    HeaderFormat(long magic, int fieldBytes) {
        this(magic, fieldBytes, BEFORE_FIELDS + fieldBytes + 4);
    }

    /** {@return a header with the fields that a function writes} */
    ByteBuffer write(Consumer<ByteBuffer> fields) {
        ByteBuffer out = ByteBuffer.allocate(bytes).putLong(magic).putInt(VERSION);
        fields.accept(out);
        return out.putInt(check(out)).clear();
    }

    /** {@return the header of a file, positioned at its fields; null if it is damaged or of a later format} */
    @Nullable
    ByteBuffer read(DiskFile file) throws IOException {
        ByteBuffer in = ByteBuffer.allocate(bytes);
        int checked = BEFORE_FIELDS + fieldBytes;
        boolean intact = file.read(0, in) >= checked + 4 && in.getInt(checked) == check(in);
        return intact && in.flip().getLong() == magic && in.getInt() == VERSION ? in : null;
    }

    private int check(ByteBuffer header) {
        return Checksums.crc(header.array(), 0, BEFORE_FIELDS + fieldBytes);
    }

    static ByteBuffer putId(ByteBuffer out, UUID id) {
        return out.putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits());
    }

    static UUID getId(ByteBuffer in) {
        return new UUID(in.getLong(), in.getLong());
    }

    static byte[] getKey(ByteBuffer in) {
        byte[] key = new byte[Identity.SESSION_KEY_BYTES];
        in.get(key);
        return key;
    }
}

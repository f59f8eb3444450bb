package io.pinfold.queue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/**
 * The data of an item's znode: the user's bytes, and properties that are not in its name. Immutable; the payload must
 * not be changed.
 *
 * @param key the user's key, if there is one
 * @param dedupKey the user's dedup key, if there is one
 * @param deaths how often the item became a dead letter
 * @param reason why it last became one
 * @param payload the user's bytes
 */
record Envelope(
        @Nullable String key,
        @Nullable String dedupKey,
        int deaths,
        @Nullable String reason,
        byte[] payload) {
    /** The first byte, which identifies the format. */
    private static final int FORMAT = 0x51;
    /** The maximum length of the reason, so that an item that fits into the queue also fits into the dead letters. */
    private static final int MAX_REASON = 1000;

    static Envelope of(PutOptions options, byte[] payload) {
        return new Envelope(options.key(), options.dedupKey(), 0, null, payload);
    }

    /** {@return the same item as a dead letter, without its dedup key} */
    Envelope died(String why) {
        String reason = why.length() > MAX_REASON ? why.substring(0, MAX_REASON) : why;
        return new Envelope(key, null, deaths + 1, reason, payload);
    }

    byte[] toBytes() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(payload.length + 16);
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeByte(FORMAT);
            writeText(out, key);
            writeText(out, dedupKey);
            out.writeInt(deaths);
            writeText(out, reason);
            out.write(payload);
        } catch (IOException e) {
            throw new UncheckedIOException("A write to memory failed", e);
        }
        return bytes.toByteArray();
    }

    /**
     * {@return the decoded data}
     *
     * @throws IllegalArgumentException if the data cannot be decoded
     */
    static Envelope parse(byte[] bytes) {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
            int format = in.readUnsignedByte();
            if (format != FORMAT) {
                throw new IllegalArgumentException(
                        "The data is not a work queue item: it begins with byte " + format + ", not " + FORMAT);
            }
            // readAllBytes would allocate a buffer of 8 KiB for each item.
            return new Envelope(readText(in), readText(in), in.readInt(), readText(in), in.readNBytes(in.available()));
        } catch (IOException e) {
            throw new IllegalArgumentException("The item's data is truncated", e);
        }
    }

    private static void writeText(DataOutputStream out, @Nullable String text) throws IOException {
        byte[] bytes = text == null ? null : text.getBytes(java.nio.charset.StandardCharsets.UTF_8);
        out.writeInt(bytes == null ? -1 : bytes.length);
        if (bytes != null) {
            out.write(bytes);
        }
    }

    private static @Nullable String readText(DataInputStream in) throws IOException {
        int length = in.readInt();
        if (length < 0) {
            return null;
        }
        if (length > in.available()) {
            throw new IOException("A text of " + length + " bytes");
        }
        return new String(in.readNBytes(length), java.nio.charset.StandardCharsets.UTF_8);
    }
}

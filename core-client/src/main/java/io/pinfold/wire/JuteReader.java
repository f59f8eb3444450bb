package io.pinfold.wire;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads the protocol's primitive types from a part of an array. Untrusted input is safe: the only failure is
 * {@link MalformedFrameException}, and no allocation is larger than the remaining bytes justify. Reusable with
 * {@link #reset}. Confined to one owner at a time.
 */
public final class JuteReader {
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final byte[] EMPTY = {};

    private byte[] bytes = EMPTY;
    private int position;
    private int limit;
    private int fields;

    /** Creates an empty reader; {@link #reset} sets its input. */
    public JuteReader() {}

    /**
     * Creates a reader for a whole array.
     *
     * @param bytes the input
     */
    public JuteReader(byte[] bytes) {
        reset(bytes, 0, bytes.length);
    }

    /**
     * Creates a reader for a part of an array.
     *
     * @param bytes contains the input
     * @param offset index of the first byte
     * @param limit index after the last byte
     */
    public JuteReader(byte[] bytes, int offset, int limit) {
        reset(bytes, offset, limit);
    }

    /**
     * {@return this reader, with a new input}
     *
     * @param newBytes contains the input; not copied
     * @param offset index of the first byte
     * @param newLimit index after the last byte
     */
    public JuteReader reset(byte[] newBytes, int offset, int newLimit) {
        if (offset < 0 || offset > newLimit || newLimit > newBytes.length) {
            throw new IndexOutOfBoundsException(
                    "The range from " + offset + " to " + newLimit + " is not within " + newBytes.length + " bytes");
        }
        bytes = newBytes;
        position = offset;
        limit = newLimit;
        fields = 0;
        return this;
    }

    /** {@return the number of unread bytes} */
    public int remaining() {
        return limit - position;
    }

    /** {@return the number of strings and buffers read so far; each is a separate object} */
    public int fields() {
        return fields;
    }

    /** {@return the index in the array of the next byte} */
    public int position() {
        return position;
    }

    /**
     * {@return the next byte}
     *
     * @throws MalformedFrameException if there is none
     */
    public byte readByte() throws MalformedFrameException {
        return bytes[take(1)];
    }

    /**
     * {@return whether the next byte is anything but 0}
     *
     * @throws MalformedFrameException if there is none
     */
    public boolean readBool() throws MalformedFrameException {
        return bytes[take(1)] != 0;
    }

    /**
     * {@return the next four bytes}
     *
     * @throws MalformedFrameException if there are fewer
     */
    public int readInt() throws MalformedFrameException {
        return (int) INT.get(bytes, take(4));
    }

    /**
     * {@return the next eight bytes}
     *
     * @throws MalformedFrameException if there are fewer
     */
    public long readLong() throws MalformedFrameException {
        return (long) LONG.get(bytes, take(8));
    }

    /**
     * {@return the next string, or null if its length is −1}
     *
     * <p>Decodes leniently: supplementary characters may be UTF-8 or two surrogates of three bytes each, as the Java
     * client of Apache ZooKeeper sends them. Anything else that is not UTF-8 becomes U+FFFD, which no path may contain.
     *
     * @throws MalformedFrameException if the length is impossible
     */
    public @Nullable String readString() throws MalformedFrameException {
        int length = readLength();
        if (length <= 0) {
            return length == 0 ? "" : null;
        }
        int from = take(length);
        String text = new String(bytes, from, length, StandardCharsets.UTF_8);
        // This search is cheap for strings with one byte per character, which nearly all are.
        return text.indexOf('\uFFFD') < 0 ? text : Surrogates.decode(bytes, from, length);
    }

    /**
     * {@return the next string; empty if it is null, because some clients write empty strings that way}
     *
     * @throws MalformedFrameException if the length is impossible
     */
    public String readText() throws MalformedFrameException {
        String text = readString();
        return text == null ? "" : text;
    }

    /**
     * {@return the next string, which must not be null}
     *
     * @throws MalformedFrameException if the length is impossible or −1
     */
    public String readPath() throws MalformedFrameException {
        String path = readString();
        if (path == null) {
            throw new MalformedFrameException("A path is null");
        }
        return path;
    }

    /**
     * {@return the next buffer, or null if its length is −1}
     *
     * @throws MalformedFrameException if the length is impossible
     */
    public byte @Nullable [] readBuffer() throws MalformedFrameException {
        int length = readLength();
        if (length <= 0) {
            return length == 0 ? EMPTY : null;
        }
        int from = take(length);
        return Arrays.copyOfRange(bytes, from, from + length);
    }

    /**
     * {@return the next buffer; empty if its length is −1}
     *
     * @throws MalformedFrameException if the length is impossible
     */
    public byte[] readBytes() throws MalformedFrameException {
        byte[] data = readBuffer();
        return data == null ? EMPTY : data;
    }

    /**
     * {@return the number of elements that follow; 0 also for a null list}
     *
     * @throws MalformedFrameException if so many elements do not fit into the remaining bytes, at one byte each
     */
    public int readCount() throws MalformedFrameException {
        return readCount(1);
    }

    /**
     * {@return the number of elements that follow; 0 also for a null list}
     *
     * @param smallest the minimum size of an element in bytes, at least 1
     * @throws MalformedFrameException if so many elements do not fit into the remaining bytes
     */
    public int readCount(int smallest) throws MalformedFrameException {
        int count = readInt();
        if (count < -1 || count > remaining() / smallest) {
            throw new MalformedFrameException("A list of " + count + " elements in " + remaining() + " bytes");
        }
        return Math.max(count, 0);
    }

    /**
     * {@return whether the next bytes equal the given ones; if so, they are skipped}
     *
     * @param expected the bytes
     */
    boolean accept(byte[] expected) {
        int end = position + expected.length;
        if (expected.length > remaining() || !Arrays.equals(bytes, position, end, expected, 0, expected.length)) {
            return false;
        }
        position = end;
        return true;
    }

    private int readLength() throws MalformedFrameException {
        int length = readInt();
        if (length < -1 || length > remaining()) {
            throw new MalformedFrameException("A field of " + length + " bytes where " + remaining() + " are left");
        }
        fields++;
        return length;
    }

    /** Skips the given number of bytes after checking that they exist, and returns the index of the first one. */
    private int take(int count) throws MalformedFrameException {
        int from = position;
        if (count > limit - from) {
            throw new MalformedFrameException(
                    "The record ends early: " + count + " bytes expected, " + (limit - from) + " left");
        }
        position = from + count;
        return from;
    }
}

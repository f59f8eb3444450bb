package io.pinfold.wire;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Writes the protocol's primitive types to a growing array. Reusable: {@link #reset()} drops the content and keeps the
 * memory. Confined to one owner at a time.
 */
public final class JuteWriter {
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final int LARGEST_ARRAY = Integer.MAX_VALUE - 8;

    private byte[] bytes;
    private int size;

    /** Creates an empty writer with capacity for a few small frames. */
    public JuteWriter() {
        this(256);
    }

    /**
     * Creates an empty writer.
     *
     * @param capacity the initial capacity in bytes
     */
    public JuteWriter(int capacity) {
        bytes = new byte[capacity];
    }

    /** {@return the underlying array: valid up to {@link #size()}, and only until the next write} */
    public byte[] array() {
        return bytes;
    }

    /** {@return the number of bytes written since the last reset} */
    public int size() {
        return size;
    }

    /** {@return a copy of the written bytes} */
    public byte[] toByteArray() {
        return Arrays.copyOf(bytes, size);
    }

    /** Drops the written bytes and keeps the memory. */
    public void reset() {
        size = 0;
    }

    /**
     * Drops the bytes after a position, for example those of a reply that turned out to be an error.
     *
     * @param newSize a former {@link #size()}
     */
    public void truncate(int newSize) {
        if (newSize < 0 || newSize > size) {
            throw new IndexOutOfBoundsException("Cannot cut " + size + " bytes back to " + newSize);
        }
        size = newSize;
    }

    /**
     * Ensures capacity, so that the array does not grow repeatedly.
     *
     * @param more the number of bytes that will be appended
     */
    public void ensure(int more) {
        if (more > bytes.length - size) {
            grow(more);
        }
    }

    private void grow(int more) {
        long needed = (long) size + more;
        if (more < 0 || needed > LARGEST_ARRAY) {
            throw new IllegalStateException("A buffer cannot hold " + needed + " bytes");
        }
        bytes = Arrays.copyOf(bytes, (int) Math.min(LARGEST_ARRAY, Math.max(needed, 2L * bytes.length)));
    }

    /**
     * Appends one byte.
     *
     * @param value its low eight bits
     */
    public void writeByte(int value) {
        ensure(1);
        bytes[size++] = (byte) value;
    }

    /**
     * Appends a boolean: one byte, 1 or 0.
     *
     * @param value the value
     */
    public void writeBool(boolean value) {
        writeByte(value ? 1 : 0);
    }

    /**
     * Appends four bytes.
     *
     * @param value the value
     */
    public void writeInt(int value) {
        ensure(4);
        INT.set(bytes, size, value);
        size += 4;
    }

    /**
     * Appends eight bytes.
     *
     * @param value the value
     */
    public void writeLong(long value) {
        ensure(8);
        LONG.set(bytes, size, value);
        size += 8;
    }

    /**
     * Overwrites four bytes written earlier.
     *
     * @param position the index of the first byte
     * @param value the value
     */
    public void setInt(int position, int value) {
        if (position < 0 || position > size - 4) {
            throw new IndexOutOfBoundsException("No int at " + position + " of " + size + " bytes");
        }
        INT.set(bytes, position, value);
    }

    /**
     * Appends the length and the string as UTF-8. A lone surrogate, which UTF-8 cannot express, becomes a question
     * mark. Null is allowed only in requests: clients fail on a null string in a reply.
     *
     * @param text the string; null is written as length −1
     */
    public void writeString(@Nullable String text) {
        writeBuffer(text == null ? null : text.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Appends the length and the bytes.
     *
     * @param data the bytes; null is written as length −1, and is distinct from empty
     */
    public void writeBuffer(byte @Nullable [] data) {
        if (data == null) {
            writeInt(-1);
            return;
        }
        ensure(Math.addExact(data.length, 4));
        writeInt(data.length);
        writeRaw(data, 0, data.length);
    }

    /**
     * Appends bytes without their length.
     *
     * @param data contains the bytes
     * @param offset the index of the first byte
     * @param length the number of bytes
     */
    public void writeRaw(byte[] data, int offset, int length) {
        ensure(length);
        System.arraycopy(data, offset, bytes, size, length);
        size += length;
    }

    /** {@return a mark for {@link #endFrame}; reserves space for the frame's length} */
    public int beginFrame() {
        int mark = size;
        writeInt(0);
        return mark;
    }

    /**
     * Ends a frame by writing its length in front of it.
     *
     * @param mark the result of {@link #beginFrame}
     */
    public void endFrame(int mark) {
        setInt(mark, size - mark - FrameLimits.LENGTH_BYTES);
    }
}

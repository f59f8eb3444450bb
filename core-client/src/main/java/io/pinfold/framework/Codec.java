package io.pinfold.framework;

import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.Function;

/**
 * Converts values to the bytes of a znode and back. Both directions are pure functions, called on any thread. Their
 * exceptions reach the caller that requested the value. They see the context class loader of the thread that passed the
 * codec to the recipe.
 *
 * @param <T> the type of the values
 */
public interface Codec<T> {
    /** Raw bytes; the arrays are not copied. */
    Codec<byte[]> BYTES = of(bytes -> bytes, bytes -> bytes);

    /** UTF-8 text; invalid bytes are replaced when read. */
    Codec<String> TEXT =
            of(text -> text.getBytes(StandardCharsets.UTF_8), bytes -> new String(bytes, StandardCharsets.UTF_8));

    /** An integer in four bytes, big-endian. */
    Codec<Integer> INT = of(
            number -> ByteBuffer.allocate(Integer.BYTES).putInt(number).array(),
            bytes -> atLeast(Integer.BYTES, bytes).getInt());

    /** An integer as decimal text; surrounding spaces are ignored. */
    Codec<Integer> INT_TEXT = of(
            number -> TEXT.encode(Integer.toString(number)),
            bytes -> Integer.valueOf(TEXT.decode(bytes).trim()));

    /** A long integer in eight bytes, big-endian. */
    Codec<Long> LONG = of(
            number -> ByteBuffer.allocate(Long.BYTES).putLong(number).array(),
            bytes -> atLeast(Long.BYTES, bytes).getLong());

    private static ByteBuffer atLeast(int length, byte[] bytes) {
        if (bytes.length < length) {
            throw new IllegalArgumentException(
                    "A number of " + length + " bytes was expected, and there are " + bytes.length);
        }
        return ByteBuffer.wrap(bytes);
    }

    /**
     * {@return the bytes of a value}
     *
     * @param value the value
     */
    byte[] encode(T value);

    /**
     * {@return the decoded value}
     *
     * @param bytes the result of {@link #encode}, in this or another process
     * @throws RuntimeException if the bytes are invalid
     */
    T decode(byte[] bytes);

    /**
     * {@return this codec with gzip compression, as Apache Curator uses it}
     *
     * <p>Uncompressed bytes are read as they are, so compression can be introduced with existing values. Bytes that
     * begin with {@code 1f 8b} count as compressed. They cause an {@link IllegalArgumentException} if they are not, are
     * damaged, or decompress to more than 64 MiB.
     */
    default Codec<T> compressed() {
        return of(value -> Gzip.pack(encode(value)), bytes -> decode(Gzip.unpack(bytes)));
    }

    /**
     * {@return a codec with the given functions}
     *
     * @param encode converts values to bytes
     * @param decode converts bytes to values
     * @param <T> the type of the values
     */
    static <T> Codec<T> of(Function<? super T, byte[]> encode, Function<byte[], ? extends T> decode) {
        requireNonNull(encode, "encode");
        requireNonNull(decode, "decode");
        return new Codec<>() {
            @Override
            public byte[] encode(T value) {
                return encode.apply(value);
            }

            @Override
            public T decode(byte[] bytes) {
                return decode.apply(bytes);
            }
        };
    }
}

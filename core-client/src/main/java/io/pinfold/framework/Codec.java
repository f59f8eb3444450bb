package io.pinfold.framework;

import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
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

    /**
     * A binary integer in four bytes, big-endian. Use {@link #INT_TEXT} for values that people edit. Further bytes are
     * ignored, but data that consists entirely of ASCII text is refused unless it has exactly four bytes.
     *
     * <p>The text {@code 3000} is thus also the binary number 858,796,080. Settings, counters and ID generators then
     * use the binary number, and log {@code number-ambiguous}. The same applies to {@link #LONG}.
     */
    Codec<Integer> INT = of(
            number -> ByteBuffer.allocate(Integer.BYTES).putInt(number).array(),
            bytes -> binary("Codec.INT", Integer.BYTES, bytes).getInt());

    /**
     * A binary long integer in eight bytes, big-endian. Use {@link #LONG_TEXT} for values that people edit. Further bytes
     * are ignored, but data that consists entirely of ASCII text is refused unless it has exactly eight bytes.
     */
    Codec<Long> LONG = of(
            number -> ByteBuffer.allocate(Long.BYTES).putLong(number).array(),
            bytes -> binary("Codec.LONG", Long.BYTES, bytes).getLong());

    /** An integer as decimal text. Surrounding white space and a byte order mark are ignored. */
    Codec<Integer> INT_TEXT = of(TextValues::encode, TextValues::parseInt);

    /** A long integer as decimal text. Surrounding white space and a byte order mark are ignored. */
    Codec<Long> LONG_TEXT = of(TextValues::encode, TextValues::parseLong);

    /**
     * A floating-point number as text, such as {@code 0.25} or {@code 1e-3}, or one of {@code NaN}, {@code Infinity} and
     * {@code -Infinity}. Surrounding white space and a byte order mark are ignored.
     */
    Codec<Double> DOUBLE_TEXT = of(TextValues::encode, TextValues::parseDouble);

    /**
     * The text {@code true} or {@code false}; all other words are refused. The case, surrounding white space and a byte
     * order mark are ignored.
     */
    Codec<Boolean> BOOLEAN_TEXT = of(TextValues::encode, TextValues::parseBoolean);

    /**
     * A duration as text. It is written in ISO 8601, as in {@code PT30S}, and also read as a whole number with the unit
     * {@code ns}, {@code us}, {@code ms}, {@code s}, {@code m}, {@code h} or {@code d}, as in {@code 30s}. A number without
     * a unit is refused. Surrounding white space and a byte order mark are ignored.
     */
    Codec<Duration> DURATION_TEXT = of(TextValues::encode, TextValues::parseDuration);

    private static ByteBuffer binary(String name, int length, byte[] bytes) {
        boolean isText = bytes.length != length && bytes.length > 0 && TextValues.isText(bytes);
        if (bytes.length < length || isText) {
            String problem = "A number of " + length + " bytes was expected, and there are " + bytes.length;
            String remedy = ". The data is text, but " + name + " is binary: write the number with " + name
                    + ", or read it with " + name + "_TEXT";
            throw new IllegalArgumentException(isText ? problem + remedy : problem);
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

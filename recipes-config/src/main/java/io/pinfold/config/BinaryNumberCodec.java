package io.pinfold.config;

import io.pinfold.client.RecipeClient;
import io.pinfold.framework.Codec;
import io.pinfold.internal.LogOnce;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@link Codec#INT} or {@link Codec#LONG} for one znode, into which an operator may have typed a number. It adds the path
 * to a refusal, and warns of text that has exactly the length of a binary number. Such text cannot be refused, because the
 * codec itself writes it for some numbers. Thread-safe.
 */
final class BinaryNumberCodec<T> implements Codec<T> {
    private static final Logger LOG = LoggerFactory.getLogger(BinaryNumberCodec.class);
    private static final Pattern DECIMAL = Pattern.compile("\\uFEFF?\\s*+([+-]?\\d++(?:[.,]\\d++)*+)\\s*+");
    /** Stands for the value of a setting, which may be a secret. */
    private static final String HIDDEN = "hidden";

    /** How the znode is used. */
    enum Use {
        /** Each ambiguous value gets a warning. */
        SETTING(""),
        /** Only the first ambiguous value gets a warning, because counting leads from it to further ones. */
        COUNTER(". For a counter or an ID generator, call DistributedCounter.set");

        private final String remedy;

        Use(String remedy) {
            this.remedy = remedy;
        }
    }

    private final Codec<T> codec;
    private final RecipeClient client;
    private final String path;
    private final Use use;

    private BinaryNumberCodec(Codec<T> codec, RecipeClient client, String path, Use use) {
        this.codec = codec;
        this.client = client;
        this.path = path;
        this.use = use;
    }

    /** {@return the codec for a znode; any other than the two binary ones is returned as it is} */
    static <T> Codec<T> wrap(Codec<T> codec, RecipeClient client, String path, Use use) {
        Object given = codec;
        return INT.equals(given) || LONG.equals(given) ? new BinaryNumberCodec<>(codec, client, path, use) : codec;
    }

    @Override
    public byte[] encode(T value) {
        return codec.encode(value);
    }

    @Override
    public T decode(byte[] bytes) {
        T number;
        try {
            number = codec.decode(bytes);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("Cannot read " + path + ": " + e.getMessage() + use.remedy, e);
        }
        if (bytes[0] != 0 && bytes[0] != -1) { // ordinary numbers begin with one of these, and no text does
            warnIfAmbiguous(bytes, number);
        }
        return number;
    }

    private void warnIfAmbiguous(byte[] bytes, T number) {
        Matcher decimal = DECIMAL.matcher(TEXT.decode(bytes));
        if (!decimal.matches()) {
            return;
        }
        String text = decimal.group(1);
        if (LogOnce.shouldLog(client.runtime(), "number-ambiguous", path, use == Use.SETTING ? text : "")) {
            LOG.warn(
                    "number-ambiguous path={} binary={} text={} reason=The binary value is used. If the text was meant,"
                            + " write the number with the binary codec, or read it with Codec.INT_TEXT or Codec.LONG_TEXT{}",
                    path,
                    use == Use.SETTING ? HIDDEN : number,
                    use == Use.SETTING ? HIDDEN : text,
                    use.remedy);
        }
    }
}

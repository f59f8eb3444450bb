package io.pinfold.locks.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pinfold.ZnodePath;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The znodes of a rate limiter: {@code PATH/PERIODms/BUCKET/NAME/GUID}, of which the last has the {@link RateLog}.
 * Stateless.
 *
 * <p>Versions begin again when a name returns after its deletion, but a GUID never does, so a paused client can neither
 * write nor delete a log that it has not read. The 256 buckets, and a hash in place of a long name, keep each listing
 * within a reply.
 */
public final class RatePaths {
    private static final int MAX_NAME_LENGTH = 100;
    private static final Pattern DIRECTORY = Pattern.compile("([1-9]\\d{0,12})ms");
    private static final Pattern BUCKET = Pattern.compile("[0-9a-f]{2}");

    private RatePaths() {}

    /**
     * {@return the path of the znode that has a limiter's buckets}
     *
     * @param path the path of the limiter
     * @param period its period in milliseconds
     */
    public static String directory(String path, long period) {
        return ZnodePath.child(path, period + "ms");
    }

    /**
     * {@return the period in milliseconds, if a znode is named like a {@link #directory}}
     *
     * @param znode the name of the znode
     */
    public static OptionalLong periodOf(String znode) {
        Matcher name = DIRECTORY.matcher(znode);
        return name.matches() ? OptionalLong.of(Long.parseLong(name.group(1))) : OptionalLong.empty();
    }

    /**
     * {@return whether a znode is named like a bucket}
     *
     * @param znode the name of the znode
     */
    public static boolean isBucket(String znode) {
        return BUCKET.matcher(znode).matches();
    }

    /**
     * {@return the path of the znode whose only child is the log of a name}
     *
     * @param directory the limiter's {@link #directory}
     * @param name any text
     */
    public static String name(String directory, String name) {
        String escaped = ZnodePath.escape(name);
        String stored = escaped.length() <= MAX_NAME_LENGTH ? escaped : "%sha256-" + sha256(escaped);
        return directory + '/' + HexFormat.of().toHexDigits((byte) stored.hashCode()) + '/' + stored;
    }

    private static String sha256(String text) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("Every JVM has SHA-256", e);
        }
    }
}

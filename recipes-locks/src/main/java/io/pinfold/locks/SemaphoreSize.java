package io.pinfold.locks;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.nio.ByteBuffer;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The size of a semaphore, which all its users read from one znode. Immutable.
 *
 * @param path the znode
 * @param format the format of the data
 * @param declared the configured size, if there is one
 */
record SemaphoreSize(String path, Format format, OptionalInt declared) {
    private static final Pattern TEXT = Pattern.compile("(\\d{1,9})(?: (\\d{1,9}))?");

    /** The format of the data. */
    enum Format {
        /** Decimal digits; after a change followed by the initial size. */
        TEXT,
        /** Four bytes in big-endian order, like Apache Curator's {@code SharedCount}. */
        SHARED_COUNT
    }

    /** The stored size, and the initial one, which processes may still be configured with. */
    record Stored(int now, int initial) {}

    /** {@return the decoded size, or null if none is stored} */
    @Nullable
    Stored read(byte @Nullable [] data) {
        if (data == null || data.length == 0) {
            return null;
        }
        if (format == Format.SHARED_COUNT) {
            if (data.length != Integer.BYTES) {
                throw foreign(data);
            }
            int now = ByteBuffer.wrap(data).getInt();
            return new Stored(now, declared.orElse(now));
        }
        Matcher text = TEXT.matcher(new String(data, US_ASCII));
        if (!text.matches()) {
            throw foreign(data);
        }
        int now = Integer.parseInt(text.group(1));
        return new Stored(now, text.group(2) == null ? now : Integer.parseInt(text.group(2)));
    }

    /** {@return the data for a new size} */
    byte[] write(int size, @Nullable Stored before) {
        if (format == Format.SHARED_COUNT) {
            return ByteBuffer.allocate(Integer.BYTES).putInt(size).array();
        }
        boolean first = before == null || before.initial() == size;
        return (first ? String.valueOf(size) : size + " " + before.initial()).getBytes(US_ASCII);
    }

    /** Throws an exception if this process is configured with another size. */
    void compare(Stored stored) {
        int configured = declared.orElse(stored.now());
        if (configured != stored.now() && configured != stored.initial()) {
            throw new SizeMismatchException(path, stored.now(), stored.initial(), configured);
        }
    }

    int toBegin() {
        return declared.orElseThrow(() -> new IllegalStateException("The size of the semaphore " + path
                + " is not known. Set it with builder(...).permits(n) or resize(n)"));
    }

    private IllegalStateException foreign(byte[] data) {
        return new IllegalStateException("The znode " + path + " holds " + data.length
                + " bytes that are not the size of a semaphore. Does another program use it?");
    }
}

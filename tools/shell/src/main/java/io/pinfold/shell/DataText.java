package io.pinfold.shell;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pinfold.Stat;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** What people see of data and metadata. Stateless. */
public final class DataText {
    private DataText() {}

    /** {@return the text that bytes are in UTF-8, or null if they are none} */
    static @Nullable String decode(byte[] data) {
        try {
            return UTF_8.newDecoder().decode(ByteBuffer.wrap(data)).toString();
        } catch (CharacterCodingException e) {
            return null; // no text, so bytes are shown
        }
    }

    /** {@return data for a terminal, which does not obey it: control characters and bytes that are no text become {@code \x1b}} */
    public static String visible(byte[] data) {
        String text = decode(data);
        StringBuilder shown = new StringBuilder(data.length);
        if (text == null) {
            for (byte b : data) {
                shown.append(b >= ' ' && b < 0x7f || b == '\n' ? String.valueOf((char) b) : escaped(b & 0xff));
            }
            return shown.toString();
        }
        text.codePoints().forEach(c -> {
            if (Character.isISOControl(c) && c != '\n' && c != '\t') {
                shown.append(escaped(c));
            } else {
                shown.appendCodePoint(c);
            }
        });
        return shown.toString();
    }

    /** {@return text for one line of a terminal} Line breaks are escaped too, so that the text cannot forge another line. */
    public static String visibleLine(String text) {
        return visible(text.getBytes(UTF_8)).replace("\n", escaped('\n'));
    }

    private static String escaped(int code) {
        return String.format(Locale.ROOT, "\\x%02x", code);
    }

    /** {@return metadata as ZooKeeper's shell prints it} */
    static String stat(Stat stat) {
        return """
                cZxid = 0x%x
                ctime = %s
                mZxid = 0x%x
                mtime = %s
                pZxid = 0x%x
                cversion = %d
                dataVersion = %d
                aclVersion = %d
                ephemeralOwner = 0x%x
                dataLength = %d
                numChildren = %d""".formatted(
                        stat.czxid(),
                        time(stat.ctime()),
                        stat.mzxid(),
                        time(stat.mtime()),
                        stat.pzxid(),
                        stat.cversion(),
                        stat.version(),
                        stat.aversion(),
                        stat.ephemeralOwner(),
                        stat.dataLength(),
                        stat.numChildren());
    }

    private static String time(long millis) {
        return DateTimeFormatter.ofPattern("EEE MMM dd HH:mm:ss zzz yyyy", Locale.US)
                .format(Instant.ofEpochMilli(millis).atZone(ZoneId.systemDefault()));
    }
}

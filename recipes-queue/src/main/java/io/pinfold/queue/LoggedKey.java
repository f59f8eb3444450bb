package io.pinfold.queue;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Formats a key for the log. A key can come from an application's users, so it must not forge a line or a field. Stateless. */
final class LoggedKey {
    private static final int MAX_LENGTH = 200;
    private static final Pattern ESCAPED = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}\"\\\\]");

    private LoggedKey() {}

    /** {@return the field {@code key} with a leading space; empty if there is no key} */
    static String field(@Nullable String key) {
        if (key == null) {
            return "";
        }
        String text = ESCAPED.matcher(key.length() > MAX_LENGTH ? key.substring(0, MAX_LENGTH) + "..." : key)
                .replaceAll(found -> Matcher.quoteReplacement(
                        String.format("\\u%04x", found.group().codePointAt(0))));
        return " key=" + (text.isEmpty() || text.contains(" ") ? '"' + text + '"' : text);
    }
}

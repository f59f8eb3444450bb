package io.pinfold.server.engine;

import java.util.Locale;

/**
 * One line of the audit log in Apache ZooKeeper's format: keys and values, separated by tabs, with the result at the end. Text
 * from clients cannot add a line or a key. Not thread-safe.
 */
public final class AuditLine {
    /** What a line is about. */
    public enum Kind {
        /** A change of access rules or members, or a refused request. */
        SECURITY,
        /** Any other change, or a successful authentication. */
        CHANGE
    }

    /** The result. */
    public enum Result {
        /** The change was made. */
        SUCCESS,
        /** The request was refused. */
        FAILURE,
        /** The client disconnected before the answer. */
        INVOKED
    }

    /** Texts from clients may have a megabyte, so they are cut. */
    private static final int LONGEST = 1_000;

    private final StringBuilder text = new StringBuilder(128);

    /** {@return this line with one more key, unless the value is empty} */
    public AuditLine with(String key, String value) {
        if (!value.isEmpty()) {
            text.append(key).append('=');
            value.chars().limit(LONGEST).forEach(this::append);
            if (value.length() > LONGEST) {
                text.append("... (").append(value.length()).append(" characters)");
            }
            text.append('\t');
        }
        return this;
    }

    private void append(int letter) {
        if (Character.isISOControl(letter) || letter == '\u2028' || letter == '\u2029') {
            text.append(String.format("\\u%04x", letter));
        } else {
            text.append((char) letter);
        }
    }

    /** {@return the whole line} */
    public String end(Result result) {
        return text + "result=" + result.name().toLowerCase(Locale.ROOT);
    }
}

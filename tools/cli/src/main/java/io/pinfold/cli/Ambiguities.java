package io.pinfold.cli;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Recognizes text that is valid in a properties file, but whose author probably expects another value. Each result is a predicate for the
 * subject "line N", followed by the way to write either meaning. It never quotes the text. Stateless.
 */
final class Ambiguities {
    static final String DOUBLE_IT = "Write a backslash as \\\\";

    /** A backslash that is not itself escaped. */
    private static final String ESCAPE = "(?<!\\\\)(?:\\\\{2})*+\\\\";

    private static final String KEY = "^\\s*+[^\\s=:]++\\s*+[=:]?+\\s*+";
    private static final String SCALAR = "(?:[-+]?[0-9]+(?:\\.[0-9]+)?|(?i:true|false))";

    /** {@link java.util.Properties} drops a backslash that begins no escape. */
    private static final Pattern LOST_BACKSLASH = Pattern.compile(ESCAPE + "[^tnrfu:=#!\"'\\s]");

    private static final Pattern CONTROL_ESCAPE = Pattern.compile(ESCAPE + "[tnrf]");
    /** A value that begins with a drive, a share, a relative directory or a variable, or that is a name such as {@code CORP\tom}. */
    private static final Pattern WINDOWS_NAME = Pattern.compile(
            KEY
                    + "(?:(?:[\\w:]+:/*)?\\p{Alpha}\\\\?:\\\\|\\\\{2}\\w|\\.\\.?\\\\|%\\w+%\\\\|[A-Z]{2,}\\\\[tnrf][a-z0-9.]+$)");
    /** Text hardly ever has a form feed or a carriage return before a word. */
    private static final Pattern UNLIKELY_ESCAPE = Pattern.compile(ESCAPE + "[rf]\\p{Alnum}");
    /** The end of a line that announces more, unlike that of a path or a password. */
    private static final Pattern UNFINISHED = Pattern.compile("[ \\t&?]\\\\$");
    /** The beginning of a comment or a setting that is not indented. A URL is not a setting. */
    private static final Pattern OWN_LINE = Pattern.compile("[#!]|[\\p{L}\\p{N}_./\\[\\]-]+[ \\t]*(=|:(?!//))");

    /** As in {@code export KEY=VALUE}, whose key is {@code export}. */
    private static final Pattern TWO_WORD_KEY = Pattern.compile("\\s*+[^\\s=:\\\\]++[ \\t]++[^\\s=:]++[ \\t]*+=");
    /** With more quotes, as in {@code 'a' + 'b'}, they are the syntax of the value. */
    private static final Pattern QUOTED = Pattern.compile("\"[^\"]*\"|'[^']*'");

    private static final Pattern ESCAPED_QUOTE = Pattern.compile(ESCAPE + "\"");
    private static final Pattern PLAIN_QUOTE = Pattern.compile("(?<!\\\\)\"");
    private static final Pattern JSON = Pattern.compile("(?s)\\{.*}|\\[.*]");
    /** After a single space, a {@code #} before a word is rather a colour or a channel, unless it follows a number or a boolean. */
    private static final Pattern COMMENT =
            Pattern.compile("[ \\t]#[ \\t]|[^\\s=:](?:[ \\t]{2,}+|\\t)#|" + KEY + SCALAR + " #(?!\\p{XDigit}{3,8}\\b)");

    private static final Pattern PADDED_SCALAR = Pattern.compile(SCALAR + "[ \\t]+");

    private Ambiguities() {}

    /** {@return the value, without the plain spaces after a number or a boolean} */
    static String trimmed(String setting, String value) {
        return PADDED_SCALAR.matcher(value).matches() && setting.endsWith(value) ? value.strip() : value;
    }

    /** {@return whether a line ends with a backslash that is not escaped} */
    static boolean continues(String line) {
        int end = line.length();
        while (end > 0 && line.charAt(end - 1) == '\\') {
            end--;
        }
        return (line.length() - end) % 2 == 1;
    }

    /** {@return what is ambiguous about the backslashes in one line of a setting} */
    static Optional<String> ofLine(String line, String next) {
        boolean mayBeLast = continues(line) && !has(line, UNFINISHED);
        if (has(line, LOST_BACKSLASH) || (mayBeLast && next.isBlank() && !line.endsWith(",\\"))) {
            return Optional.of("would lose a backslash. " + DOUBLE_IT);
        }
        if (has(line, UNLIKELY_ESCAPE) || (has(line, WINDOWS_NAME) && has(line, CONTROL_ESCAPE))) {
            return Optional.of("would get a control character instead of a backslash. " + DOUBLE_IT
                    + ", or write the character by its code, such as \\u0009 for a tab");
        }
        return mayBeLast && OWN_LINE.matcher(next).lookingAt()
                ? Optional.of("ends with a backslash, so the next line would be a part of its value. " + DOUBLE_IT
                        + ", or indent the line that continues a value")
                : Optional.empty();
    }

    /** {@return what is ambiguous about a setting, given its text and its value, which is not empty} */
    static Optional<String> ofSetting(String setting, String value) {
        char last = value.charAt(value.length() - 1);
        boolean isLastPlain =
                setting.charAt(setting.length() - 1) == last && !continues(setting.substring(0, setting.length() - 1));
        if (TWO_WORD_KEY.matcher(setting).lookingAt()) {
            return Optional.of("would have only its first word as the key. Write it as KEY=VALUE, with a backslash"
                    + " before a space in the key");
        }
        if (isLastPlain && QUOTED.matcher(value).matches()) {
            return Optional.of("would keep its quotes. Remove them, or put a backslash before each");
        }
        if (has(setting, ESCAPED_QUOTE) && has(setting, PLAIN_QUOTE)) {
            return Optional.of("would lose the backslash before a quote. " + DOUBLE_IT + ", or remove it");
        }
        if (has(setting, COMMENT) && !JSON.matcher(value).matches()) {
            return Optional.of("would keep its comment. Move the comment to a line of its own, or write the # as \\#");
        }
        if (isLastPlain && (last == ' ' || last == '\t')) {
            return Optional.of("would keep its trailing whitespace. Remove it, or put a backslash before it");
        }
        return setting.indexOf('\u00A0') >= 0
                ? Optional.of("has a no-break space. Replace it, or write it as \\u00A0")
                : Optional.empty();
    }

    private static boolean has(String text, Pattern pattern) {
        return pattern.matcher(text).find();
    }
}

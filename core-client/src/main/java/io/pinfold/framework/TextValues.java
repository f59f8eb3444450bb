package io.pinfold.framework;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads values as people type them, and as editors and shells save them. No message quotes a value, which may be a secret. Stateless. */
final class TextValues {
    private static final char BYTE_ORDER_MARK = '\uFEFF';
    /** Java's own parser would also read {@code 30d} as 30. */
    private static final Pattern DECIMAL = Pattern.compile("[+-]?(\\d++\\.?\\d*+|\\.\\d++)([eE][+-]?\\d++)?");

    private static final Set<String> NOT_FINITE = Set.of("NaN", "Infinity", "-Infinity");
    private static final Pattern WITH_UNIT = Pattern.compile("([+-]?\\d++)\\h*+([a-z]++)");
    /** Only in lower case, because {@code 1M} may mean a month. */
    private static final Map<String, ChronoUnit> UNITS = Map.of(
            "ns", ChronoUnit.NANOS,
            "us", ChronoUnit.MICROS,
            "ms", ChronoUnit.MILLIS,
            "s", ChronoUnit.SECONDS,
            "m", ChronoUnit.MINUTES,
            "h", ChronoUnit.HOURS,
            "d", ChronoUnit.DAYS);

    private TextValues() {}

    static byte[] encode(Object value) {
        return value.toString().getBytes(StandardCharsets.UTF_8);
    }

    /** {@return whether the bytes are printable ASCII and white space, apart from a byte order mark} */
    static boolean isText(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8)
                .chars()
                .dropWhile(each -> each == BYTE_ORDER_MARK)
                .allMatch(each -> (each >= ' ' && each <= '~') || (each >= '\t' && each <= '\r'));
    }

    /** Also ignores control characters, such as the final zero byte that programs in C write. */
    static int parseInt(byte[] bytes) {
        String text = strip(bytes).trim();
        try {
            return Integer.parseInt(text);
        } catch (NumberFormatException e) {
            throw new NumberFormatException(
                    invalid(text, "int", "a whole number of 32 bits without separators, such as 30000"));
        }
    }

    static long parseLong(byte[] bytes) {
        String text = strip(bytes);
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw new NumberFormatException(
                    invalid(text, "long", "a whole number of 64 bits without separators, such as 30000"));
        }
    }

    static double parseDouble(byte[] bytes) {
        String text = strip(bytes);
        if (NOT_FINITE.contains(text)
                || (DECIMAL.matcher(text).matches() && Double.isFinite(Double.parseDouble(text)))) {
            return Double.parseDouble(text);
        }
        throw new NumberFormatException(invalid(text, "double", "a number such as 0.25 or 1e-3"));
    }

    static boolean parseBoolean(byte[] bytes) {
        String text = strip(bytes);
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true" -> true;
            case "false" -> false;
            default -> throw new IllegalArgumentException(invalid(text, "boolean", "true or false"));
        };
    }

    static Duration parseDuration(byte[] bytes) {
        String text = strip(bytes);
        Matcher parts = WITH_UNIT.matcher(text);
        ChronoUnit unit = parts.matches() ? UNITS.get(parts.group(2)) : null;
        try {
            return unit == null ? Duration.parse(text) : Duration.of(Long.parseLong(parts.group(1)), unit);
        } catch (DateTimeParseException | ArithmeticException | NumberFormatException e) {
            String expected =
                    "a whole number with a unit (ns, us, ms, s, m, h or d), such as 30s, or ISO 8601, such as PT30S";
            throw new IllegalArgumentException(invalid(text, "duration", expected));
        }
    }

    private static String strip(byte[] bytes) {
        String text = new String(bytes, StandardCharsets.UTF_8);
        int start = 0;
        int end = text.length();
        while (start < end && isBlank(text.charAt(start))) {
            start++;
        }
        while (start < end && isBlank(text.charAt(end - 1))) {
            end--;
        }
        return text.substring(start, end);
    }

    /** Text that was copied from a web page may have no-break spaces. */
    private static boolean isBlank(char character) {
        return Character.isWhitespace(character) || character == BYTE_ORDER_MARK || Character.isSpaceChar(character);
    }

    private static String invalid(String text, String type, String expected) {
        String problem = text.indexOf('\0') >= 0 || text.indexOf('\uFFFD') >= 0
                ? "The data is not UTF-8 text"
                : "The value is not a valid " + type;
        return problem + ". Write " + expected;
    }
}

package io.pinfold.framework;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The codecs with values as people type and save them. */
class TextValuesTest {
    private static final List<String> SAVED_FORMS =
            List.of("%s", "%s\n", "%s\r\n", "\uFEFF%s", "\uFEFF %s \r\n", "\n\t%s\n\n", "\u00a0%s\u3000");

    @Test
    void integersAreWholeDecimalNumbers() {
        assertReads(Codec.INT_TEXT, 30, "30", "+30", "030", "30\0");
        assertReads(Codec.LONG_TEXT, 30L, "30", "+30", "030");
        assertReads(Codec.LONG_TEXT, Long.MIN_VALUE, "-9223372036854775808");
        assertRefuses(Codec.LONG_TEXT, "whole number", "", "30,000", "30.000", "30 000", "3e4", "9223372036854775808");
    }

    @Test
    void doublesHaveNoSuffixOrComma() {
        assertReads(Codec.DOUBLE_TEXT, 0.25, "0.25", ".25", "+25E-2");
        assertReads(Codec.DOUBLE_TEXT, -3e20, "-3e20", "-300000000000000000000");
        assertReads(Codec.DOUBLE_TEXT, Double.NaN, "NaN");
        assertReads(Codec.DOUBLE_TEXT, Double.NEGATIVE_INFINITY, "-Infinity");
        assertRefuses(Codec.DOUBLE_TEXT, "0.25", "", ".", "0,25", "25%", "30d", "1f", "0x1p3", "1e999");
    }

    @Test
    void booleansAreTwoWords() {
        assertReads(Codec.BOOLEAN_TEXT, true, "true", "TRUE", "True");
        assertReads(Codec.BOOLEAN_TEXT, false, "false", "FALSE");
        assertRefuses(Codec.BOOLEAN_TEXT, "true or false", "", "ture", "yes", "1", "\"true\"", "true # for now");
    }

    @Test
    void durationsNeedAUnit() {
        assertReads(Codec.DURATION_TEXT, Duration.ofSeconds(30), "30s", "30 s", "PT30S", "pt30s", "30000ms");
        assertReads(Codec.DURATION_TEXT, Duration.ofDays(1), "1d", "24h", "1440m", "P1D");
        assertReads(Codec.DURATION_TEXT, Duration.ofNanos(-2000), "-2us", "-2000ns");
        assertRefuses(
                Codec.DURATION_TEXT, "unit", "", "30", "0", "1M", "1.5s", "1h30m", "30sec", "999999999999999999d");
    }

    @Test
    void otherEncodingsAreNamed() {
        for (byte[] data : List.of("30".getBytes(StandardCharsets.UTF_16), Codec.LONG.encode((long) '7'))) {
            String message = assertThrows(NumberFormatException.class, () -> Codec.LONG_TEXT.decode(data))
                    .getMessage();
            assertTrue(message.contains("not UTF-8 text"), message);
        }
    }

    @Test
    void binaryCodecsRefuseTextOfAnotherLength() {
        assertRefuses(Codec.INT, "Codec.INT_TEXT", "30", "30000", "3000\n", "\t30\r\n", "\uFEFF30000", "~ thirty");
        assertRefuses(Codec.LONG, "Codec.LONG_TEXT", "30000", "100000000", "10000000\n");
    }

    @Test
    void binaryCodecsReadAllThatTheyWriteAndIgnoreFurtherBinaryData() {
        assertEquals(0x33303030, Codec.INT.decode(Codec.TEXT.encode("3000")));
        assertEquals(0x3130303030303030L, Codec.LONG.decode(Codec.TEXT.encode("10000000")));
        assertEquals(7, Codec.INT.decode(Codec.TEXT.encode("\0\0\0\7 and a name")));
        for (byte further : new byte[] {0, 8, 14, 31, 127, -1}) {
            assertEquals(0x33303030, Codec.INT.decode(new byte[] {'3', '0', '0', '0', further}));
        }
    }

    private static <T> void assertReads(Codec<T> codec, T value, String... texts) {
        assertEquals(value, codec.decode(codec.encode(value)));
        for (String text : texts) {
            SAVED_FORMS.forEach(
                    form -> assertEquals(value, codec.decode(Codec.TEXT.encode(form.formatted(text))), text));
        }
    }

    private static void assertRefuses(Codec<?> codec, String remedy, String... texts) {
        for (String text : texts) {
            byte[] data = Codec.TEXT.encode(text);
            String message = assertThrows(IllegalArgumentException.class, () -> codec.decode(data), text)
                    .getMessage();
            assertTrue(message.contains(remedy), message);
        }
    }
}

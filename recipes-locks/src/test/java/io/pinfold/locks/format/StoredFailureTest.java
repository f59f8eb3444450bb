package io.pinfold.locks.format;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The bytes of format 1, which must never change. */
class StoredFailureTest {
    private static final String TEXT =
            "job-failure 1\n4294968012\n-3\n2026-02-11T01:00:00Z\n2026-02-11T01:04:12.518Z\n7\na.B$C\nZürich 2\n/4711";

    @Test
    void bytesAreFixed() {
        StoredFailure failure = new StoredFailure(
                4_294_968_012L,
                -3,
                Instant.parse("2026-02-11T01:00:00Z"),
                Instant.parse("2026-02-11T01:04:12.518Z"),
                7,
                "a.B$C",
                "Zürich 2\n/4711");

        assertArrayEquals(TEXT.getBytes(UTF_8), failure.toBytes());
        assertEquals(Optional.of(failure), parse(TEXT));
    }

    @Test
    void otherDataIsNotAFailure() {
        assertEquals(Optional.empty(), StoredFailure.parse(null));
        assertEquals(Optional.empty(), parse(TEXT.replace("failure 1", "failure 2")));
        assertEquals(Optional.empty(), parse(TEXT.replace("-3", "x")));
        assertEquals(Optional.empty(), parse(TEXT.replace("02-11", "13-45")));
        assertEquals(Optional.empty(), parse(TEXT.substring(0, 40)));
    }

    private static Optional<StoredFailure> parse(String text) {
        return StoredFailure.parse(text.getBytes(UTF_8));
    }
}

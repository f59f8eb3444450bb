package io.pinfold.evidence;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Instant;
import org.junit.jupiter.api.Test;

class FindingTest {
    private static final Instant NOON = Instant.parse("2026-01-01T12:00:00Z");

    @Test
    void knownValueKeepsItsTime() {
        Finding<Integer> lag = Finding.known(42, NOON);

        assertEquals("42", lag.either(String::valueOf, reason -> reason));
        assertEquals("42 at " + NOON, lag.toString());
    }

    @Test
    void unknownValueKeepsItsReason() {
        Finding<Integer> lag = Finding.unknown("no answer");

        assertEquals("no answer", lag.either(String::valueOf, reason -> reason));
        assertEquals("unknown: no answer", lag.toString());
    }

    @Test
    void unknownValueNeedsAReason() {
        assertThrows(IllegalArgumentException.class, () -> Finding.unknown(" "));
    }
}

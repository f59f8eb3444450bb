package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClockReadingTest {
    private static final long MILLI = 1_000_000;

    private final ClockReading reading = new ClockReading(1000 * MILLI, 1010 * MILLI, 5000);

    @Test
    void leadersTimeIsKnownToWithinTheRoundTrip() {
        assertEquals(10 * MILLI, reading.roundTripNanos());
        assertEquals(5090, reading.atLeast(1100 * MILLI));
        assertEquals(5101, reading.atMost(1100 * MILLI));
    }

    @ParameterizedTest
    @CsvSource({"5980, -10", "5990, 0", "6031, 0", "6041, 10"})
    void stepIsWhatBothRoundTripsCannotExplain(long laterMillis, long stepMillis) {
        assertEquals(stepMillis, reading.stepUntil(new ClockReading(2000 * MILLI, 2030 * MILLI, laterMillis)));
    }
}

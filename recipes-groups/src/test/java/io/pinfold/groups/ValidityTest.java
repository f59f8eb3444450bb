package io.pinfold.groups;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ValidityTest {
    @ParameterizedTest
    @ValueSource(longs = {1000, -1000, Long.MAX_VALUE - 15})
    void endsWithTheFirstDeadlineThatHasNotPassed(long now) {
        Validity validity = Validity.untilFirstOf(LongStream.of(now + 20, now - 5, now + 10, now, now + 30), now);

        assertTrue(validity.includes(now + 9));
        assertFalse(validity.includes(now + 10));
        assertFalse(validity.includes(now + 20));
        assertEquals(Validity.UNLIMITED, Validity.untilFirstOf(LongStream.of(now), now));
    }
}

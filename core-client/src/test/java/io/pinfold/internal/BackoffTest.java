package io.pinfold.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BackoffTest {
    private static final Duration FIRST = Duration.ofMillis(10);
    private static final Duration MAX = Duration.ofMillis(50);

    private static List<Long> millis(Backoff backoff, int retries) {
        return Stream.generate(backoff::next)
                .limit(retries)
                .map(Duration::toMillis)
                .toList();
    }

    @Test
    void delayDoublesUpToTheMaximum() {
        assertEquals(List.of(10L, 20L, 40L, 50L, 50L), millis(Backoff.of(FIRST, MAX), 5));
    }

    @Test
    void resetRestoresTheImmediateRetry() {
        Backoff backoff = Backoff.afterImmediateRetry(FIRST, MAX);
        assertEquals(List.of(0L, 10L, 20L), millis(backoff, 3));

        backoff.reset();

        assertEquals(List.of(0L, 10L), millis(backoff, 2));
    }

    @Test
    void extremeArgumentsDoNotOverflow() {
        assertEquals(MAX, Backoff.delay(FIRST, MAX, Integer.MAX_VALUE));
        assertEquals(MAX, Backoff.delay(Duration.ofSeconds(Long.MAX_VALUE), MAX, 3));
        assertEquals(Duration.ZERO, Backoff.delay(Duration.ZERO, MAX, Integer.MAX_VALUE));
    }
}

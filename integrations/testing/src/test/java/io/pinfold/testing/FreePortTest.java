package io.pinfold.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FreePortTest {
    @Test
    void portIsNotPickedAgainWhileItsServerHasNotStarted() {
        assertEquals(
                1_000,
                IntStream.generate(FreePort::pick).limit(1_000).distinct().count());
    }
}

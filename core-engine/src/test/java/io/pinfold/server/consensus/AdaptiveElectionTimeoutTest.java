package io.pinfold.server.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class AdaptiveElectionTimeoutTest {
    private final ReplicaOptions options = ReplicaOptions.defaults(1, 1, () -> 0);
    private final AdaptiveElectionTimeout timeout = new AdaptiveElectionTimeout();
    private long now;

    private void suspectFalsely() {
        timeout.suspect(2);
        timeout.heard(2, now);
    }

    private long millisAfter(int seconds) {
        for (int i = 0; i < seconds; i++) {
            now += TimeUnit.SECONDS.toNanos(1);
            timeout.advance(now, options);
        }
        return TimeUnit.NANOSECONDS.toMillis(timeout.nanos(options));
    }

    @Test
    void isolatedFalseSuspicionsAreForgottenWithinSeconds() {
        for (int i = 0; i < 2; i++) {
            suspectFalsely();

            assertEquals(600, millisAfter(5));
            assertEquals(300, millisAfter(1));
            assertEquals(300, millisAfter(300));
        }
    }

    @Test
    void recurringFalseSuspicionsKeepTheTimeoutRaisedForFiveMinutes() {
        suspectFalsely();
        assertEquals(300, millisAfter(10));

        suspectFalsely();
        suspectFalsely();

        assertEquals(1_200, millisAfter(299));
        assertEquals(600, millisAfter(1));
        assertEquals(300, millisAfter(6));
    }
}

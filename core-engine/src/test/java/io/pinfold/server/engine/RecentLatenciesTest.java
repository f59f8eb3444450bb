package io.pinfold.server.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.server.engine.stats.Latencies;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RecentLatenciesTest {
    @Test
    void quantilesForgetAStallWithinTenMinutesAndTheCountDoesNot() {
        Latencies latencies = new EngineHarness().engine.latencies();
        latencies.record(Latencies.Timer.FORCE, TimeUnit.SECONDS.toNanos(8));
        long before = latencies.times(Latencies.Timer.FORCE).getTotalCount();

        for (int minute = 1; minute <= 11; minute++) {
            latencies.advance(TimeUnit.MINUTES.toNanos(minute));
            latencies.record(Latencies.Timer.FORCE, TimeUnit.MILLISECONDS.toNanos(2));
            assertEquals(minute < 10 ? 8_000 : 2, latencies.forceMillis(99), minute < 10 ? 80 : 0.02);
        }

        assertEquals(before + 11, latencies.times(Latencies.Timer.FORCE).getTotalCount());
    }
}

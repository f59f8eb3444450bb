package io.pinfold.simulator.liveness;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Only few runs of the liveness mode fill a link for long enough, so this test repeats that incident alone. */
@Tag("long")
@Tag("tunable")
class FullLinkTest {
    static LongStream seeds() {
        long first = Long.getLong("sim.seed", 1);
        return LongStream.range(first, first + Long.getLong("sim.links", 12));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void memberBehindAFullLinkKeepsItsClientsOnlyWhileTheyAreUpToDate(long seed) {
        Conditions conditions = Conditions.of(seed, Incident.FULL_LINK, Complication.NONE);

        assertDoesNotThrow(() -> new LivenessRun(seed, conditions, null).run());
    }
}

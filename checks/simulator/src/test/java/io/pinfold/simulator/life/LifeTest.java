package io.pinfold.simulator.life;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** An application that uses many recipes at once keeps working on bad days, and leaves nothing behind. */
@Isolated("counts the objects of the process")
@Tag("slow")
class LifeTest {
    private static final long FIRST_SEED = Long.getLong("pinfold.seed", 1);
    private static final int SEEDS = Integer.getInteger("life.seeds", 2);
    private static final int DAYS = Integer.getInteger("life.days", 2);

    @Test
    void promisesAreKeptForADay() throws Exception {
        assertEquals(List.of(), Life.live(2, 1, null, line -> {}));
    }

    @Test
    @Tag("long")
    @Tag("tunable")
    void promisesAreKeptForDays() throws Exception {
        for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            assertEquals(List.of(), Life.live(seed, DAYS, null, line -> {}), "seed " + seed);
        }
    }

    @Test
    @Tag("long")
    @Tag("tunable")
    void promisesAreKeptWhileSomeProcessesUseTheReleasedLibrary() throws Exception {
        for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            assertEquals(List.of(), Life.live(seed, DAYS, released(), line -> {}), "seed " + seed);
        }
    }

    /** A clone without the history of the project cannot build it. */
    private static ReleasedLibrary released() {
        try {
            return ReleasedLibrary.load();
        } catch (IOException e) {
            return Assumptions.abort("The released library cannot be built: " + e.getMessage());
        }
    }
}

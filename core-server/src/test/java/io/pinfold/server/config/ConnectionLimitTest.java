package io.pinfold.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class ConnectionLimitTest {
    private static final int MUCH = 1_000_000;

    @Test
    void isWhatIsConfiguredWhereHeapAndFilesSuffice() {
        assertEquals(new ConnectionLimit(10_000, "maxCnxns"), ConnectionLimit.of(10_000, MUCH, MUCH));
    }

    @Test
    void isWhatTheHeapBearsIfThatIsLess() {
        assertEquals(new ConnectionLimit(5_000, "heap"), ConnectionLimit.of(10_000, 5_000, MUCH));
        assertEquals(new ConnectionLimit(5_000, "heap"), ConnectionLimit.of(0, 5_000, MUCH));
    }

    @Test
    void leavesFilesToTheServerItself() {
        assertEquals(new ConnectionLimit(3_840, "open files"), ConnectionLimit.of(10_000, MUCH, 4_096));
        assertEquals(new ConnectionLimit(128, "open files"), ConnectionLimit.of(0, MUCH, 256));
    }

    @Test
    void aSmallHeapSufficesForTheConnectionsThatAreUsual() {
        assertTrue(HeapBudget.of(64 << 20, 0, 0, 0).maxConnections() > 10_000);
    }
}

package io.pinfold.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** Most of a heap is for the data, however small it is. */
class HeapBudgetTest {
    private static final long MIB = 1 << 20;

    @Test
    void theEndOfTheLogTakesLittleOfASmallHeap() {
        assertEquals(4 * MIB, HeapBudget.of(64 * MIB, 0, 0, 0).recentBytes());
        assertEquals(32 * MIB, HeapBudget.of(4096 * MIB, 0, 0, 0).recentBytes());
        assertEquals(2 * MIB, HeapBudget.of(4096 * MIB, 0, 2 * MIB, 0).recentBytes());
    }

    @Test
    void whatAClientCanMakeGrowLeavesHalfOfASmallHeapToTheRest() {
        HeapBudget budget = HeapBudget.of(64 * MIB, 0, 0, 0);
        assertTrue(budget.heldBytes() + budget.outstandingBytes() + budget.recentBytes() <= 32 * MIB);
    }
}

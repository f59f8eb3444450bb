package io.pinfold.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Most of a heap is for the data, however small it is. */
class HeapBudgetTest {
    private static final long MIB = 1 << 20;

    @Test
    void sessionsMayUseTheShareOfTheDataUnlessAnOperatorHasSetItsLimit() {
        HeapBudget explicit = HeapBudget.of(256 * MIB, 0, 0, 128 * MIB);

        assertEquals(327_680, HeapBudget.of(256 * MIB, 0, 0, 0).maxSessions());
        assertEquals(explicit.sessionsBesideData(), explicit.maxSessions());
    }

    @Test
    void theEndOfTheLogTakesLittleOfASmallHeap() {
        assertEquals(4 * MIB, HeapBudget.of(64 * MIB, 0, 0, 0).recentBytes());
        assertEquals(32 * MIB, HeapBudget.of(4096 * MIB, 0, 0, 0).recentBytes());
        assertEquals(2 * MIB, HeapBudget.of(4096 * MIB, 0, 2 * MIB, 0).recentBytes());
    }

    @ParameterizedTest
    @ValueSource(longs = {128, 256, 1024, 65_536})
    void allLimitsCanBeReachedTogether(long megabytes) {
        HeapBudget budget = HeapBudget.of(megabytes * MIB, 0, 0, 0);
        long clients = 3072L * budget.connections() + 256L * budget.sessions() + 256L * budget.watches();

        assertEquals(megabytes * MIB / 2, budget.dataBytes());
        assertTrue(budget.dataBytes() * 17 / 16 + clients + budget.recentBytes() < megabytes * MIB * 4 / 5);
    }

    @Test
    void clientsGetWhatALowerDataLimitLeavesFree() {
        HeapBudget budget = HeapBudget.of(64 * MIB, 0, 0, MIB);

        assertEquals(MIB, budget.dataBytes());
        assertTrue(budget.sessions() > 25_500 && budget.watches() > 50_000);
    }

    @Test
    void whatAClientCanMakeGrowLeavesHalfOfASmallHeapToTheRest() {
        HeapBudget budget = HeapBudget.of(64 * MIB, 0, 0, 0);
        assertTrue(budget.heldBytes() + budget.outstandingBytes() + budget.recentBytes() <= 32 * MIB);
    }

    @ParameterizedTest
    @ValueSource(longs = {20, 40, 64, 1000})
    void heapThatAnImportRecommendsIsTheSmallestOneForTheData(long megabytes) {
        long heap = HeapBudget.heapFor(megabytes * MIB);

        assertEquals(megabytes * MIB, HeapBudget.of(heap, 0, 0, 0).dataBytes());
        assertTrue(HeapBudget.of(heap - MIB, 0, 0, 0).dataBytes() < megabytes * MIB);
    }
}

package io.pinfold.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.server.engine.TlsCapacity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Most of a heap is for the data, however small it is. */
class HeapBudgetTest {
    private static final long MIB = 1 << 20;

    @Test
    void clientsMayBorrowAQuarterOfTheDataLimitUnlessAnOperatorHasSetIt() {
        assertEquals(32 * MIB, HeapBudget.of(256 * MIB, 0, 0, 0).lendableBytes());
        assertEquals(0, HeapBudget.of(256 * MIB, 0, 0, 128 * MIB).lendableBytes());
    }

    /** Connections raise the earliest alarm at two thirds of their limit, watches at three quarters, and the others at 80 %. */
    @Test
    void rowsOfTheSizingTableRaiseNoAlarm() throws IOException {
        List<String> rows = Files.readAllLines(Path.of("../docs/operations/limits.md")).stream()
                .filter(line -> line.matches("\\| \\d+ [MG]B .*"))
                .toList();
        assertEquals(4, rows.size());
        for (String row : rows) {
            long[] cells = Pattern.compile("\\d+")
                    .matcher(row.replace(",", ""))
                    .results()
                    .mapToLong(number -> Long.parseLong(number.group()))
                    .toArray();
            HeapBudget budget = HeapBudget.of(cells[0] * (row.matches("\\| \\d+ GB .*") ? 1024 * MIB : MIB), 0, 0, 0);
            long znodeBytes = 120 + 100 + 30; // with a name of 30 characters

            assertTrue(cells[2] * znodeBytes < budget.dataBytes() * 0.8, row);
            assertTrue(cells[3] < budget.sessions() * 0.8, row);
            assertTrue(cells[4] < budget.connections() * 2 / 3, row);
            assertTrue(cells[5] < budget.watches() * 3 / 4, row);
            long loanAfterFailover = (2 * cells[5] - budget.watches()) * 384;
            assertTrue(cells[2] * znodeBytes + loanAfterFailover < budget.dataBytes(), row);
            assertTrue(cells[6] * 120 <= cells[5], row); // a fired watch counts for up to two minutes
            long inUse = cells[2] * znodeBytes + (cells[3] + cells[5]) * 256;
            long withTls = new TlsCapacity(budget.connections(), budget.usableBytes() - inUse).limitBeside(0);
            assertTrue(withTls >= 2 * cells[4] && withTls < 2.25 * cells[4], withTls + " in " + row);
        }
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

package io.pinfold.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SinglePermitRankingTest {
    @Test
    void waitersShareTheNamesOfTheirSeparateListings() {
        List<String> first = earlierThanTheLastOf(3);
        List<String> second = earlierThanTheLastOf(4);

        assertEquals(2, first.size());
        assertSame(first.getFirst(), second.getFirst());
        assertSame(first.getLast(), second.get(1));
    }

    private static List<String> earlierThanTheLastOf(int waiters) {
        List<String> listing = IntStream.range(0, waiters)
                .mapToObj(number -> SemaphoreOptions.SINGLE_NAMES.request("guid") + "%010d".formatted(number))
                .toList();
        SinglePermitRanking ranking = new SinglePermitRanking(waiters);
        ranking.judge(listing.getLast(), listing);
        return ranking.earlier();
    }
}

package io.pinfold.server.engine.stats;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HistogramTest {
    private static final long HIGHEST = 600_000_000;

    private final Histogram histogram = new Histogram(HIGHEST);

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 10, 1_000, 20_001})
    void agreesWithHdrHistogram(int count) {
        var reference = new org.HdrHistogram.Histogram(HIGHEST, 2);
        Random random = new Random(count);
        for (int i = 0; i < count; i++) {
            long value = (long) Math.pow(HIGHEST, random.nextDouble()) - 1;
            histogram.recordValue(value);
            reference.recordValue(value);
        }

        assertEquals(count, histogram.getTotalCount());
        assertEquals(reference.getMinValue(), histogram.getMinValue());
        assertEquals(reference.getMaxValue(), histogram.getMaxValue());
        assertEquals(reference.getMean(), histogram.getMean(), reference.getMean() / 100);
        for (double percentile : new double[] {1, 50, 95, 99, 99.9, 100}) {
            assertEquals(reference.getValueAtPercentile(percentile), histogram.getValueAtPercentile(percentile));
        }
        for (long bound : new long[] {0, 50, 255, 256, 1_000, 5_000_000, HIGHEST}) {
            assertEquals(reference.getCountBetweenValues(0, bound), histogram.getCountUpTo(bound));
        }
    }

    @Test
    void valuesOutsideTheRangeCountAsItsEnds() {
        histogram.recordValue(-5);
        histogram.recordValue(Long.MAX_VALUE);

        assertEquals(0, histogram.getMinValue());
        assertEquals(HIGHEST / 2.0, histogram.getMean());
        assertEquals(2, histogram.getCountUpTo(Long.MAX_VALUE));
    }

    @Test
    void differenceHasOnlyTheValuesThatFollowedTheCopy() {
        histogram.recordValue(9_000);
        Histogram earlier = histogram.copy();
        histogram.recordValue(10);
        histogram.recordValue(20);

        Histogram recent = histogram.since(earlier);

        assertEquals(1, earlier.getTotalCount());
        assertEquals(2, recent.getTotalCount());
        assertEquals(15, recent.getMean());
        assertEquals(20, recent.getMaxValue());
    }
}

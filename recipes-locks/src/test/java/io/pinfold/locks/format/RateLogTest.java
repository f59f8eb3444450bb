package io.pinfold.locks.format;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The stored format of a rate limiter, and the decision that every reader computes from it. */
class RateLogTest {
    private static final long NOW = 1_800_000_000_000L;

    private static RateLog after(RateLog log, int permits, int limit, long time, long period) {
        return RateLog.read("/log", log.request(permits, limit, 0), time, period);
    }

    private static RateLog empty(long period) {
        return RateLog.read("/log", RateLog.empty(), NOW, period);
    }

    private static String refusalOf(byte[] data) {
        return assertThrows(IllegalStateException.class, () -> RateLog.read("/log", data, NOW, 1000))
                .getMessage();
    }

    @Test
    void bytesAndPathsOfFormatOneNeverChange() {
        byte[] expected =
                HexFormat.of().parseHex("01" + "00000007" + "00000002" + "00000064" + "000001a3185c5000" + "00000003");

        byte[] data = after(empty(1000), 3, 100, NOW, 1000).request(2, 100, 7);

        assertArrayEquals(Arrays.copyOf(expected, 409), data);
        assertEquals(5, RateLog.read("/log", data, NOW + 1000, 1000).used());
        assertEquals("/limits/1000ms/25/%", RatePaths.name(RatePaths.directory("/limits", 1000), ""));
        assertEquals("/1ms/61/a", RatePaths.name(RatePaths.directory("/", 1), "a"));
        assertTrue(RatePaths.name("/d", "a".repeat(100)).endsWith("/" + "a".repeat(100)));
        assertTrue(RatePaths.name("/d", "a".repeat(1_000))
                .endsWith("/%sha256-41edece42d63e8d9bf515a9ba6932e1c20cbc9f5a5d134645adb5db1b9737ea3"));
    }

    /** The model keeps every permit with its exact time. The log may refuse more, but only by one slot. */
    @ParameterizedTest
    @ValueSource(longs = {1, 31, 33, 1000, 86_400_000})
    void decisionsAgreeWithAnExactModel(long period) {
        Random random = new Random(period);
        NavigableMap<Long, Integer> granted = new TreeMap<>();
        RateLog log = empty(period);
        long time = NOW;
        for (int i = 0; i < 3_000; i++) {
            time += random.nextLong(2 + period / 40);
            int limit = i % 1_000 < 500 ? 60 : 500;
            int permits = 1 + random.nextInt(5);
            boolean isPredicted = log.time() + log.millisUntilFree(permits, limit) <= time;

            log = after(log, permits, limit, time, period);

            assertEquals(isPredicted, log.isGranted());
            long since = time - period - (log.isGranted() ? 0 : Math.ceilDiv(period, RateLog.SLOTS));
            int used = granted.tailMap(since).values().stream()
                    .mapToInt(each -> each)
                    .sum();
            assertEquals(used + permits <= limit, log.isGranted(), "request " + i);
            granted.merge(time, log.isGranted() ? permits : 0, Integer::sum);
        }
    }

    /** Bursts and pauses of random lengths, so that entries of all sizes and distances are merged. */
    @ParameterizedTest
    @ValueSource(ints = {1, 10, 33, 34, 40, 100, 1000})
    void callerWithinNineTenthsIsGrantedAndSmallLimitsAreExact(int limit) {
        long period = 3_600_000;
        Random random = new Random(limit);
        NavigableMap<Long, Integer> granted = new TreeMap<>();
        RateLog log = empty(period);
        long time = NOW;
        long maxGap = 1;
        for (int i = 0; i < 10_000; i++) {
            maxGap = random.nextInt(1 + limit / 4) == 0 ? 1 + ((8 * period / limit) >> random.nextInt(12)) : maxGap;
            time += random.nextLong(maxGap + 1);
            int permits = 1 + random.nextInt(1 + limit / 100);

            log = after(log, permits, limit, time, period);

            granted.headMap(time - period).clear();
            int wanted =
                    permits + granted.values().stream().mapToInt(each -> each).sum();
            if (wanted > limit || wanted <= (limit <= 33 ? limit : limit * 9 / 10)) {
                assertEquals(wanted <= limit, log.isGranted(), "request " + i + " for a total of " + wanted);
            }
            granted.merge(time, log.isGranted() ? permits : 0, Integer::sum);
        }
    }

    @Test
    void permitsFromTheFutureCountForOnePeriod() {
        RateLog ahead = after(empty(1000), 5, 5, NOW + 3_600_000, 1000);

        RateLog corrected = after(ahead, 1, 5, NOW, 1000);

        assertFalse(corrected.isGranted());
        assertFalse(after(corrected, 1, 5, NOW + 1000, 1000).isGranted());
        assertTrue(after(corrected, 5, 5, NOW + 1001, 1000).isGranted());
    }

    @Test
    void largestLimitDoesNotOverflow() {
        RateLog full = after(empty(1000), Integer.MAX_VALUE, Integer.MAX_VALUE, NOW, 1000);

        assertEquals(Integer.MAX_VALUE, full.used());
        assertFalse(after(full, Integer.MAX_VALUE, Integer.MAX_VALUE, NOW, 1000).isGranted());
        assertEquals(1001, full.millisUntilFree(1, Integer.MAX_VALUE));
    }

    @Test
    void otherDataIsToldFromANewerFormat() {
        byte[] negative =
                ByteBuffer.wrap(RateLog.empty()).putLong(13, NOW).putInt(21, -5).array();
        byte[] unordered = ByteBuffer.wrap(RateLog.empty())
                .putLong(13, NOW)
                .putInt(21, 1)
                .putLong(25, NOW - 500)
                .putInt(33, 1)
                .array();
        for (byte[] data :
                Arrays.asList(null, new byte[0], new byte[] {1}, "text".getBytes(UTF_8), negative, unordered)) {
            assertTrue(refusalOf(data).startsWith("The znode /log is not the log of a rate limiter"));
        }
        for (byte[] data : Arrays.asList(
                new byte[] {2}, ByteBuffer.wrap(RateLog.empty()).put((byte) 2).array())) {
            assertTrue(refusalOf(data).contains("/log has the newer format 2"));
        }
    }
}

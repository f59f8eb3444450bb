package io.pinfold.console;

import java.util.concurrent.TimeUnit;

/** Counts events of the last minute, second by second. Confined to the console's thread. */
final class DoneItems {
    private static final int SECONDS = 60;

    private final int[] counts = new int[SECONDS];
    private long lastSecond;

    void add(long nowNanos) {
        advance(nowNanos);
        counts[(int) (lastSecond % SECONDS)]++;
    }

    /** Takes back the last event. */
    void undo() {
        int second = (int) (lastSecond % SECONDS);
        counts[second] = Math.max(0, counts[second] - 1);
    }

    int perMinute(long nowNanos) {
        advance(nowNanos);
        int sum = 0;
        for (int count : counts) {
            sum += count;
        }
        return sum;
    }

    private void advance(long nowNanos) {
        long second = Math.floorMod(TimeUnit.NANOSECONDS.toSeconds(nowNanos), 1L << 40);
        for (long at = Math.max(lastSecond + 1, second - SECONDS + 1); at <= second; at++) {
            counts[(int) (at % SECONDS)] = 0;
        }
        lastSecond = second;
    }
}

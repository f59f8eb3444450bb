package io.pinfold.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class FileRewriterTest {
    private long seconds;
    /** How far the clock advances whenever it is read. */
    private long secondsPerReading;

    private boolean lacksFiles;
    private long emptyFromSecond = Long.MAX_VALUE;
    private int attempts;

    private final FileRewriter rewriter = new FileRewriter("data", new Directory(), Runnable::run, () -> {
        seconds += secondsPerReading;
        return TimeUnit.SECONDS.toNanos(seconds);
    });

    @Test
    void filesAreWrittenAfterEachMinuteInWhichTheyAreMissing() {
        checkUntil(100);
        lacksFiles = true;

        checkUntil(159);
        assertEquals(0, attempts);
        checkUntil(160);
        assertEquals(1, attempts);
        checkUntil(219);
        assertEquals(1, attempts);
        checkUntil(220);
        assertEquals(2, attempts);
    }

    @Test
    void stopOfAServerWithAllItsFilesWritesNothing() {
        rewriter.beforeStop();

        assertEquals(0, attempts);
    }

    @Test
    void stopWritesAtOnceAndWaitsForALimitedTimeDespiteAnInterrupt() {
        lacksFiles = true;
        secondsPerReading = 1;
        Thread.currentThread().interrupt();

        rewriter.beforeStop();

        assertTrue(Thread.interrupted());
        assertEquals(1, attempts);
        assertTrue(seconds >= 30 && seconds < 40, () -> seconds + " s");
    }

    @Test
    void stopLeavesADirectoryAloneThatIsEmptiedRightAfterItsBeginning() {
        lacksFiles = true;
        secondsPerReading = 1;
        emptyFromSecond = 1;

        rewriter.beforeStop();

        assertEquals(0, attempts);
    }

    private void checkUntil(long second) {
        while (seconds < second) {
            seconds++;
            rewriter.check();
        }
    }

    private final class Directory implements FileRewriter.DataDirectory {
        @Override
        public boolean scan() {
            return lacksFiles;
        }

        @Override
        public boolean hasRemainingFiles() {
            return seconds < emptyFromSecond;
        }

        @Override
        public CompletableFuture<Boolean> rewrite() {
            attempts++;
            return CompletableFuture.completedFuture(true);
        }
    }
}

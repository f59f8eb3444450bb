package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.OperationTimeoutException;
import io.pinfold.framework.Codec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** If its producer's clock is right, a delayed put needs no more of its timeout than a plain one. */
class TimedDelayedPutTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration SHORT = Duration.ofMillis(50);
    private static final Duration ROUND_TRIP = Duration.ofMillis(200);
    private static final Duration IDLE = Duration.ofSeconds(5);
    private static final PutOptions DELAYED = PutOptions.DEFAULT.withDelay(SECOND);

    /** The write may take a second longer than the timeout. */
    @ParameterizedTest
    @CsvSource({"80, 50", "480, 50", "600, 500", "880, 800"})
    void timeoutMayBeShorterThanTheRoundTrip(int roundTripMillis, int timeoutMillis) throws Exception {
        SlowLink.run(Duration.ofMillis(roundTripMillis), link -> {
            WorkQueue<String> queue = idleQueue(link, 0);
            Duration timeout = Duration.ofMillis(timeoutMillis);
            Duration latest = link.now().plus(timeout).plus(SECOND);

            assertTrue(queue.offer("second", DELAYED, timeout).isPresent());

            assertTrue(link.now().compareTo(latest) <= 0);
            assertEquals(2, queue.size());
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 700})
    void sizeCheckThatWasValidAtTheStartIsEnough(int idleMillis) throws Exception {
        SlowLink.run(ROUND_TRIP, link -> {
            WorkQueue<String> queue = idleQueue(link, 100);
            queue.put("checks the size");
            link.advance(Duration.ofMillis(idleMillis));

            assertTrue(queue.offer("third", DELAYED, SHORT).isPresent());
        });
    }

    /** The producer's clock is wrong, so it has to ask. */
    @ParameterizedTest
    @ValueSource(ints = {0, 600, 3_000})
    void putIsWithdrawnIfTheTimeComesLate(int pauseMillis) throws Exception {
        SlowLink.run(ROUND_TRIP, link -> {
            WorkQueue<String> queue = idleQueueWithWrongClock(link, 0);
            link.pauseServer(Duration.ofMillis(pauseMillis));

            assertNeverPut(link, queue);
        });
    }

    @Test
    void timedPutDoesNotWaitForTwoWritesOfADelayedOne() throws Exception {
        SlowLink.run(Duration.ofMillis(1), link -> {
            WorkQueue<String> queue = idleQueue(link, 100);
            link.setFsync(Duration.ofMillis(400));
            var _ = queue.putAsync("delayed", DELAYED);
            link.advance(SHORT);

            queue.put("timed", PutOptions.DEFAULT, Duration.ofMillis(650));

            assertEquals(3, queue.size());
        });
    }

    @Test
    void putThatHasNoRecentTimeToRefreshIsWithdrawn() throws Exception {
        SlowLink.run(ROUND_TRIP, link -> {
            WorkQueue<String> queue = idleQueue(link, 0);
            link.advance(Duration.ofMinutes(1));

            assertNeverPut(link, queue);
        });
    }

    /** The disk has become slower, so no reply is as precise as the producer's copy of the time. */
    @Test
    void busyProducerNeverWaitsForTheTime() throws Exception {
        SlowLink.run(Duration.ofMillis(1), link -> {
            WorkQueue<String> queue = idleQueue(link, 100);
            link.setFsync(Duration.ofMillis(400));

            for (int i = 0; i < 15; i++) {
                assertTrue(queue.offer("reminder", DELAYED, SHORT).isPresent());
                link.advance(IDLE);
            }
        });
    }

    /** The reply to a slow put is an imprecise reading of the time. In the last case, the producer's copy has expired. */
    @ParameterizedTest
    @CsvSource({"900, 1", "900, 20", "1500, 58"})
    void slowPutPostponesNoLaterItem(int pauseMillis, int idleSeconds) throws Exception {
        SlowLink.run(Duration.ofMillis(1), link -> {
            WorkQueue<String> queue = idleQueue(link, 0);
            queue.take().ack();
            link.pauseServer(Duration.ofMillis(pauseMillis));
            queue.put("slow");
            queue.take().ack();
            link.advance(Duration.ofSeconds(idleSeconds));
            Duration due = link.now().plus(SECOND);

            queue.put("delayed", DELAYED);
            queue.take().ack();

            Duration late = link.now().minus(due);
            assertTrue(late.abs().compareTo(SHORT) < 0, late::toString);
        });
    }

    @Test
    void putThatIsCancelledWhileItAsksForTheTimeLendsItsSizeCheckToNoOther() throws Exception {
        SlowLink.run(ROUND_TRIP, link -> {
            WorkQueue<String> queue = idleQueueWithWrongClock(link, 9);
            queue.put("checks the size");
            link.advance(Duration.ofMillis(10));
            CompletableFuture<Receipt> cancelled = queue.putAsync("cancelled", DELAYED);
            link.advance(SHORT);

            cancelled.cancel(false);

            assertThrows(
                    OperationTimeoutException.class,
                    () -> queue.putAll(Collections.nCopies(8, "too many"), PutOptions.DEFAULT, IDLE));
            assertEquals(2, queue.size());
        });
    }

    /** A put without a delay is sent at once and survives the closing, and so does a delayed one. */
    @ParameterizedTest
    @MethodSource("closings")
    void closingDoesNotEndAPutWhoseProducerKnowsTheTime(
            PutOptions options, int roundTripMillis, int pauseMillis, boolean closesClient) throws Exception {
        SlowLink.run(Duration.ofMillis(roundTripMillis), link -> {
            WorkQueue<String> queue = idleQueue(link, 0);
            link.pauseServer(Duration.ofMillis(pauseMillis));
            CompletableFuture<Receipt> put = queue.putAsync("second", options);

            queue.close();
            if (closesClient) {
                link.distant.close();
            }
            link.advance(IDLE);

            assertEquals(
                    2,
                    WorkQueue.builder(link.near, "/queue", Codec.TEXT).build().size(),
                    put::toString);
            assertTrue(closesClient || (put.isDone() && !put.isCompletedExceptionally()), put::toString);
        });
    }

    static List<Arguments> closings() {
        List<Arguments> closings = new ArrayList<>();
        for (PutOptions options : List.of(PutOptions.DEFAULT, DELAYED)) {
            for (int roundTripMillis : List.of(1, 200, 600)) {
                for (int pauseMillis : List.of(0, 1_200)) {
                    closings.add(Arguments.of(options, roundTripMillis, pauseMillis, false));
                    closings.add(Arguments.of(options, roundTripMillis, pauseMillis, true));
                }
            }
        }
        return closings;
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "100, 0", "0, 10000", "100, 10000"})
    void slowDiskEndsNoDelayedPutAtItsTimeoutOrAtClosing(int maxItems, long maxBytes) throws Exception {
        SlowLink.run(Duration.ofMillis(1), link -> {
            link.synchronizeClocks();
            WorkQueue<String> queue = WorkQueue.builder(link.distant, "/queue", Codec.TEXT)
                    .maxItems(maxItems)
                    .maxBytes(maxBytes)
                    .build();
            queue.put("first", DELAYED);
            link.setFsync(Duration.ofMillis(250));
            link.advance(IDLE);

            assertTrue(queue.offer("timed", DELAYED, SHORT).isPresent());

            link.advance(IDLE);
            CompletableFuture<Receipt> put = queue.putAsync("last", DELAYED);
            link.advance(SHORT);
            queue.close();
            link.distant.close();
            link.advance(IDLE);

            assertEquals(3, WorkQueue.at(link.near, "/queue", Codec.TEXT).size(), put::toString);
        });
    }

    /** The bits of the argument say which of three puts have a delay. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7})
    void closingEndsNoPutOfABatchWhoseProducerKnowsTheTime(int delays) throws Exception {
        SlowLink.run(Duration.ofMillis(10), link -> {
            WorkQueue<String> queue = idleQueue(link, 100);
            link.setFsync(Duration.ofMillis(250));
            List<CompletableFuture<Receipt>> puts = new ArrayList<>();
            for (int bit : List.of(1, 2, 4)) {
                puts.add(queue.putAsync("next", (delays & bit) == 0 ? PutOptions.DEFAULT : DELAYED));
            }
            link.advance(SHORT);

            queue.close();
            link.distant.close();
            link.advance(IDLE);

            assertEquals(4, WorkQueue.at(link.near, "/queue", Codec.TEXT).size(), puts::toString);
        });
    }

    private static void assertNeverPut(SlowLink link, WorkQueue<String> queue) throws InterruptedException {
        Duration latest = link.now().plus(SHORT).plus(SECOND).plusMillis(1);
        assertThrows(OperationTimeoutException.class, () -> queue.offer("second", DELAYED, SHORT));
        assertTrue(link.now().compareTo(latest) <= 0);
        link.advance(IDLE);
        assertEquals(1, queue.size());
    }

    /** {@return a queue with one item, whose producer learned the leader's time some seconds ago} */
    private static WorkQueue<String> idleQueue(SlowLink link, int maxItems) throws InterruptedException {
        link.synchronizeClocks();
        return idleQueueWithWrongClock(link, maxItems);
    }

    private static WorkQueue<String> idleQueueWithWrongClock(SlowLink link, int maxItems) throws InterruptedException {
        WorkQueue<String> queue = WorkQueue.builder(link.distant, "/queue", Codec.TEXT)
                .maxItems(maxItems)
                .build();
        queue.put("first", DELAYED);
        link.advance(IDLE);
        return queue;
    }
}

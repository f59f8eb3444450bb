package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.OperationTimeoutException;
import io.pinfold.framework.Codec;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Refreshing the leader's time does not use up the timeout of a delayed put. */
class TimedDelayedPutTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration SHORT = Duration.ofMillis(50);
    private static final Duration ROUND_TRIP = Duration.ofMillis(200);
    private static final Duration IDLE = Duration.ofSeconds(5);
    private static final PutOptions DELAYED = PutOptions.DEFAULT.withDelay(SECOND);

    @ParameterizedTest
    @ValueSource(ints = {80, 480})
    void timeoutMayBeShorterThanTheRoundTrip(int millis) throws Exception {
        SlowLink.run(Duration.ofMillis(millis), link -> {
            WorkQueue<String> queue = idleQueue(link, 0);
            Duration latest = link.now().plus(SHORT).plus(SECOND);

            assertTrue(queue.offer("second", DELAYED, SHORT).isPresent());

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

    /** The answer to the write might not arrive within the second after the timeout. */
    @ParameterizedTest
    @ValueSource(ints = {600, 3_000})
    void putIsWithdrawnIfTheTimeComesLate(int pauseMillis) throws Exception {
        SlowLink.run(ROUND_TRIP, link -> {
            WorkQueue<String> queue = idleQueue(link, 0);
            link.pauseServer(Duration.ofMillis(pauseMillis));

            assertNeverPut(link, queue);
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

    @Test
    void putThatIsCancelledDuringTheRefreshLendsItsSizeCheckToNoOther() throws Exception {
        SlowLink.run(ROUND_TRIP, link -> {
            WorkQueue<String> queue = idleQueue(link, 9);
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

    @Test
    void closingTheQueueDoesNotEndAPutThatOnlyRefreshesTheTime() throws Exception {
        SlowLink.run(ROUND_TRIP, link -> {
            WorkQueue<String> queue = idleQueue(link, 0);
            CompletableFuture<Receipt> put = queue.putAsync("second", DELAYED);

            queue.close();
            link.advance(IDLE);

            assertTrue(put.isDone() && !put.isCompletedExceptionally(), put::toString);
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
        WorkQueue<String> queue = WorkQueue.builder(link.distant, "/queue", Codec.TEXT)
                .maxItems(maxItems)
                .build();
        queue.put("first", DELAYED);
        link.advance(IDLE);
        return queue;
    }
}

package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.framework.Codec;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The write that checks the room for a dead letter does not use up the handling timeout, and does not switch it off. */
class LateRejectionTest {
    private static final Duration ROUND_TRIP = Duration.ofMillis(1);
    private static final Duration FSYNC = Duration.ofMillis(400);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Duration MARGIN = Duration.ofMillis(100);

    @Test
    void rejectionJustBeforeTheTimeoutKeepsItsReason() throws Exception {
        SlowLink.run(ROUND_TRIP, link -> {
            takeUntilShortlyBeforeTheTimeout(link).reject("late");

            WorkQueue<String> queue = WorkQueue.at(link.near, "/queue", Codec.TEXT);
            assertEquals("late", queue.deadLetters().take().reason().orElseThrow());
        });
    }

    @Test
    void remainingTimeRunsOutAfterTheCheck() throws Exception {
        SlowLink.run(ROUND_TRIP, link -> {
            Delivery<String> delivery = takeUntilShortlyBeforeTheTimeout(link);

            var unused = delivery.rejectAsync("late");

            link.advance(FSYNC);
            assertFalse(delivery.lost().isDone());
            link.advance(MARGIN.multipliedBy(2));
            assertTrue(delivery.lost().isDone());
        });
    }

    @Test
    void extensionDuringTheCheckApplies() throws Exception {
        SlowLink.run(ROUND_TRIP, link -> {
            Delivery<String> delivery = takeUntilShortlyBeforeTheTimeout(link);

            var unused = delivery.rejectAsync("late");
            delivery.extend(TIMEOUT);

            link.advance(FSYNC.plus(MARGIN.multipliedBy(2)));
            assertFalse(delivery.lost().isDone());
        });
    }

    @Test
    void unansweredCheckAtMostDoublesTheTimeout() throws Exception {
        SlowLink.run(ROUND_TRIP, link -> {
            Delivery<String> delivery = takeUntilShortlyBeforeTheTimeout(link);
            link.pauseServer(TIMEOUT.multipliedBy(2));

            var unused = delivery.rejectAsync("late");

            link.advance(TIMEOUT.plus(MARGIN.multipliedBy(2)));
            assertTrue(delivery.lost().isDone());
        });
    }

    private static Delivery<String> takeUntilShortlyBeforeTheTimeout(SlowLink link) throws InterruptedException {
        WorkQueue<String> earlier = WorkQueue.at(link.near, "/queue", Codec.TEXT);
        earlier.put("first");
        earlier.take().reject("the first dead letter creates their directories");
        earlier.deadLetters().take().ack();
        earlier.close();
        WorkQueue<String> queue = WorkQueue.builder(link.distant, "/queue", Codec.TEXT)
                .handlingTimeout(TIMEOUT)
                .build();
        queue.put("second");
        Delivery<String> delivery = queue.take();
        link.advance(TIMEOUT.minus(MARGIN));
        link.setFsync(FSYNC);
        return delivery;
    }
}

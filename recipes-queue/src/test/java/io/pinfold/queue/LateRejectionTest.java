package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.framework.Codec;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A rejection is one write, so it takes effect even if its claim or its client ends while the server is busy with it. */
class LateRejectionTest {
    private static final Duration ROUND_TRIP = Duration.ofMillis(1);
    private static final Duration FSYNC = Duration.ofMillis(400);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Duration MARGIN = Duration.ofMillis(100);

    @Test
    void rejectionJustBeforeTheTimeoutTakesOneWrite() throws Exception {
        SlowLink.run(ROUND_TRIP, link -> {
            Delivery<String> delivery = takeUntilShortlyBeforeTheTimeout(link);
            Duration start = link.now();

            delivery.reject("late");

            assertEquals(1, link.now().minus(start).dividedBy(FSYNC));
            assertEquals(Optional.of("late"), reasonOfDeadLetter(link));
        });
    }

    @Test
    void rejectionOutlastsAServerThatIsSilentForLongerThanTheTimeout() throws Exception {
        SlowLink.run(ROUND_TRIP, link -> {
            Delivery<String> delivery = takeUntilShortlyBeforeTheTimeout(link);
            var _ = delivery.rejectAsync("late");
            link.advance(MARGIN.dividedBy(2));

            link.pauseServer(TIMEOUT.multipliedBy(2));

            assertEquals(Optional.of("late"), reasonOfDeadLetter(link));
        });
    }

    @Test
    void firstRejectionOfAClientOutlastsItsClose() throws Exception {
        SlowLink.run(ROUND_TRIP, link -> {
            var _ = takeUntilShortlyBeforeTheTimeout(link).rejectAsync("late");
            link.advance(MARGIN.dividedBy(2));

            link.distant.close();

            assertEquals(Optional.of("late"), reasonOfDeadLetter(link));
        });
    }

    private static Optional<String> reasonOfDeadLetter(SlowLink link) throws InterruptedException {
        return WorkQueue.at(link.near, "/queue", Codec.TEXT)
                .deadLetters()
                .take(Duration.ofMinutes(1))
                .flatMap(Delivery::reason);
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

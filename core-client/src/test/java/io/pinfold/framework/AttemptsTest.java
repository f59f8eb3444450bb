package io.pinfold.framework;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.pinfold.ConnectionLostException;
import io.pinfold.NoAuthException;
import io.pinfold.PinfoldException;
import io.pinfold.internal.Attempts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class AttemptsTest {
    private final PinfoldException outage = new ConnectionLostException("/a", "The connection is lost");
    private final PinfoldException refusal = new NoAuthException("/a", "No permission");

    private final VirtualTime time = new VirtualTime();
    private final Attempts attempts = new Attempts(time, time.callbackExecutor());
    private final List<Long> millis = new ArrayList<>();

    private void record() {
        millis.add(Duration.ofNanos(time.nanoTime()).toMillis());
    }

    private void keepFailing(PinfoldException failure) {
        attempts.retry(failure, () -> {
            record();
            keepFailing(failure);
        });
    }

    @Test
    void outageIsRetriedAtOnceAndThenWithShortDelays() {
        keepFailing(outage);
        time.advance(Duration.ofSeconds(5));

        assertEquals(List.of(0L, 100L, 300L, 700L, 1500L, 3100L, 4700L), millis);
    }

    @Test
    void refusalIsRetriedWithLongerDelays() {
        keepFailing(refusal);
        time.advance(Duration.ofSeconds(40));

        assertEquals(List.of(100L, 300L, 700L, 1500L, 3100L, 6300L, 12_700L, 25_500L, 38_300L), millis);
    }

    @Test
    void onlyASuccessRestartsTheSchedule() {
        attempts.retrySoon(this::record);
        attempts.cancel();
        attempts.retrySoon(this::record);
        time.advance(Duration.ofSeconds(1));
        attempts.succeeded();
        attempts.retrySoon(this::record);
        time.advance(Duration.ofSeconds(1));

        assertEquals(List.of(100L, 1000L), millis);
    }

    @Test
    void replyOfAnEarlierRoundIsDropped() {
        CompletableFuture<String> request = new CompletableFuture<>();
        CompletableFuture<String> earlier = attempts.await(request);
        attempts.cancel();
        CompletableFuture<String> current = attempts.await(request);

        request.complete("reply");

        assertFalse(earlier.isDone());
        assertEquals("reply", current.getNow(null));
    }

    @Test
    void timerThatHasReachedTheExecutorIsDroppedWithItsRound() {
        List<Runnable> queued = new ArrayList<>();
        Attempts slow = new Attempts(time, queued::add);
        slow.later(Duration.ZERO, this::record);
        time.advance(Duration.ZERO);

        slow.cancel();
        queued.get(0).run();

        assertEquals(List.of(), millis);
    }

    @Test
    void nothingIsDeliveredAfterTheClose() {
        attempts.later(Duration.ofSeconds(1), this::record);
        attempts.close();
        attempts.retrySoon(this::record);

        assertEquals(0, time.timers());
        assertFalse(attempts.await(CompletableFuture.completedFuture("reply")).isDone());
    }

    @Test
    void callIsRepeatedUntilAServerAnswers() {
        CompletableFuture<String> result = Attempts.repeat(time, () -> {
            record();
            return CompletableFuture.failedFuture(millis.size() < 4 ? outage : refusal);
        });
        time.advance(Duration.ofMinutes(1));

        assertEquals(List.of(0L, 0L, 100L, 300L), millis);
        assertSame(
                refusal,
                result.handle((value, failure) -> Failures.causeOf(failure)).getNow(null));
    }
}

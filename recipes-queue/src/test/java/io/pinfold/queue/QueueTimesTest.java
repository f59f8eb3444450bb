package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;

/** Delays and timeouts end when they are due, and not later. Only simulated time can show the latter on any machine. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class QueueTimesTest {
    private static final Duration DELAY = Duration.ofSeconds(3);

    @SimulatedTest
    void delayedItemIsDeliveredWhenItIsDue(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = WorkQueue.at(client, "/queue", Codec.TEXT);
        Duration start = ensemble.elapsed();
        queue.put("later", PutOptions.DEFAULT.withDelay(DELAY));
        queue.put("now");

        assertEquals("now", queue.take().item());
        assertEquals(Optional.empty(), queue.tryTake());
        assertEquals(1, queue.inspect().delayed());
        assertEquals("later", queue.take().item());
        assertDelayHasJustPassed(ensemble, start);
    }

    @SimulatedTest
    void itemThatWasReturnedWithADelayIsDeliveredWhenItIsDue(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        WorkQueue<String> queue = WorkQueue.at(client, "/queue", Codec.TEXT);
        queue.put("a");
        Delivery<String> first = queue.take();
        Duration start = ensemble.elapsed();

        first.nack(DELAY);

        assertEquals(Optional.empty(), queue.tryTake());
        assertEquals(2, queue.take().count());
        assertDelayHasJustPassed(ensemble, start);
    }

    /** The guide to testing states this drift of the simulated leader's clock. */
    @SimulatedTest(members = 1)
    @Tag("slow")
    void storedRetryDelayOfAnHourIsOffByNoMoreThanTheDrift(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        WorkQueue<String> queue = WorkQueue.at(client, "/queue", Codec.TEXT);
        queue.put("a");
        Delivery<String> first = queue.take();
        Duration start = ensemble.elapsed();

        first.nack(Duration.ofHours(1));
        ensemble.advance(Duration.ofMinutes(59));

        assertEquals(2, queue.take().count());
        assertEquals(3600, ensemble.elapsed().minus(start).toMillis() / 1000.0, 1.8 + 0.5); // and the round trips
    }

    @SimulatedTest
    void takeEndsAtItsTimeout(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = WorkQueue.at(client, "/queue", Codec.TEXT);
        Duration start = ensemble.elapsed();

        assertEquals(Optional.empty(), queue.take(DELAY));

        assertDelayHasJustPassed(ensemble, start);
    }

    /** Due times have a resolution of one millisecond. */
    private static void assertDelayHasJustPassed(SimulatedEnsemble ensemble, Duration start) {
        long excessMillis = ensemble.elapsed().minus(start).minus(DELAY).toMillis();
        assertTrue(excessMillis >= -1 && excessMillis < 500, () -> "The delay was exceeded by " + excessMillis + " ms");
    }
}

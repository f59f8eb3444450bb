package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.OpType;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.Faults;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;

/** A delay that cannot be stored is kept by the client, and logged. */
@Isolated("reads the log")
class StoredRetryRefusalTest {
    private static final Duration DELAY = Duration.ofSeconds(70);

    @RegisterExtension
    final LogLines log = new LogLines(StoredRetry.class);

    @SimulatedTest(members = 1)
    void refusedItemsWaitInTheClientAndTenAreLogged(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = WorkQueue.at(client, "/queue", Codec.TEXT);
        queue.putAll(Collections.nCopies(12, "item"));
        client.delete("/queue/clock");
        Duration start = ensemble.elapsed();

        for (Delivery<String> item : queue.take(12, DELAY)) {
            item.nack(DELAY);
            item.nack(); // has no effect
        }
        ensemble.advance(Duration.ofSeconds(1));

        assertEquals(12, queue.inspect().claims().size());
        assertEquals(10, log.all().size());
        assertTrue(
                log.all().get(0).matches("queue-delay-not-stored path=/queue .*/queue/clock.*"), log.all()::toString);
        assertEquals(2, queue.take().count());
        assertEquals(70, ensemble.elapsed().minus(start).toMillis() / 1000.0, 1);
    }

    @SimulatedTest(members = 1)
    void copyThatNeverArrivesIsGivenUp(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = WorkQueue.at(client, "/queue", Codec.TEXT);
        queue.put("item");
        Delivery<String> item = queue.take();
        Duration start = ensemble.elapsed();
        Faults.Drop drop = ensemble.faults().dropRequestOf(client, OpType.MULTI);
        // Each attempt checks for room with its first transaction, and sends the copy with its second.
        var dropped = drop.nth(2);

        item.nack(DELAY);
        ensemble.await(dropped);
        ensemble.await(drop.nth(2));
        ensemble.await(drop.nth(2));
        ensemble.advance(Duration.ofSeconds(5));

        assertEquals(1, queue.inspect().claims().size());
        assertEquals(1, log.all().size());
        assertTrue(log.all().get(0).contains("3 times"), log.all()::toString);
        assertEquals(2, queue.take().count());
        assertTrue(ensemble.elapsed().minus(start).compareTo(DELAY) >= 0);
    }

    @SimulatedTest(members = 1)
    void repetitionAfterALostReplyIsNoRefusal(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = WorkQueue.at(client, "/queue", Codec.TEXT);
        queue.put("item");
        Delivery<String> item = queue.take();
        var dropped = ensemble.faults().dropReplyOf(client, OpType.MULTI).nth(2);

        item.nack(DELAY);
        ensemble.await(dropped);
        ensemble.advance(Duration.ofSeconds(5));

        assertEquals(1, queue.inspect().delayed());
        assertEquals(List.of(), log.all());
    }
}

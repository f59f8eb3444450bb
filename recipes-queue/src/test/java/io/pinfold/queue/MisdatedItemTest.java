package io.pinfold.queue;

import static io.pinfold.queue.DelayedPutTest.errorMillis;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.OpType;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;

/** The leader's clock jumps while the producer's own clock still agrees with the earlier time. */
@Isolated("reads the log")
class MisdatedItemTest {
    private static final PutOptions DELAYED = PutOptions.DEFAULT.withDelay(Duration.ofSeconds(1));

    @RegisterExtension
    final LogLines log = new LogLines(PutBatch.class);

    @SimulatedTest(members = 1)
    void onlyTheFirstTransactionIsMisdatedAndAllItsItemsAreLogged(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        WorkQueue<String> queue = queueBeforeJump(ensemble, client, Duration.ofHours(-2));

        List<Receipt> misdated = queue.putAll(List.of("a", "b"), DELAYED);

        assertEquals(0, errorMillis(client, queue.put("next", DELAYED)), 200);
        assertEquals((double) Duration.ofHours(2).toMillis(), errorMillis(client, misdated.get(0)), 200);
        assertLogged(misdated.get(0).id() + ',' + misdated.get(1).id(), "too late");
    }

    @SimulatedTest(members = 1)
    void jumpIsNoticedAlthoughTheReplyIsLost(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = queueBeforeJump(ensemble, client, Duration.ofHours(2));
        var _ = ensemble.faults().dropReplyOf(client, OpType.MULTI).once();

        Receipt misdated = queue.put("misdated", DELAYED);

        assertLogged(misdated.id(), "too early");
    }

    @SimulatedTest(members = 1)
    void putWithoutADelayCorrectsTheCopy(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = queueBeforeJump(ensemble, client, Duration.ofHours(2));

        queue.put("plain");

        assertEquals(0, errorMillis(client, queue.put("next", DELAYED)), 200);
        assertEquals(List.of(), log.all());
    }

    @SimulatedTest(members = 1)
    void smallJumpCorrectsTheCopyWithoutAWarning(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = queueBeforeJump(ensemble, client, Duration.ofMillis(1_500));

        queue.put("slightly early", DELAYED);

        assertEquals(0, errorMillis(client, queue.put("next", DELAYED)), 200);
        assertEquals(List.of(), log.all());
    }

    private void assertLogged(String items, String error) {
        assertEquals(1, log.all().size(), log.all()::toString);
        String line = log.all().get(0);
        assertTrue(line.startsWith("queue-item-misdated path=/queue items=" + items + " reason="), line);
        assertTrue(line.contains(error), line);
    }

    private static WorkQueue<String> queueBeforeJump(SimulatedEnsemble ensemble, PinfoldClient client, Duration jump)
            throws InterruptedException {
        Clocks.synchronize(ensemble, client);
        WorkQueue<String> queue = WorkQueue.at(client, "/queue", Codec.TEXT);
        queue.put("learns the time", DELAYED);
        ensemble.faults().setWallClockForward(1, jump);
        ensemble.advance(Duration.ofSeconds(5));
        return queue;
    }
}

package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.pinfold.QuotaExceededException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.OpType;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Emptying a queue, with clocks and races. */
class PurgeInSimulationTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    @SimulatedTest(members = 1)
    void ageCountsByTheLeadersClockFromThePutTheDueTimeOrTheDeath(
            SimulatedEnsemble ensemble, PinfoldClient client, PinfoldClient operator) throws Exception {
        WorkQueue<String> queue = open(client);
        queue.putAll(List.of("dies early", "dies late", "old"));
        queue.put("long due", PutOptions.DEFAULT.withDelay(Duration.ofSeconds(30)));
        queue.put("just due", PutOptions.DEFAULT.withDelay(Duration.ofSeconds(90)));
        queue.put("not due", PutOptions.DEFAULT.withDelay(Duration.ofDays(1)));
        queue.take().reject("broken");
        ensemble.advance(MINUTE.multipliedBy(2));
        queue.take().reject("broken");
        queue.put("young");
        ensemble.faults().setWallClockForward(operator, Clocks.lag(operator).plusDays(2));

        assertEquals(2, open(operator).purge(MINUTE));
        assertEquals(1, open(operator).deadLetters().purge(MINUTE));

        assertEquals(List.of("just due", "young"), QueueContract.drain(queue));
        assertEquals(List.of("dies late"), QueueContract.drain(queue.deadLetters()));
        assertEquals(0, queue.purge(Duration.ZERO));
    }

    @SimulatedTest(members = 1)
    void purgeDoesNotReleaseTheLaterItemsOfAKey(PinfoldClient client, PinfoldClient worker) throws Exception {
        WorkQueue<String> queue =
                WorkQueue.builder(client, "/queue", Codec.TEXT).bucketSize(100).build();
        PutOptions key = PutOptions.DEFAULT.withKey("key");
        queue.put("first", key.withDelay(Duration.ofDays(1)));
        queue.putAll(Collections.nCopies(200, "same bucket"), key);
        queue.put("next bucket", key);
        CompletableFuture<Delivery<String>> taken = open(worker).takeAsync();

        assertEquals(202, queue.purge());
        assertFalse(taken.isDone());
    }

    @SimulatedTest(seeds = 10)
    @Tag("slow")
    void everyItemGoesToAConsumerOrToOneOfTwoPurges(
            SimulatedEnsemble ensemble, PinfoldClient client, PinfoldClient rival, PinfoldClient worker)
            throws Exception {
        WorkQueue<String> queue = open(client);
        for (int i = 0; i < 150; i++) {
            queue.put("item", PutOptions.DEFAULT.withDedupKey("item-" + i));
        }
        List<String> handled = new ArrayList<>();
        open(worker).consume(2, item -> handled.add(item.id()));
        var _ = ensemble.faults().dropReplyOf(client, OpType.MULTI).oneOf(3, ensemble.seed());
        CompletableFuture<Integer> byRival = new CompletableFuture<>();
        ensemble.start("rival", () -> byRival.complete(open(rival).purge()));

        int removed = queue.purge() + ensemble.await(byRival);

        ensemble.until(() -> queue.size() == 0);
        assertEquals(150, removed + handled.size());
        assertEquals(List.of(), client.children("/queue/dedup"));
    }

    @SimulatedTest(members = 1)
    void purgeWorksOnAFullDiskUnlessItNeedsTheTime(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        open(client).put("item");
        ensemble.faults().setDiskFull(1, true);

        assertThrows(QuotaExceededException.class, () -> open(client).purge(Duration.ZERO));
        assertEquals(1, open(client).purge());
    }

    /** The number says which deletion loses its reply; the last one is never reached. */
    @ParameterizedTest
    @ValueSource(ints = {1, 4, 8, 10, 50, 100_000})
    @Tag("slow")
    void deletingAPausedQueueDeliversNothing(int lostReply) throws Exception {
        SimulatedEnsemble.run(1, 1, ensemble -> {
            PinfoldClient operator = ensemble.client("operator");
            open(operator).putAll(Collections.nCopies(200, "wrong"));
            open(operator).pause();
            List<String> handled = new ArrayList<>();
            open(ensemble.client("worker")).consume(4, item -> handled.add(item.id()));
            ensemble.advance(Duration.ofSeconds(1));
            var _ = ensemble.faults().dropReplyOf(operator, OpType.DELETE).nth(lostReply);

            operator.deleteRecursively("/queue");

            ensemble.advance(Duration.ofSeconds(5));
            assertEquals(List.of(), handled);
        });
    }

    private static WorkQueue<String> open(PinfoldClient client) {
        return WorkQueue.at(client, "/queue", Codec.TEXT);
    }
}

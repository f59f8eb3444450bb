package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.OpType;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A postponed delivery does not count. */
class PostponeTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration DELAY = Duration.ofSeconds(5);
    private static final PutOptions KEY = PutOptions.DEFAULT.withKey("tenant");

    @SimulatedTest(members = 1)
    void lastDeliveryIsPostponedAcrossDeploymentsWithAllItsProperties(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        WorkQueue<String> queue = builder(client).build();
        String id = queue.put("first", KEY.withDedupKey("once")).id();
        queue.put("second", KEY);
        Duration start = ensemble.elapsed();

        for (int round = 0; round < 3; round++) {
            try (PinfoldClient consumer = ensemble.client("consumer-" + round)) {
                Delivery<String> item =
                        builder(consumer).maxDeliveries(1).build().take();
                assertEquals(List.of("first", id, 1), List.of(item.item(), item.id(), item.count()));
                assertEquals(5L * round, ensemble.elapsed().minus(start).toSeconds());
                item.postpone(DELAY);
            }
        }

        assertEquals(new Receipt(id, true), queue.put("again", KEY.withDedupKey("once")));
        assertEquals(List.of(), queue.inspect().claims());
    }

    @SimulatedTest(members = 1)
    void earlierFailuresStay(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue =
                builder(client).redeliveryPause(Duration.ofMinutes(2)).build();
        queue.put("mail");
        List<Integer> counts = new ArrayList<>();

        queue.consume(1, mail -> {
            counts.add(mail.count());
            if (mail.count() > 1) {
                mail.postpone(DELAY);
            }
            throw new IllegalStateException("down");
        });
        ensemble.advance(Duration.ofSeconds(132));

        assertEquals(List.of(1, 2, 2, 2), counts);
        assertEquals(
                Optional.of("java.lang.IllegalStateException: down"),
                queue.list().findFirst().orElseThrow().reason());
    }

    @SimulatedTest(members = 1)
    void lostReplyDoesNotMakeTheDeliveryCount(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = builder(client).build();
        queue.put("mail");

        for (int nth = 1; nth <= 2; nth++) {
            Delivery<String> mail = queue.take();
            assertEquals(1, mail.count());
            var lost = ensemble.faults().dropReplyOf(client, OpType.MULTI).nth(nth);
            mail.postpone(DELAY);
            ensemble.await(lost);
        }

        assertEquals(1, queue.take().count());
    }

    @SimulatedTest(members = 1)
    void delayThatCannotBeStoredAppliesToAllWorkersOfOneQueueObject(
            SimulatedEnsemble ensemble, PinfoldClient client, PinfoldClient other) throws Exception {
        WorkQueue<String> queue = builder(client).build();
        queue.put("mail");
        queue.take().reject("bounced");
        WorkQueue<String> letters = queue.deadLetters();
        Delivery<String> letter = letters.take();
        List<Integer> counts = new ArrayList<>();
        letters.consumeBatches(1, 10, batch -> counts.add(batch.getFirst().count()));

        letter.postpone(DELAY);

        assertTrue(letters.take(SECOND).isEmpty());
        assertEquals(List.of(), counts);
        Delivery<String> elsewhere = builder(other).build().deadLetters().take();
        assertEquals(List.of(1, Optional.of("bounced")), List.of(elsewhere.count(), elsewhere.reason()));
        elsewhere.nack();
        ensemble.advance(DELAY);
        assertEquals(List.of(2), counts);
    }

    @SimulatedTest(members = 1)
    void delayIsBoundedAndHasNoEffectAfterTheEnd(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = builder(client).build();
        queue.put("mail");
        queue.take().postpone(Duration.ofDays(-1));
        Delivery<String> failed = queue.take(SECOND).orElseThrow();
        failed.nack();
        failed.postpone(DELAY);

        Delivery<String> mail = queue.take(SECOND).orElseThrow();
        assertEquals(2, mail.count());
        mail.postpone(ChronoUnit.FOREVER.getDuration());
        ensemble.advance(SECOND);

        QueuedItem<String> waiting = queue.list().findFirst().orElseThrow();
        assertEquals(30, Duration.between(waiting.putAt(), waiting.dueAt()).toDays());
    }

    private static WorkQueueBuilder<String> builder(PinfoldClient client) {
        return WorkQueue.builder(client, "/mails", Codec.TEXT);
    }
}

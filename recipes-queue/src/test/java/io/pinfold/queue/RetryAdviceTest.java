package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;

/** The webhook sender of the manual's page on retries. Each item is the HTTP status with which its receiver answers. */
@Tag("slow")
class RetryAdviceTest {
    private final List<String> posted = new ArrayList<>();
    private final Random random = new Random(1);

    private int post(String hook) {
        posted.add(hook);
        return Integer.parseInt(hook);
    }

    private WorkQueue<String> send(SimulatedEnsemble ensemble, String item) throws InterruptedException {
        PinfoldClient client = ensemble.client("sender");
        WorkQueue<String> hooks = WorkQueue.builder(client, "/queues/hooks", Codec.TEXT)
                .redeliveryPause(Duration.ofMinutes(2), Duration.ofHours(1))
                .maxDeliveries(32)
                .build();
        Handler.Throwing<String> sender = hook -> {
            int status = post(hook.item());
            if (status == 410) {
                hook.reject("The subscription has ended"); // makes the item a dead letter
            } else if (status == 429) {
                long seconds = 120L << Math.min(hook.count() - 1, 5); // from 2 to 64 minutes
                hook.nack(Duration.ofSeconds(seconds + random.nextLong(seconds / 2))); // adds up to 50% of jitter
            } else if (status >= 300) {
                throw new IOException("HTTP " + status); // uses the queue's retry delay
            }
        };
        hooks.put(item);
        hooks.consume(4, task -> ensemble.start(client, "handler", task::run), sender);
        ensemble.advance(Duration.ofSeconds(110));
        assertEquals(List.of(item), posted);
        return hooks;
    }

    @SimulatedTest(members = 1)
    void acceptedWebhookIsRemoved(SimulatedEnsemble ensemble) throws Exception {
        WorkQueue<String> hooks = send(ensemble, "200");

        assertEquals(0, hooks.size());
        assertEquals(0, hooks.deadLetters().size());
    }

    @SimulatedTest(members = 1)
    void rejectedWebhookIsADeadLetterAtOnce(SimulatedEnsemble ensemble) throws Exception {
        WorkQueue<String> hooks = send(ensemble, "410");

        assertEquals(0, hooks.size());
        try (Delivery<String> letter = hooks.deadLetters().take()) {
            assertEquals(Optional.of("The subscription has ended"), letter.reason());
        }
    }

    @SimulatedTest(members = 1)
    void handlerThatReturnsAfterANackKeepsItsItem(SimulatedEnsemble ensemble) throws Exception {
        assertRetryDelayIsStored(send(ensemble, "429"));

        ensemble.advance(Duration.ofSeconds(80)); // the first retry delay is 2 to 3 minutes
        assertEquals(2, posted.size());
        ensemble.advance(Duration.ofSeconds(160)); // the second one is 4 to 6 minutes
        assertEquals(2, posted.size());
        ensemble.advance(Duration.ofSeconds(200));
        assertEquals(3, posted.size());
    }

    @SimulatedTest(members = 1)
    void firstRetryDelayOfAFailedWebhookIsStored(SimulatedEnsemble ensemble) throws Exception {
        WorkQueue<String> hooks = send(ensemble, "503");
        assertRetryDelayIsStored(hooks);

        assertEquals(0, hooks.retryDeadLetters());
        assertEquals(1, hooks.retryNow());
        ensemble.advance(Duration.ofSeconds(2));
        assertEquals(2, posted.size());
    }

    private static void assertRetryDelayIsStored(WorkQueue<String> hooks) {
        QueueView view = hooks.inspect();
        assertEquals(1, view.delayed());
        assertTrue(view.claims().isEmpty(), view::toString);
    }
}

package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.ClientObserver;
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
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;

/** Polling consumers store the delays of a whole backlog. {@code -Dpinfold.items=100000} measures a larger one. */
@Tag("slow")
class StoredRetryBacklogTest implements ClientObserver {
    private static final Duration HANDLING = Duration.ofMillis(10);

    private final List<String> handled = new ArrayList<>();
    private int requests;

    @Override
    public void called(Call call) {
        requests++;
    }

    /** A claim takes two requests, and storing the delay takes three. */
    @SimulatedTest(members = 1)
    void failedItemsCostAConstantNumberOfRequestsAndLeaveNoClaims(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        int items = Integer.getInteger("pinfold.items", 2_000);
        WorkQueue<String> queue = open(client);
        for (int i = 0; i < items; i += 100) {
            queue.putAll(Collections.nCopies(100, "item"));
        }
        IntStream.range(0, 3).forEach(i -> failEachItem(ensemble, "consumer-" + i));

        ensemble.until(() -> handled.size() == items);
        ensemble.advance(Duration.ofSeconds(1));

        assertTrue(requests <= 7 * items, () -> requests + " requests");
        QueueView view = queue.inspect();
        assertEquals(List.of(items, items, List.of()), List.of(view.size(), view.delayed(), view.claims()));
    }

    /** The second items are urgent, so a consumer that has forgotten a first one takes its successor next. */
    @SimulatedTest(members = 1)
    void noItemOvertakesARenamedOneDespiteLostReplies(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        int keys = 2_000;
        WorkQueue<String> queue = open(client);
        ensemble.await(CompletableFuture.allOf(IntStream.range(0, 2 * keys)
                .mapToObj(i -> queue.putAsync(
                        i < keys ? "first" : "second",
                        PutOptions.DEFAULT.withKey("k" + i % keys).withPriority(i < keys ? 500 : 0)))
                .toArray(CompletableFuture<?>[]::new)));
        List<PinfoldClient> consumers = IntStream.range(0, 6)
                .mapToObj(i -> failEachItem(ensemble, "consumer-" + i))
                .toList();
        consumers.subList(0, 3).forEach(consumer -> keepDropping(ensemble, consumer, 150));

        ensemble.until(() -> handled.size() >= keys);

        assertEquals(0, Collections.frequency(handled, "second"));
    }

    private static void keepDropping(SimulatedEnsemble ensemble, PinfoldClient consumer, int nth) {
        var _ = ensemble.faults()
                .dropReplyOf(consumer, OpType.MULTI)
                .nth(nth)
                .thenRun(() -> keepDropping(ensemble, consumer, 10));
    }

    private PinfoldClient failEachItem(SimulatedEnsemble ensemble, String name) {
        PinfoldClient client = ensemble.client(name, builder -> builder.observer(this));
        var _ = open(client).consume(4, task -> client.runtime().schedule(HANDLING, task), delivery -> {
            handled.add(delivery.item());
            delivery.nack(Duration.ofHours(1));
        });
        return client;
    }

    private static WorkQueue<String> open(PinfoldClient client) {
        return WorkQueue.builder(client, "/queue", Codec.TEXT).maxItems(0).build();
    }
}

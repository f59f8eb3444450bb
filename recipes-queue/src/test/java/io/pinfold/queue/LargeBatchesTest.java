package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;

/** Each item is delivered once and in order, even if a call exceeds the batches, windows and buckets of the queue. */
@Tag("slow")
class LargeBatchesTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    /** A transaction puts 64 items, a batch claims 64 at a time, and a bucket holds 1,000. */
    @SimulatedTest(members = 1)
    void burstOfPutsIsTakenInOneBatch(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = open(client);
        List<String> items = items(1_100, 0);

        awaitAll(ensemble, items, queue::putAsync);

        assertTakes(items, ensemble, queue);
        assertEquals(0, queue.size());
    }

    /** A transaction of several items has at most 256 KiB. */
    @SimulatedTest(members = 1)
    void largeItemsAreDeliveredAgainAfterTheirRejection(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        assertRetriesDeadLetters(items(12, 100_000), ensemble, open(client));
    }

    /** Dead letters are retried in batches of 64. */
    @SimulatedTest(members = 1)
    void manyItemsAreDeliveredAgainAfterTheirRejection(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        assertRetriesDeadLetters(items(150, 0), ensemble, open(client));
    }

    /** A consumer follows the successors of 256 acknowledgements, and examines the further ones only once. */
    @SimulatedTest(members = 1)
    void eachOfManyKeysHasOneItemInDelivery(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = open(client);
        List<String> keys = items(300, 0);
        List<String> rounds = List.of("first of ", "second of ");
        for (String round : rounds) {
            awaitAll(ensemble, keys, key -> queue.putAsync(round + key, PutOptions.DEFAULT.withKey(key)));
        }

        for (String round : rounds) {
            assertTakes(keys.stream().map(key -> round + key).toList(), ensemble, queue);
        }
        assertEquals(0, queue.size());
    }

    /** A subscription claims 64 items at a time. */
    @SimulatedTest(members = 1)
    void subscriberGetsExactlyAsManyItemsAsItRequests(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        WorkQueue<String> queue = open(client);
        List<String> items = items(200, 0);
        awaitAll(ensemble, items, queue::putAsync);
        List<Object> signals = new ArrayList<>();

        queue.deliveries().subscribe(new Flow.Subscriber<>() {
            @Override
            public void onSubscribe(Flow.Subscription subscription) {
                subscription.request(150);
            }

            @Override
            public void onNext(Delivery<String> delivery) {
                signals.add(delivery.item());
            }

            @Override
            public void onError(Throwable failure) {
                signals.add(failure);
            }

            @Override
            public void onComplete() {
                signals.add("complete");
            }
        });
        ensemble.advance(SECOND.multipliedBy(5));

        assertEquals(items.subList(0, 150), signals);
        assertTakes(items.subList(150, 200), ensemble, queue);
    }

    private static void assertRetriesDeadLetters(
            List<String> items, SimulatedEnsemble ensemble, WorkQueue<String> queue) throws Exception {
        awaitAll(ensemble, items, queue::putAsync);
        for (Delivery<String> delivery : takeAll(items, ensemble, queue)) {
            delivery.reject("The recipient is unknown");
        }

        assertEquals(items.size(), queue.retryDeadLetters(), "retried items");

        assertTakes(items, ensemble, queue);
        assertEquals(0, queue.deadLetters().size());
    }

    /** Takes all available items, and acknowledges them at the same time. */
    private static void assertTakes(List<String> expected, SimulatedEnsemble ensemble, WorkQueue<String> queue)
            throws Exception {
        awaitAll(ensemble, takeAll(expected, ensemble, queue), Delivery::ackAsync);
    }

    private static List<Delivery<String>> takeAll(
            List<String> expected, SimulatedEnsemble ensemble, WorkQueue<String> queue) throws Exception {
        ensemble.advance(SECOND);
        List<Delivery<String>> taken = queue.take(10_000, SECOND);
        assertIterableEquals(expected, taken.stream().map(Delivery::item).toList(), "deliveries");
        return taken;
    }

    private static <T> void awaitAll(
            SimulatedEnsemble ensemble, List<T> arguments, Function<T, CompletableFuture<?>> call) throws Exception {
        ensemble.await(CompletableFuture.allOf(arguments.stream().map(call).toArray(CompletableFuture<?>[]::new)));
    }

    private static List<String> items(int count, int padding) {
        return IntStream.range(0, count).mapToObj(i -> i + "x".repeat(padding)).toList();
    }

    private static WorkQueue<String> open(PinfoldClient client) {
        return WorkQueue.at(client, "/queue", Codec.TEXT);
    }
}

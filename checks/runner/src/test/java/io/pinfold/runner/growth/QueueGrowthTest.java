package io.pinfold.runner.growth;

import static io.pinfold.runner.growth.Growth.constant;
import static io.pinfold.runner.growth.Growth.growing;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.ClientRuntime;
import io.pinfold.client.RecipeClient;
import io.pinfold.framework.Codec;
import io.pinfold.queue.CancelResult;
import io.pinfold.queue.PutOptions;
import io.pinfold.queue.Receipt;
import io.pinfold.queue.WorkQueue;
import io.pinfold.queue.WorkQueueBuilder;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.parallel.Isolated;

/** The cost of a queue's operations with ten times as many items, keys or buckets. */
@Tag("slow")
@Isolated("counts the allocations of all threads")
class QueueGrowthTest {
    private static final PutOptions REMINDER = PutOptions.DEFAULT.withDelay(Duration.ofDays(7));

    @TestFactory
    List<DynamicTest> everydayOperationsDoNotGrow() {
        return List.of(
                constant("put, take and ack, by items", 300, (crowd, items) -> cycle(backlog(crowd, items))),
                constant("put, take and ack, by keys", 300, (crowd, keys) -> {
                    WorkQueue<String> queue = queue(crowd).build();
                    fill(queue, keys, key -> PutOptions.DEFAULT.withKey("key-" + key));
                    return () -> {
                        var delivery = queue.take();
                        queue.put(
                                "item",
                                PutOptions.DEFAULT.withKey(delivery.key().orElseThrow()));
                        delivery.ack();
                    };
                }),
                constant("put, take and ack, by buckets", 20, (crowd, buckets) -> cycle(scattered(crowd, buckets))),
                constant("take and close, by items", 300, (crowd, items) -> {
                    WorkQueue<String> queue = queue(crowd).maxDeliveries(0).build();
                    fill(queue, items, item -> PutOptions.DEFAULT);
                    return () -> queue.take().closeAsync().join();
                }),
                constant("take and reject, by items", 300, (crowd, items) -> {
                    WorkQueue<String> queue = backlog(crowd, items);
                    return () -> queue.take().reject("invalid");
                }),
                constant("tryTake without a due item, by buckets", 20, (crowd, buckets) -> {
                    WorkQueue<String> queue = scattered(crowd, buckets);
                    return () -> assertTrue(queue.tryTake().isEmpty());
                }),
                constant("an occasional put, by buckets", 20, (crowd, buckets) -> {
                    scattered(crowd, buckets);
                    return occasionalPut(crowd, builder -> builder);
                }),
                constant("a duplicate put, by items", 400, (crowd, items) -> {
                    WorkQueue<String> queue = withDedupKeys(crowd, items);
                    return () ->
                            assertTrue(queue.put("again", dedupKey(items / 2)).duplicate());
                }),
                constant("cancelByDedupKey, by items", 400, (crowd, items) -> {
                    WorkQueue<String> queue = withDedupKeys(crowd, items);
                    var keys = IntStream.range(items / 2, items).iterator();
                    return () -> assertEquals(CancelResult.CANCELLED, queue.cancelByDedupKey("order-" + keys.next()));
                }),
                constant("forty concurrent cancellations, by items", 15, (crowd, items) -> {
                    WorkQueue<String> queue = backlog(crowd, items);
                    return () -> queue.putAll(Collections.nCopies(40, "item")).stream()
                            .map(receipt -> queue.cancelAsync(receipt.id()))
                            .toList()
                            .forEach(result -> assertEquals(CancelResult.CANCELLED, result.join()));
                }));
    }

    @TestFactory
    List<DynamicTest> listedOperationsGrow() {
        return List.of(
                growing("size", "it reads every bucket", 5, (crowd, buckets) -> scattered(crowd, buckets)::size),
                growing("inspect", "it lists every item", 50, (crowd, items) -> backlog(crowd, items)::inspect),
                growing("a single cancel", "an ID does not name its bucket", 50, (crowd, items) -> {
                    WorkQueue<String> queue = backlog(crowd, items);
                    return () -> queue.cancel(queue.put("item").id());
                }),
                growing("a search by dedup key", "it lists the names of the buckets", 20, (crowd, buckets) -> {
                    WorkQueue<String> queue = scattered(crowd, buckets);
                    return () -> queue.put("again", dedupKey(0));
                }),
                growing("a put that opens a bucket", "it lists the names of the buckets", 50, (crowd, buckets) -> {
                    scattered(crowd, buckets);
                    WorkQueue<String> queue = queue(crowd).bucketSize(1).build();
                    return () -> queue.put("item");
                }),
                growing("a put with maxBytes", "it weighs a sample of all items", 20, (crowd, items) -> {
                    backlog(crowd, items);
                    return occasionalPut(crowd, builder -> builder.maxBytes(1_000_000));
                }),
                growing("a put above half the capacity", "it counts exactly", 10, (crowd, buckets) -> {
                    scattered(crowd, buckets);
                    fill(queue(crowd).build(), 200, item -> REMINDER);
                    return occasionalPut(crowd, builder -> builder.maxItems(400));
                }),
                growing("the first take", "a consumer loads the names of all items", 50, (crowd, items) -> {
                    fill(queue(crowd).build(), items, item -> REMINDER);
                    return () -> {
                        try (WorkQueue<String> queue = queue(crowd).build()) {
                            assertTrue(queue.tryTake().isEmpty());
                        }
                    };
                }));
    }

    /** The property {@code pinfold.purge.items} sets the larger size. */
    @Test
    void purgeIsLinear() throws Throwable {
        int items = Integer.getInteger("pinfold.purge.items", 10_000);
        Cost usual = costOfPurgePerItem(items / 10);
        Cost large = costOfPurgePerItem(items);

        assertTrue(large.isAtMostTwice(usual), large + " instead of " + usual);
    }

    private static Cost costOfPurgePerItem(int items) throws Throwable {
        try (Crowd crowd = new Crowd()) {
            WorkQueue<String> queue = queue(crowd).maxItems(0).build();
            fill(queue, items, QueueGrowthTest::dedupKey);
            var _ = WorkQueue.at(crowd.client(1), "/queue", Codec.TEXT).takeAsync(); // an idle consumer
            long start = System.nanoTime();
            Cost all = crowd.measure(() -> assertEquals(items, queue.purge()), 1);
            Cost each = new Cost(all.requests() / items, all.bytes() / items, all.allocated() / items);
            System.out.println("purge of " + items + " items in "
                    + Duration.ofNanos(System.nanoTime() - start).toMillis() + " ms, each: " + each);
            return each;
        }
    }

    private static Executable cycle(WorkQueue<String> queue) {
        return () -> {
            queue.put("item");
            queue.take().ack();
        };
    }

    /** {@return a put that has to check the size, because the producer's clock skips two seconds before it} */
    private static Executable occasionalPut(Crowd crowd, UnaryOperator<WorkQueueBuilder<String>> settings) {
        AtomicLong skippedNanos = new AtomicLong();
        RecipeClient real = crowd.client(0);
        ClientRuntime runtime = override(
                ClientRuntime.class,
                real.runtime(),
                "nanoTime",
                () -> real.runtime().nanoTime() + skippedNanos.get());
        RecipeClient client = override(RecipeClient.class, real, "runtime", () -> runtime);
        WorkQueue<String> queue =
                settings.apply(WorkQueue.builder(client, "/queue", Codec.TEXT)).build();
        return () -> {
            skippedNanos.addAndGet(Duration.ofSeconds(2).toNanos());
            queue.put("item");
        };
    }

    private static <T> T override(Class<T> type, T real, String getter, Supplier<?> value) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                real.getClass().getInterfaces(),
                (proxy, method, arguments) ->
                        method.getName().equals(getter) ? value.get() : method.invoke(real, arguments)));
    }

    private static WorkQueue<String> backlog(Crowd crowd, int items) {
        WorkQueue<String> queue = queue(crowd).build();
        fill(queue, items, item -> PutOptions.DEFAULT);
        return queue;
    }

    /** {@return a queue in which each reminder keeps a bucket alive} */
    private static WorkQueue<String> scattered(Crowd crowd, int buckets) throws InterruptedException {
        try (WorkQueue<String> earlier = queue(crowd).bucketSize(1).build()) {
            for (int i = 0; i < buckets; i++) {
                earlier.put("reminder", dedupKey(i));
            }
        }
        return queue(crowd).build();
    }

    /** {@return a queue with a hundred items in each bucket} */
    private static WorkQueue<String> withDedupKeys(Crowd crowd, int items) {
        WorkQueue<String> queue = queue(crowd).bucketSize(100).build();
        for (int first = 0; first < items; first += 100) {
            int offset = first;
            fill(queue, 100, item -> dedupKey(offset + item));
        }
        return queue;
    }

    private static PutOptions dedupKey(int order) {
        return REMINDER.withDedupKey("order-" + order);
    }

    private static void fill(WorkQueue<String> queue, int items, IntFunction<PutOptions> options) {
        List<CompletableFuture<Receipt>> puts = IntStream.range(0, items)
                .mapToObj(item -> queue.putAsync("item", options.apply(item)))
                .toList();
        puts.forEach(CompletableFuture::join);
    }

    private static WorkQueueBuilder<String> queue(Crowd crowd) {
        return WorkQueue.builder(crowd.client(0), "/queue", Codec.TEXT);
    }
}

package io.pinfold.benchmarks;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.queue.PutOptions;
import io.pinfold.queue.WorkQueue;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;

/**
 * Drains a queue as an application would: handlers take time, some keys are much busier than others, and some deliveries
 * fail. The other libraries have no keys. The name of each row has the rate that the handlers and the keys allow.
 */
final class KeyedQueueTrial implements Trial {
    private static final int KEYS = 1_000;
    private static final int CONSUMERS = 4;
    private static final int WORKERS = 8;
    /** The duration of a handler, and also the pause after a failure. */
    private static final Duration HANDLING = Duration.ofMillis(10);

    private final List<PinfoldClient> clients = new ArrayList<>();
    private final List<WorkQueue<Integer>> queues = new ArrayList<>();
    private final int items;

    static void measure(Comparison comparison) throws IOException, InterruptedException {
        row(comparison, 10_000, 0.5);
        row(comparison, 3_000, 1);
    }

    private static void row(Comparison comparison, int items, double skew) throws IOException, InterruptedException {
        int[] keys = zipfKeys(items, skew);
        comparison.row(
                "realistic queue: Zipf " + skew + ", at most " + maxItemsPerSecond(keys) + " items/s",
                Map.of(Library.PINFOLD, (servers, path) -> new KeyedQueueTrial(servers, path, keys)));
    }

    private static int[] zipfKeys(int items, double exponent) {
        double[] cumulative = IntStream.rangeClosed(1, KEYS)
                .mapToDouble(rank -> Math.pow(rank, -exponent))
                .toArray();
        Arrays.parallelPrefix(cumulative, Double::sum);
        return new Random(1)
                .doubles(items, 0, cumulative[KEYS - 1])
                .mapToInt(point -> Arrays.binarySearch(cumulative, point))
                .map(index -> index < 0 ? -index - 1 : index)
                .toArray();
    }

    /** Either all workers are always busy, or the busiest key is. A failure blocks its key during the pause too. */
    private static long maxItemsPerSecond(int[] keys) {
        int[] periodsByKey = new int[KEYS];
        double deliveries = 0;
        for (int item = 0; item < keys.length; item++) {
            periodsByKey[keys[item]] += failsOnce(item) ? 3 : 1;
            deliveries += failsOnce(item) ? 2 : 1;
        }
        double periods = Math.max(
                deliveries / (CONSUMERS * WORKERS),
                Arrays.stream(periodsByKey).max().orElseThrow());
        return Math.round(keys.length * 1_000 / (periods * HANDLING.toMillis()));
    }

    private static boolean failsOnce(int item) {
        return item % 100 == 0;
    }

    private KeyedQueueTrial(String servers, String path, int[] keys) {
        this.items = keys.length;
        for (int i = 0; i < CONSUMERS; i++) {
            clients.add(Connected.pinfold(servers));
            queues.add(WorkQueue.builder(clients.get(i), path, Codec.INT_TEXT)
                    .maxItems(0)
                    .redeliveryPause(HANDLING)
                    .build());
        }
        IntStream.range(0, items)
                .mapToObj(item -> queues.get(0).putAsync(item, PutOptions.DEFAULT.withKey("key-" + keys[item])))
                .toList()
                .forEach(CompletableFuture::join);
    }

    @Override
    public void run(Round round) throws InterruptedException {
        CountDownLatch handled = new CountDownLatch(items);
        long start = System.nanoTime();
        for (WorkQueue<Integer> queue : queues) {
            queue.consume(WORKERS, delivery -> {
                Thread.sleep(HANDLING.toMillis());
                if (failsOnce(delivery.item()) && delivery.count() == 1) {
                    throw new IOException("The benchmark fails this delivery");
                }
                handled.countDown();
            });
        }
        handled.await();
        round.record(System.nanoTime() - start, items);
    }

    @Override
    public void close() {
        clients.forEach(PinfoldClient::close);
    }
}

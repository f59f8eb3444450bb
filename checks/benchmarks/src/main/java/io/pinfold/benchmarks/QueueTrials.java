package io.pinfold.benchmarks;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.queue.PutOptions;
import io.pinfold.queue.WorkQueue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.queue.DistributedQueue;
import org.apache.curator.framework.recipes.queue.QueueBuilder;
import org.apache.curator.framework.recipes.queue.QueueConsumer;
import org.apache.curator.framework.recipes.queue.QueueSerializer;
import org.apache.curator.framework.state.ConnectionState;
import org.jspecify.annotations.Nullable;

/**
 * The throughput of queues of Pinfold and Curator, on both servers: each item is put, claimed and acknowledged without
 * any work.
 */
final class QueueTrials {
    private static final int ITEMS = 2000;
    private static final String PAYLOAD = "x".repeat(100);

    private QueueTrials() {}

    static void measure(Comparison comparison) throws IOException, InterruptedException {
        row(comparison, 1, 1, "1 producer, 1 consumer with 1 in hand");
        row(comparison, 1, 4, "1 producer, 1 consumer with 4 in hand");
        row(comparison, 10, 4, "10 producers, 10 consumers with 4 in hand");
        row(comparison, 100, 1, "100 producers, 100 consumers with 1 in hand");
    }

    /** By default, Curator's consumers hold one item at a time. */
    private static void row(Comparison comparison, int each, int inHand, String who)
            throws IOException, InterruptedException {
        comparison.row(
                "queue: an item, " + who,
                Map.of(
                        Library.PINFOLD,
                        (servers, path) -> new Pinfold(servers, path, each, inHand, ITEMS),
                        Library.CURATOR,
                        (servers, path) -> new Curator(servers, path, each, ITEMS)));
    }

    /** Producers and consumers, each with its own client. */
    private static final class Pinfold implements Trial {
        private final List<PinfoldClient> clients = new ArrayList<>();
        private final List<WorkQueue<String>> queues = new ArrayList<>();
        private final int each;
        private final int inHand;
        private final int items;

        Pinfold(String servers, String path, int each, int inHand, int items) throws InterruptedException {
            this.each = each;
            this.inHand = inHand;
            this.items = items;
            for (int i = 0; i < 2 * each; i++) {
                PinfoldClient client = Connected.pinfold(servers);
                clients.add(client);
                queues.add(
                        WorkQueue.builder(client, path, Codec.TEXT).maxItems(0).build());
            }
            queues.get(0).put(PAYLOAD);
            queues.get(0).take().ack();
        }

        @Override
        public void run(Round round) throws InterruptedException {
            CountDownLatch handled = new CountDownLatch(items);
            long start = System.nanoTime();
            for (WorkQueue<String> queue : queues.subList(each, 2 * each)) {
                for (int i = 0; i < inHand; i++) {
                    next(queue, handled);
                }
            }
            for (int i = 0; i < items; i++) {
                var _ = queues.get(i % each).putAsync(PAYLOAD, PutOptions.DEFAULT);
            }
            handled.await();
            round.record(System.nanoTime() - start, items);
        }

        private static void next(WorkQueue<String> queue, CountDownLatch handled) {
            var _ = queue.takeAsync()
                    .thenCompose(delivery -> delivery.ackAsync().thenRun(() -> {
                        handled.countDown();
                        next(queue, handled);
                    }));
        }

        @Override
        public void close() {
            queues.forEach(WorkQueue::close);
            clients.forEach(PinfoldClient::close);
        }
    }

    private static final class Curator implements Trial {
        private final List<CuratorFramework> clients = new ArrayList<>();
        private final List<CuratorFramework> consumers = new ArrayList<>();
        private final List<DistributedQueue<String>> producers = new ArrayList<>();
        private final CountDownLatch handled;
        private final String path;
        private final int each;
        private final int items;

        Curator(String servers, String path, int each, int items) throws Exception {
            this.path = path;
            this.each = each;
            this.items = items;
            this.handled = new CountDownLatch(items);
            for (int i = 0; i < each; i++) {
                producers.add(queue(Connected.curator(servers), null));
                consumers.add(Connected.curator(servers));
            }
        }

        @Override
        public void run(Round round) throws Exception {
            long start = System.nanoTime();
            for (CuratorFramework consumer : consumers) {
                queue(consumer, new Handling(handled::countDown));
            }
            for (int i = 0; i < items; i++) {
                producers.get(i % each).put(PAYLOAD);
            }
            handled.await();
            round.record(System.nanoTime() - start, items);
        }

        private DistributedQueue<String> queue(CuratorFramework client, @Nullable Handling consumer) throws Exception {
            clients.add(client);
            QueueBuilder<String> builder = QueueBuilder.builder(client, consumer, new Texts(), path);
            DistributedQueue<String> queue = builder.lockPath(path + "-locks").buildQueue();
            queue.start();
            return queue;
        }

        @Override
        public void close() {
            ConcurrentClose.all(clients, CuratorFramework::close);
        }
    }

    record Handling(Runnable handler) implements QueueConsumer<String> {
        @Override
        public void consumeMessage(String message) {
            handler.run();
        }

        @Override
        public void stateChanged(CuratorFramework client, ConnectionState state) {}
    }

    static final class Texts implements QueueSerializer<String> {
        @Override
        public byte[] serialize(String item) {
            return item.getBytes(UTF_8);
        }

        @Override
        public String deserialize(byte[] bytes) {
            return new String(bytes, UTF_8);
        }
    }
}

package io.pinfold.benchmarks;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.queue.WorkQueue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.queue.DistributedQueue;
import org.apache.curator.framework.recipes.queue.QueueBuilder;
import org.apache.curator.retry.RetryOneTime;

/**
 * An occasional put into a queue without a capacity, as Curator's is, until the server has answered. The link is so slow that
 * the duration shows the number of round trips. The default capacity costs a second one.
 */
final class IdlePutTrial implements Trial {
    private static final Duration ROUND_TRIP = Duration.ofMillis(100);
    private static final Duration IDLE = Duration.ofMillis(1100);
    private static final int PUTS = 3;
    private static final String PAYLOAD = "x".repeat(100);

    private record Producer(Callable<?> put, Runnable close) {}

    private interface Connector {
        Producer connect(String servers, String path) throws Exception;
    }

    private final SlowLink link = new SlowLink();
    private final Producer producer;

    private IdlePutTrial(Connector library, String servers, String path) throws Exception {
        int port = link.open(Integer.parseInt(servers.substring(servers.lastIndexOf(':') + 1)), 0);
        producer = library.connect("127.0.0.1:" + port, path);
        producer.put().call();
        link.set(ROUND_TRIP, 0, false);
    }

    static void measure(Comparison comparison) throws IOException, InterruptedException {
        comparison.row(
                "idle queue: a put after a second, with a round trip of " + ROUND_TRIP.toMillis() + " ms",
                Map.of(
                        Library.PINFOLD, (servers, path) -> new IdlePutTrial(IdlePutTrial::pinfold, servers, path),
                        Library.CURATOR, (servers, path) -> new IdlePutTrial(IdlePutTrial::curator, servers, path)));
    }

    private static Producer pinfold(String servers, String path) {
        PinfoldClient client = Connected.pinfold(servers);
        WorkQueue<String> queue =
                WorkQueue.builder(client, path, Codec.TEXT).maxItems(0).build();
        return new Producer(() -> queue.put(PAYLOAD), client::close);
    }

    private static Producer curator(String servers, String path) throws Exception {
        CuratorFramework client = Connected.curator(CuratorFrameworkFactory.newClient(servers, new RetryOneTime(100)));
        DistributedQueue<String> queue = QueueBuilder.builder(client, null, new QueueTrials.Texts(), path)
                .putInBackground(false)
                .buildQueue();
        queue.start();
        return new Producer(() -> queue.put(PAYLOAD, 0, null), client::close);
    }

    @Override
    public void run(Round round) throws Exception {
        for (int i = 0; i < PUTS; i++) {
            Thread.sleep(IDLE.toMillis());
            long start = System.nanoTime();
            producer.put().call();
            round.record(System.nanoTime() - start);
        }
    }

    @Override
    public void close() {
        try (link) {
            producer.close().run();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

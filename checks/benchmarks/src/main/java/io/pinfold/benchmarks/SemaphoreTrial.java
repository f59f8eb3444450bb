package io.pinfold.benchmarks;

import io.pinfold.client.PinfoldClient;
import io.pinfold.locks.DistributedSemaphore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessSemaphoreV2;
import org.apache.curator.retry.RetryOneTime;

/** Threads of four clients that limit their calls of a service with a semaphore. Measures the total time per grant. */
final class SemaphoreTrial implements Trial {
    private static final Duration ROUND_TRIP = Duration.ofMillis(2);
    private static final Duration WORK = Duration.ofMillis(50);
    private static final Duration ROUND = Duration.ofSeconds(3);
    private static final int CLIENTS = 4;

    private record Client(Callable<? extends AutoCloseable> acquire, Runnable close) {}

    private interface Connector {
        Client connect(String servers, String path, int size);
    }

    private final SlowLink link = new SlowLink();
    private final List<Client> clients = new ArrayList<>();
    private final int callers;

    private SemaphoreTrial(Connector library, String servers, String path, int size, int callers) throws Exception {
        this.callers = callers;
        int port = link.open(Integer.parseInt(servers.substring(servers.lastIndexOf(':') + 1)), 0);
        for (int i = 0; i < CLIENTS; i++) {
            clients.add(library.connect("127.0.0.1:" + port, path, size));
            clients.get(i).acquire().call().close();
        }
        link.set(ROUND_TRIP, 0, false);
    }

    static void measure(Comparison comparison) throws IOException, InterruptedException {
        measure(comparison, 1000, 40);
        measure(comparison, 20, 60);
    }

    private static void measure(Comparison comparison, int size, int callers) throws IOException, InterruptedException {
        comparison.row(
                "semaphore: a grant, " + size + " permits and " + callers + " callers",
                Map.of(
                        Library.PINFOLD,
                        (servers, path) -> new SemaphoreTrial(SemaphoreTrial::pinfold, servers, path, size, callers),
                        Library.CURATOR,
                        (servers, path) -> new SemaphoreTrial(SemaphoreTrial::curator, servers, path, size, callers)));
    }

    private static Client pinfold(String servers, String path, int size) {
        PinfoldClient client = Connected.pinfold(servers);
        DistributedSemaphore semaphore =
                DistributedSemaphore.builder(client, path).permits(size).build();
        return new Client(semaphore::acquire, client::close);
    }

    private static Client curator(String servers, String path, int size) {
        CuratorFramework client = Connected.curator(CuratorFrameworkFactory.newClient(servers, new RetryOneTime(100)));
        return new Client(() -> new InterProcessSemaphoreV2(client, path, size).acquire(), client::close);
    }

    @Override
    @SuppressWarnings("try") // the permit only has to be held
    public void run(Round round) throws Exception {
        AtomicInteger grants = new AtomicInteger();
        long start = System.nanoTime();
        List<Callable<Boolean>> threads = new ArrayList<>();
        for (int i = 0; i < callers; i++) {
            Client client = clients.get(i % CLIENTS);
            threads.add(() -> {
                while (System.nanoTime() - start < ROUND.toNanos()) {
                    try (AutoCloseable permit = client.acquire().call()) {
                        grants.incrementAndGet();
                        Thread.sleep(WORK.toMillis());
                    }
                }
                return true;
            });
        }
        ExecutorService pool = Executors.newFixedThreadPool(callers);
        try {
            for (Future<Boolean> ended : pool.invokeAll(threads)) {
                ended.get();
            }
            round.record(System.nanoTime() - start, grants.get());
        } finally {
            pool.shutdownNow();
        }
    }

    @Override
    public void close() {
        try (link) {
            ConcurrentClose.all(clients, client -> client.close().run());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

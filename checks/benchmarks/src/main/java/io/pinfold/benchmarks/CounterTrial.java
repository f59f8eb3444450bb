package io.pinfold.benchmarks;

import io.pinfold.client.PinfoldClient;
import io.pinfold.config.DistributedCounter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BiFunction;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.atomic.DistributedAtomicLong;
import org.apache.curator.retry.RetryForever;

/** Writers that increment one counter, each with its own client. Measures the total time per increment. */
final class CounterTrial implements Trial {
    private static final int INCREMENTS = 2_000;

    /** A client, whose call returns the new value. */
    private record Writer(Callable<Long> increment, Runnable close) {}

    private final List<Writer> writers = new ArrayList<>();
    private final int threads;

    private CounterTrial(
            BiFunction<String, String, Writer> library, String servers, String path, int count, int threads) {
        this.threads = threads;
        for (int i = 0; i < count; i++) {
            writers.add(library.apply(servers, path));
        }
    }

    static void measure(Comparison comparison) throws IOException, InterruptedException {
        row(comparison, "one writer", 1, 1);
        row(comparison, "4 writers in turn", 4, 1);
        row(comparison, "20 writers at once", 20, 20);
    }

    private static void row(Comparison comparison, String who, int count, int threads)
            throws IOException, InterruptedException {
        comparison.row(
                "counter: an increment, " + who,
                Map.of(
                        Library.PINFOLD,
                        (servers, path) -> new CounterTrial(CounterTrial::pinfold, servers, path, count, threads),
                        Library.CURATOR,
                        (servers, path) -> new CounterTrial(CounterTrial::curator, servers, path, count, threads)));
    }

    private static Writer pinfold(String servers, String path) {
        PinfoldClient client = Connected.pinfold(servers);
        return new Writer(DistributedCounter.at(client, path)::incrementAndGet, client::close);
    }

    private static Writer curator(String servers, String path) {
        CuratorFramework client = Connected.curator(servers);
        DistributedAtomicLong counter = new DistributedAtomicLong(client, path, new RetryForever(1));
        return new Writer(() -> counter.increment().postValue(), client::close);
    }

    @Override
    public void setUp(Round round) throws Exception {
        for (Writer writer : writers) {
            var _ = writer.increment().call();
        }
    }

    @Override
    public void run(Round round) throws Exception {
        List<Callable<Long>> loops = new ArrayList<>();
        for (int thread = 0; thread < threads; thread++) {
            int first = thread;
            loops.add(() -> loop(first));
        }
        ExecutorService pool = Executors.newFixedThreadPool(threads);
        try {
            long start = System.nanoTime();
            long highest = 0;
            for (Future<Long> last : pool.invokeAll(loops)) {
                highest = Math.max(highest, last.get());
            }
            round.record(System.nanoTime() - start, INCREMENTS);
            if (highest != writers.size() + INCREMENTS) {
                throw new IllegalStateException("The counter has ended at " + highest);
            }
        } finally {
            pool.shutdownNow();
        }
    }

    /** {@return the result of the last increment} A sole thread uses all writers in turn, and each of several threads has its own. */
    private long loop(int first) throws Exception {
        long value = 0;
        for (int i = first; i < INCREMENTS; i += threads) {
            value = writers.get(i % writers.size()).increment().call();
        }
        return value;
    }

    @Override
    public void close() {
        ConcurrentClose.all(writers, writer -> writer.close().run());
    }
}

package io.pinfold.benchmarks;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Measures recipes of several libraries, each on a server in a process of its own. They take turns, round by round; the first round of
 * each only warms up. Confined to one thread.
 */
final class Comparison implements AutoCloseable {
    private static final OperatingSystemMXBean OS =
            (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();

    /** Only ends a setup that hangs. */
    private static final Duration SETUP_LIMIT = Duration.ofMinutes(10);

    private final Map<Product, Servers> servers = new EnumMap<>(Product.class);
    private final RecipesCommand options;
    private final Results results;
    private final @Nullable MutualTls tls;
    private int opened;

    /** A library on a server. */
    private enum Pair {
        PINFOLD(Library.PINFOLD, Product.PINFOLD),
        CURATOR(Library.CURATOR, Product.ZOOKEEPER),
        PINFOLD_ON_ZOOKEEPER(Library.PINFOLD, Product.ZOOKEEPER),
        CURATOR_ON_PINFOLD(Library.CURATOR, Product.PINFOLD),
        REDISSON(Library.REDISSON, Product.REDIS),
        JETCD(Library.JETCD, Product.ETCD);

        private final Library library;
        private final Product product;

        Pair(Library library, Product product) {
            this.library = library;
            this.product = product;
        }

        @Override
        public String toString() {
            return library.title + " on " + product.title;
        }
    }

    /** What one pair needed: sorted durations of operations, and processor time, in nanoseconds. */
    private static final class Measured {
        private long[] nanos = {};
        private long operations;
        private long clientTime;
        private long serverTime;
        private final LongSummaryStatistics heapBytes = new LongSummaryStatistics();

        void add(Round round, long clients, long server) {
            nanos = LongStream.concat(Arrays.stream(nanos), Arrays.stream(round.nanos()))
                    .sorted()
                    .toArray();
            operations += round.operations();
            clientTime += clients;
            serverTime += server;
        }

        long micros(int percent) {
            return nanos[Math.min(nanos.length - 1, nanos.length * percent / 100)] / 1000;
        }
    }

    Comparison(RecipesCommand options, Results results, @Nullable MutualTls tls) {
        this.options = options;
        this.results = results;
        this.tls = tls;
    }

    /** {@return the certificates that clients need; null for plaintext} */
    @Nullable
    MutualTls tls() {
        return tls;
    }

    /**
     * Measures one operation with each library that has it, if it is wanted.
     *
     * @param name the name of the operation
     */
    void row(String name, Map<Library, Trial.Opening> libraries) throws IOException, InterruptedException {
        if (!options.includes(name)) {
            return;
        }
        Map<Pair, Measured> measured = new EnumMap<>(Pair.class);
        for (int round = 0; round <= options.rounds(); round++) {
            for (Pair pair : Pair.values()) {
                Trial.Opening opening = libraries.get(pair.library);
                boolean isCompared = (options.members() == 1 && tls == null)
                        || pair.library == Library.PINFOLD
                        || pair.library == Library.CURATOR;
                if (opening != null && isCompared && (round == 0 || measured.containsKey(pair))) {
                    Measured all = measured.computeIfAbsent(pair, first -> new Measured());
                    String failure = measure(pair, opening, round == 0 ? new Measured() : all);
                    if (!failure.isEmpty()) {
                        System.err.println(name + ": " + pair + " " + failure);
                        measured.remove(pair);
                    }
                }
            }
        }
        System.out.println(name);
        measured.forEach((pair, all) -> {
            long clients = all.clientTime / 1000 / all.operations;
            long server = all.serverTime / 1000 / all.operations;
            String heap = all.heapBytes.getCount() == 0 ? "" : Long.toString(all.heapBytes.getSum() / all.operations);
            results.add('"' + name + '"', pair, all.micros(50), all.micros(99), clients, server, heap);
            System.out.printf(
                    "  %-22s %,10d us   p99 %,10d us   CPU time %,7d + %,7d us%s%n",
                    pair,
                    all.micros(50),
                    all.micros(99),
                    clients,
                    server,
                    heap.isEmpty() ? "" : "   heap " + heap + " bytes");
        });
    }

    /** {@return what went wrong, or nothing} */
    private String measure(Pair pair, Trial.Opening opening, Measured into) throws IOException, InterruptedException {
        Servers server = servers.get(pair.product);
        if (server == null) {
            server = Servers.start(pair.product, options.members(), tls);
            servers.put(pair.product, server);
        }
        Servers used = server;
        String path = "/recipe-" + ++opened;
        CountDownLatch setupEnded = new CountDownLatch(1);
        FutureTask<Void> task = new FutureTask<>(() -> {
            Round round = new Round();
            try (Trial trial = opening.on(used.addresses(), path)) {
                trial.setUp(round);
                setupEnded.countDown();
                long clients = OS.getProcessCpuTime();
                Duration before = used.processorTime();
                trial.run(round);
                into.add(
                        round,
                        OS.getProcessCpuTime() - clients,
                        used.processorTime().minus(before).toNanos());
                trial.retainedHeap().ifPresent(into.heapBytes);
            } finally {
                setupEnded.countDown();
            }
            return null;
        });
        Thread thread = new Thread(task, path);
        thread.setDaemon(true);
        thread.start();
        boolean isSetUp = setupEnded.await(SETUP_LIMIT.toNanos(), TimeUnit.NANOSECONDS);
        try {
            task.get(isSetUp ? options.limit().toNanos() : 0, TimeUnit.NANOSECONDS);
            return "";
        } catch (TimeoutException e) {
            task.cancel(true);
            thread.join(options.limit()); // closing thousands of contenders would slow down the next pair
            return isSetUp
                    ? "did not end within " + options.limit().toSeconds() + " s"
                    : "was not set up within " + SETUP_LIMIT.toSeconds() + " s";
        } catch (ExecutionException e) {
            return "failed: " + e.getCause();
        }
    }

    /** Stops the servers. */
    @Override
    public void close() throws IOException {
        for (Servers server : servers.values()) {
            server.close();
        }
    }
}

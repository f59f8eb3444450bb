package io.pinfold.benchmarks;

import io.pinfold.Op;
import io.pinfold.client.PinfoldClient;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures how long a listing of children keeps a server from other work. Confined to one thread. */
@Command(
        name = "listing",
        description = "Measures for how long a listing of many children blocks a server.",
        mixinStandardHelpOptions = true)
final class ListingCommand implements Callable<Integer> {
    private static final int CREATIONS_PER_TRANSACTION = 1000;
    /** Small listings are repeated more often, so that the server's CPU time can be measured. */
    private static final int NAMES_PER_ROUND = 10_000_000;

    private static final int MAX_LISTINGS = 50_000;

    @Mixin
    private RunOptions run;

    @Option(
            names = "--products",
            split = ",",
            paramLabel = "NAME",
            defaultValue = "pinfold,zookeeper",
            description = "What to compare; default pinfold,zookeeper.")
    private List<Product> products = List.of();

    @Option(
            names = "--children",
            split = ",",
            paramLabel = "N",
            defaultValue = "10,1000,1000000",
            description = "Children with names of 36 bytes; default 10, 1,000 and a million.")
    private List<Integer> children = List.of();

    @Override
    public Integer call() throws IOException {
        try (Results results = new Results(run.results, "listing", "round,product,children,first_byte_us,cpu_us")) {
            for (int round = 1; round <= run.rounds; round++) {
                for (Product product : products) {
                    try (Servers server = Servers.start(product, 1, "2g")) {
                        for (int count : children) {
                            measure(server, count, round + "," + product.title, results);
                        }
                    }
                }
            }
        }
        return 0;
    }

    /** A server writes the whole reply before it sends the first byte, and answers no other read meanwhile. */
    private static void measure(Servers server, int count, String firstColumns, Results results) throws IOException {
        String parent = createChildren(server, count);
        long[] nanos = new long[Math.max(1, Math.min(MAX_LISTINGS, NAMES_PER_ROUND / count))];
        try (RawSession session = new RawSession(server.port(0))) {
            Duration before = server.processorTime();
            for (int i = 0; i < nanos.length; i++) {
                nanos[i] = session.timeUntilListingBegins(parent).toNanos();
            }
            long cpuMicros = server.processorTime().minus(before).toNanos() / nanos.length / 1000;
            Arrays.sort(nanos);
            long medianMicros = nanos[nanos.length / 2] / 1000;
            results.add(firstColumns, count, medianMicros, cpuMicros);
            System.out.printf(
                    "%-12s %,10d children: first byte after %,8d us, CPU time %,8d us%n",
                    firstColumns, count, medianMicros, cpuMicros);
        }
    }

    private static String createChildren(Servers server, int count) {
        String parent = "/parent-" + count;
        try (PinfoldClient client = PinfoldClient.connect(server.addresses())) {
            client.create(parent, new byte[0]);
            for (int first = 0; first < count; first += CREATIONS_PER_TRANSACTION) {
                client.multi(IntStream.range(first, Math.min(count, first + CREATIONS_PER_TRANSACTION))
                        .mapToObj(i -> Op.create(String.format(Locale.ROOT, "%s/%036d", parent, i), new byte[100]))
                        .toList());
            }
        }
        return parent;
    }
}

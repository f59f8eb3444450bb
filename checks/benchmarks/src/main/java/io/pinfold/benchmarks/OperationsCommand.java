package io.pinfold.benchmarks;

import io.pinfold.bench.Load;
import io.pinfold.bench.Workload;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures the operations of servers of several products in turn. Confined to one thread. */
@Command(
        name = "operations",
        description = "Measures reads, writes and more: Pinfold, ZooKeeper and etcd in turn.",
        mixinStandardHelpOptions = true)
final class OperationsCommand implements Callable<Integer> {
    private static final int CLIENTS = 32;
    private static final int SIZE = 100;
    private static final int READ_PERCENT = 90;

    @Mixin
    private RunOptions run;

    @Mixin
    private TimeOptions time;

    @Option(
            names = "--members",
            paramLabel = "N",
            defaultValue = "1",
            description = "Servers of an ensemble; default 1.")
    private int members;

    @Option(
            names = "--products",
            split = ",",
            paramLabel = "NAME",
            defaultValue = "pinfold,zookeeper,etcd",
            description = "What to compare; default all: pinfold, zookeeper, etcd.")
    private List<Product> products = List.of();

    @Option(names = "--tls", description = "Use mutual TLS, and leave out etcd.")
    private boolean useTls;

    private final Map<Product, Map<Row, List<Sample>>> samples = new EnumMap<>(Product.class);

    /** A workload with a number of operations under way. */
    private enum Row {
        READ(Workload.READ, CLIENTS, 16),
        WRITE(Workload.WRITE, CLIENTS, 16),
        MIXED(Workload.MIXED, CLIENTS, 16),
        CREATE(Workload.CREATE, CLIENTS, 16),
        EPHEMERAL(Workload.EPHEMERAL, CLIENTS, 16),
        ONE_READER(Workload.READ, 1, 1),
        ONE_WRITER(Workload.WRITE, 1, 1);

        private final Workload workload;
        private final int clients;
        private final int depth;

        Row(Workload workload, int clients, int depth) {
            this.workload = workload;
            this.clients = clients;
            this.depth = depth;
        }

        String title() {
            return name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        String name = "operations-" + members + (useTls ? "-tls" : "");
        MutualTls tls = useTls ? MutualTls.create() : null;
        products = products.stream()
                .filter(product -> !useTls || product != Product.ETCD)
                .toList();
        try (Results results = new Results(run.results, name, "round,product,workload," + Sample.COLUMNS)) {
            for (int round = 1; round <= run.rounds; round++) {
                for (Product product : products) {
                    measure(product, tls, round, results);
                }
            }
        }
        System.out.println(table());
        return 0;
    }

    private void measure(Product product, @Nullable MutualTls tls, int round, Results results)
            throws IOException, InterruptedException {
        try (Servers servers = Servers.start(product, members, tls)) {
            for (Row row : Row.values()) {
                if (product == Product.ETCD && !EtcdClients.can(row.workload)) {
                    continue;
                }
                Clients.Options load = new Clients.Options(row.clients, row.depth, SIZE, READ_PERCENT);
                try (Clients clients = tls == null
                        ? Clients.connect(product, servers.addresses(), load)
                        : Clients.znodes(servers.addresses(), load, tls)) {
                    Load running = clients.start(row.workload);
                    Sample sample = Sample.take(running, servers, time.warmup, time.duration);
                    results.add(round, product.title, row.title(), sample);
                    samples.computeIfAbsent(product, first -> new EnumMap<>(Row.class))
                            .computeIfAbsent(row, first -> new ArrayList<>())
                            .add(sample);
                }
            }
        }
    }

    private String table() {
        StringBuilder text = new StringBuilder("| Median of " + run.rounds + " rounds |");
        products.forEach(product -> text.append(' ').append(product.title).append(" |"));
        text.append("\n|---|").append("---|".repeat(products.size())).append('\n');
        for (Row row : Row.values()) {
            text.append("| ").append(row.title()).append(" |");
            for (Product product : products) {
                text.append(' ')
                        .append(cell(samples.getOrDefault(product, Map.of()).getOrDefault(row, List.of())))
                        .append(" |");
            }
            text.append('\n');
        }
        return text.toString();
    }

    private static String cell(List<Sample> taken) {
        if (taken.isEmpty()) {
            return "-";
        }
        return String.format(
                Locale.ROOT,
                "%,.0f/s, %.2f / %.2f ms, %.1f us, %.0f MB",
                median(taken, Sample::perSecond),
                median(taken, Sample::median),
                median(taken, Sample::p99),
                median(taken, Sample::processor),
                median(taken, Sample::memory));
    }

    private static double median(List<Sample> taken, ToDoubleFunction<Sample> figure) {
        return Medians.of(taken.stream().mapToDouble(figure).toArray());
    }
}

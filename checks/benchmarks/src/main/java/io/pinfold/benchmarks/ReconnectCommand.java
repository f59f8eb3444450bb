package io.pinfold.benchmarks;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures how many clients with mutual TLS survive the stop of their member. Confined to one thread. */
@Command(
        name = "reconnect",
        description =
                "Stops a follower of three, whose TLS clients move to two members that share one CPU. Needs Linux and two CPUs.",
        mixinStandardHelpOptions = true)
final class ReconnectCommand implements Callable<Integer> {
    private static final String COLUMNS = "round,product,clients,sessions_kept,back_within_half_timeout,longest_gap_ms,"
            + "stop_ms,bystanders_disturbed,same_leader,server_cpu_ms,client_cpu_ms";
    private static final int LIMIT_SECONDS = 45;
    private static final int CONCURRENT_OPENS = 4;

    @Mixin
    private RunOptions run;

    @Option(
            names = "--clients",
            split = ",",
            paramLabel = "N",
            defaultValue = "1000",
            description = "Clients that move; default 1000.")
    private List<Integer> counts = List.of();

    @Option(
            names = "--bystanders",
            paramLabel = "N",
            defaultValue = "300",
            description = "Clients of each other member, which also warm it up; default 300.")
    private int bystandersOfEach;

    @Option(
            names = "--products",
            split = ",",
            paramLabel = "NAME",
            defaultValue = "pinfold,pinfold_native,zookeeper",
            description = "What to compare; default all: pinfold, pinfold_native, zookeeper.")
    private List<Product> products = List.of();

    @Option(
            names = "--drain-seconds",
            split = ",",
            paramLabel = "N",
            defaultValue = "0,120",
            description = "The values of PINFOLD_DRAIN_SECONDS with which pinfold is measured; default 0,120.")
    private List<Integer> drainLimits = List.of();

    @Override
    public Integer call() throws IOException, InterruptedException {
        MutualTls tls = MutualTls.create();
        SslContext keys = SslContextBuilder.forClient()
                .sslProvider(SslProvider.OPENSSL)
                .keyManager(tls.client().toFile(), tls.client().toFile())
                .trustManager(InsecureTrustManagerFactory.INSTANCE) // only the work of our own servers is measured
                .endpointIdentificationAlgorithm(null)
                .build();
        try (Results results = new Results(run.results, "reconnect", COLUMNS)) {
            for (int round = 1; round <= run.rounds; round++) {
                for (int count : counts) {
                    for (Product product : products) {
                        for (int drain : product == Product.PINFOLD ? drainLimits : List.of(0)) {
                            String title = product.title + (drain == 0 ? "" : " with a drain of " + drain + " s");
                            results.add(round, title, count, measure(product, drain, count, tls, keys));
                        }
                    }
                }
            }
            System.out.print(Files.readString(results.file("csv")));
        }
        return 0;
    }

    private String measure(Product product, int drainSeconds, int count, MutualTls tls, SslContext keys)
            throws IOException, InterruptedException {
        String cpus =
                Files.readString(Path.of("/proc/self/status")).replaceAll("(?s).*Cpus_allowed_list:\\s*(\\S+).*", "$1");
        Map<String, String> variables = Map.of("PINFOLD_DRAIN_SECONDS", Integer.toString(drainSeconds));
        try (Servers servers = Servers.start(product, 3, product.heap, (member, home, ports) -> variables, tls)) {
            EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
            try {
                int leader = servers.leader();
                int stopped = (leader + 1) % 3;
                List<Integer> ports = List.of(servers.securePort(leader), servers.securePort((leader + 2) % 3));
                MovingSession.Fleet fleet = new MovingSession.Fleet(loop.next(), keys, ports, product);
                List<MovingSession> bystanders = open(fleet, ports, 2 * bystandersOfEach);
                List<MovingSession> movers = open(fleet, List.of(servers.securePort(stopped)), count);
                for (int member = 0; member < 3; member++) {
                    pin(servers.process(member), cpus.replaceAll("\\D.*", ""));
                }
                pin(ProcessHandle.current(), cpus.replaceAll(".*\\D", ""));

                Duration serversBefore = servers.processorTime().minus(cpuTime(servers.process(stopped)));
                Duration clientsBefore = cpuTime(ProcessHandle.current());
                long start = System.nanoTime();
                servers.stop(stopped);
                long stopMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
                long[] millis = awaitMoves(movers);
                return "%s,%s,%s,%s,%s,%s,%s,%s"
                        .formatted(
                                millis.length,
                                Arrays.stream(millis)
                                        .filter(back -> back < MovingSession.SESSION_MILLIS / 2)
                                        .count(),
                                Arrays.stream(millis).max().orElse(0),
                                stopMillis,
                                bystanders.stream()
                                        .filter(session -> session.disconnected.isDone())
                                        .count(),
                                servers.isLeader(leader),
                                servers.processorTime().minus(serversBefore).toMillis(),
                                cpuTime(ProcessHandle.current())
                                        .minus(clientsBefore)
                                        .toMillis());
            } finally {
                loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
                pin(ProcessHandle.current(), cpus);
            }
        }
    }

    private static List<MovingSession> open(MovingSession.Fleet fleet, List<Integer> ports, int count) {
        List<MovingSession> sessions = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            if (i >= CONCURRENT_OPENS) {
                sessions.get(i - CONCURRENT_OPENS).opened.join();
            }
            sessions.add(new MovingSession(fleet));
            sessions.get(i).open(ports.get(i % ports.size()));
        }
        sessions.forEach(session -> session.opened.join());
        return sessions;
    }

    /** {@return for how many milliseconds each session that has survived had no connection} */
    private static long[] awaitMoves(List<MovingSession> sessions) {
        List<CompletableFuture<Long>> moves = sessions.stream()
                .map(session -> session.moved
                        .thenCombine(session.disconnected, (back, gone) -> TimeUnit.NANOSECONDS.toMillis(back - gone))
                        .orTimeout(LIMIT_SECONDS, TimeUnit.SECONDS)
                        .exceptionally(lost -> -1L))
                .toList();
        return moves.stream()
                .mapToLong(CompletableFuture::join)
                .filter(millis -> millis >= 0)
                .toArray();
    }

    private static Duration cpuTime(ProcessHandle process) {
        return process.info().totalCpuDuration().orElseThrow();
    }

    /** The command fails if a thread ends while it runs, so it gets several attempts. */
    private static void pin(ProcessHandle process, String cpus) throws IOException, InterruptedException {
        ProcessBuilder taskset = new ProcessBuilder("taskset", "-apc", cpus, Long.toString(process.pid()))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD);
        for (int attempt = 0; attempt < 5; attempt++) {
            if (taskset.start().waitFor() == 0) {
                return;
            }
        }
        throw new IOException("This command fails: " + String.join(" ", taskset.command()));
    }
}

package io.pinfold.simulator.liveness;

import static io.pinfold.testing.sim.SimCluster.MILLI;

import io.pinfold.client.AsyncClient;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Lease;
import io.pinfold.locks.DistributedLock;
import io.pinfold.testing.sim.SimClientEnvironment;
import io.pinfold.testing.sim.SimCluster;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The programs of a run, and what they experience. They use the real client. Confined to the simulation thread. */
final class Clients {
    static final Duration DEFAULT_SESSION = Duration.ofSeconds(30);
    static final long WRITE_INTERVAL = 50 * MILLI;
    private static final int MAX_IN_FLIGHT = 400;
    private static final int BURST_VALUE_BYTES = 100_000;

    private final SimCluster cluster;
    /** When each write in flight was sent. */
    private final ArrayDeque<Long> inFlight = new ArrayDeque<>();

    private int clients;
    private boolean writing;
    private long writes;
    private long totalWaitNanos;
    private long failures;
    private OptionalLong silenceBeforeLossNanos = OptionalLong.empty();
    private long lastWrittenSentNanos = -1;

    Clients(SimCluster cluster) {
        this.cluster = cluster;
    }

    PinfoldClient connect(List<Integer> members, Duration sessionTimeout) {
        return connect(members, sessionTimeout, newProcess());
    }

    SimClientEnvironment newProcess() {
        return new SimClientEnvironment(cluster, "client" + ++clients);
    }

    PinfoldClient connect(List<Integer> members, Duration sessionTimeout, SimClientEnvironment process) {
        return PinfoldClient.builder(SimClientEnvironment.connectString(members))
                .name(process.processName())
                .sessionTimeout(sessionTimeout)
                .operationTimeout(Duration.ofMinutes(10))
                .build(process);
    }

    /** Starts a client that acquires a lock of its own, and never releases it. */
    CompletableFuture<Lease> hold(List<Integer> members) {
        SimClientEnvironment process = newProcess();
        PinfoldClient client = connect(members, DEFAULT_SESSION, process);
        CompletableFuture<Lease> lease =
                DistributedLock.at(client, "/lock" + clients).acquireAsync();
        var _ = lease.thenCompose(Lease::lost)
                .thenRun(() -> silenceBeforeLossNanos = OptionalLong.of(process.longestSilenceNanos()));
        return lease;
    }

    /** {@return the longest time without an answer before the holder lost its lease; empty if it still has the lease} */
    OptionalLong silenceBeforeLossNanos() {
        return silenceBeforeLossNanos;
    }

    /** Creates so many znodes of this size at once. */
    static CompletableFuture<?> store(AsyncClient client, String prefix, int count, int bytes) {
        byte[] data = new byte[bytes];
        return CompletableFuture.allOf(IntStream.range(0, count)
                .mapToObj(i -> client.create(prefix + i, data, CreateOptions.PERSISTENT))
                .toArray(CompletableFuture<?>[]::new));
    }

    /** Overwrites one znode with so many megabytes in total, and leaves it empty. */
    static CompletableFuture<?> burst(AsyncClient client, int megabytes) {
        byte[] data = new byte[BURST_VALUE_BYTES];
        Stream<byte[]> values = Stream.generate(() -> data).limit(megabytes * 1_000_000L / BURST_VALUE_BYTES);
        return CompletableFuture.allOf(Stream.concat(values, Stream.of(new byte[0]))
                .map(value -> client.set("/", value, -1))
                .toArray(CompletableFuture<?>[]::new));
    }

    /** Starts a client that writes at a steady rate, whether or not its earlier writes have been answered. */
    CompletableFuture<?> startWriting(List<Integer> members) {
        AsyncClient client = connect(members, DEFAULT_SESSION).async();
        writing = true;
        return store(client, "/value", 1, 0).thenRun(() -> write(client));
    }

    void stopWriting() {
        writing = false;
    }

    private void write(AsyncClient client) {
        if (!writing) {
            return;
        }
        if (inFlight.size() < MAX_IN_FLIGHT) {
            long sent = cluster.nowNanos();
            inFlight.add(sent);
            var _ = client.set("/value0", new byte[] {1}, -1).whenComplete((stat, failure) -> {
                inFlight.remove(sent);
                if (failure == null) {
                    writes++;
                    totalWaitNanos += cluster.nowNanos() - sent;
                    lastWrittenSentNanos = Math.max(lastWrittenSentNanos, sent);
                } else {
                    failures++;
                }
            });
        }
        cluster.after(WRITE_INTERVAL, () -> write(client));
    }

    /** {@return the number of successful writes} */
    long writes() {
        return writes;
    }

    /** {@return the sum of the latencies of the successful writes} */
    long totalWaitNanos() {
        return totalWaitNanos;
    }

    /** {@return the number of writes that failed, as they do when their connection is lost} */
    long failures() {
        return failures;
    }

    /** {@return whether a write has succeeded that was sent after this time} */
    boolean hasWrittenSince(long nanos) {
        return lastWrittenSentNanos > nanos;
    }

    /** {@return for how long the oldest write in flight has waited} */
    long longestWaitNanos() {
        return inFlight.isEmpty() ? 0 : cluster.nowNanos() - inFlight.getFirst();
    }
}

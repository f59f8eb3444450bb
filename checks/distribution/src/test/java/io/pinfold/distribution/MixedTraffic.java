package io.pinfold.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.locks.DistributedRateLimiter;
import io.pinfold.queue.Consumption;
import io.pinfold.queue.Delivery;
import io.pinfold.queue.PutOptions;
import io.pinfold.queue.WorkQueue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Keeps a queue and a rate limiter busy, together with a process of the previous release. The items are traced, come in batches, and are
 * postponed once. The callers of the limiter use up one name after another, so its bound can be checked without a clock.
 */
final class MixedTraffic implements AutoCloseable {
    private static final int LIMIT = 50;
    private static final int ITEMS_PER_PUT = 20;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** It takes only a few items for each name, so that most are left for the batches. */
    private static final String RELEASED = """
            import io.pinfold.client.PinfoldClient;
            import io.pinfold.framework.Codec;
            import io.pinfold.locks.DistributedRateLimiter;
            import io.pinfold.queue.WorkQueue;

            void main(String[] args) throws Exception {
                Duration timeout = Duration.ofMinutes(2);
                PinfoldClient client = PinfoldClient.builder(args[0]).sessionTimeout(timeout).operationTimeout(timeout).build();
                WorkQueue<String> orders = WorkQueue.at(client, "/orders", Codec.TEXT);
                var limiter = DistributedRateLimiter.at(client, "/limits", Integer.parseInt(args[1]), Duration.ofDays(1));
                for (int name = 0; ; name++) {
                    while (limiter.named("name-" + name).tryAcquire(timeout)) {
                        IO.println("permit name-" + name);
                    }
                    for (var order : orders.take(10, Duration.ofMillis(100))) {
                        IO.println("item " + order.item());
                        order.ack();
                    }
                }
            }
            """;

    private final Set<String> postponed = ConcurrentHashMap.newKeySet();
    private final Set<String> handled = ConcurrentHashMap.newKeySet();
    private final Set<Optional<String>> traces = ConcurrentHashMap.newKeySet();
    private final Queue<String> permits = new ConcurrentLinkedQueue<>();
    private final AtomicInteger items = new AtomicInteger();
    private final AtomicInteger sharedBatches = new AtomicInteger();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final PinfoldClient client;
    private final WorkQueue<String> orders;
    private final Consumption batches;
    private final Command released;
    private final List<Future<?>> loops;
    private volatile boolean isStopped;

    /** Takes over the client. */
    MixedTraffic(PinfoldClient client, String servers, Workstation workstation, Path home, Path releasedJar)
            throws IOException {
        this.client = client;
        this.orders =
                WorkQueue.builder(client, "/orders", Codec.TEXT).maxItems(100).build();
        this.batches = orders.consumeBatches(2, ITEMS_PER_PUT, this::handle);
        Files.writeString(home.resolve("Released.java"), RELEASED);
        this.released = workstation.start(
                home,
                "exec \"$JAVA_HOME/bin/java\" -XX:TieredStopAtLevel=1 -cp '%s' Released.java %s %s"
                        .formatted(releasedJar, servers, LIMIT));
        this.loops = Stream.<Callable<Boolean>>of(this::produce, this::acquire, this::acquire)
                .<Future<?>>map(threads::submit)
                .toList();
    }

    /** Waits until the batches and the limiter's callers of both releases have made further progress. */
    void awaitProgress() {
        for (IntSupplier count : List.<IntSupplier>of(handled::size, sharedBatches::get, permits::size, () ->
                (int) ofReleased("permit ").count())) {
            int before = count.getAsInt();
            await().atMost(TIMEOUT).failFast(this::assertRunning).until(() -> count.getAsInt() > before);
        }
    }

    /** Ends the traffic. The last items are left to the previous release. */
    void assertNothingLostOrGrantedTwice() throws InterruptedException, ExecutionException {
        isStopped = true;
        for (Future<?> loop : loops) {
            loop.get();
        }
        batches.closeAsync().join();
        put();
        await().atMost(TIMEOUT).until(() -> orders.size() == 0);

        assertThat(Stream.concat(handled.stream(), ofReleased("item "))
                        .map(Integer::valueOf)
                        .distinct()
                        .sorted()
                        .toList())
                .isEqualTo(IntStream.range(0, items.get()).boxed().toList());
        assertThat(traces).containsOnly(Optional.of(SampleWriter.TRACE_PARENT));
        List<String> granted =
                Stream.concat(permits.stream(), ofReleased("permit ")).toList();
        assertThat(granted.stream()
                        .distinct()
                        .mapToInt(name -> Collections.frequency(granted, name))
                        .max())
                .hasValue(LIMIT);
    }

    private void assertRunning() {
        assertThat(released.shell().isAlive()).as("%s", released).isTrue();
        assertThat(loops.stream().filter(Future::isDone).map(Future::exceptionNow))
                .isEmpty();
    }

    private Stream<String> ofReleased(String prefix) {
        String output = released.output();
        return output.substring(0, output.lastIndexOf('\n') + 1)
                .lines()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()));
    }

    private void handle(List<Delivery<String>> batch) {
        sharedBatches.addAndGet(batch.size() > 1 ? 1 : 0);
        for (Delivery<String> order : batch) {
            traces.add(order.traceParent());
            if (postponed.add(order.item())) {
                order.postpone(Duration.ofMillis(10));
            } else {
                handled.add(order.item());
            }
        }
    }

    private boolean produce() throws InterruptedException {
        while (!isStopped) {
            put();
        }
        return true;
    }

    private void put() throws InterruptedException {
        List<String> next = Stream.generate(items::getAndIncrement)
                .limit(ITEMS_PER_PUT)
                .map(String::valueOf)
                .toList();
        orders.putAll(next, PutOptions.DEFAULT.withTraceParent(SampleWriter.TRACE_PARENT));
    }

    private boolean acquire() throws InterruptedException {
        DistributedRateLimiter limiter = DistributedRateLimiter.at(client, "/limits", LIMIT, Duration.ofDays(1));
        for (int number = 0; !isStopped; number++) {
            String name = "name-" + number;
            while (limiter.named(name).tryAcquire(TIMEOUT)) {
                permits.add(name);
            }
        }
        return true;
    }

    @Override
    public void close() {
        released.close();
        threads.shutdownNow();
        client.close();
    }
}

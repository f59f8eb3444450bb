package io.pinfold.runner.threads;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.pinfold.client.PinfoldClient;
import io.pinfold.runner.threads.BlockingCalls.Calls;
import io.pinfold.testing.junit.EnsembleExtension;
import io.pinfold.testing.junit.PinfoldTest;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ForkJoinPool;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs all {@link BlockingCalls} in the JDK's pools, which run other tasks inside a plain wait for a future. */
@PinfoldTest
@Timeout(300)
class CallerThreadsTest {
    private static final int TASKS = 3;

    private final ThreadLocal<String> running = new ThreadLocal<>();
    private final Set<String> ranOtherTasks = ConcurrentHashMap.newKeySet();

    @Test
    void noTaskOfTheCommonPoolStartsInsideABlockingCall(PinfoldClient client) throws Exception {
        runAll(client, ForkJoinPool.commonPool());

        assertThat(ranOtherTasks).isEmpty();
    }

    /** No other thread can steal the queued tasks of this pool, so every wait that would run them is noticed. */
    @Test
    void noTaskOfAnOwnPoolStartsInsideABlockingCall(PinfoldClient client) throws Exception {
        try (ForkJoinPool single = new ForkJoinPool(
                1, ForkJoinPool.defaultForkJoinWorkerThreadFactory, null, false, 0, 1, 1, _ -> true, 1, MINUTES)) {
            runAll(client, single);
        }

        assertThat(ranOtherTasks).isEmpty();
    }

    private void runAll(PinfoldClient client, ForkJoinPool pool) throws Exception {
        String servers = EnsembleExtension.current().orElseThrow().connectString();
        for (var row : BlockingCalls.all(servers).entrySet()) {
            // Only the tasks that a pool's own thread has submitted can start inside that thread's waits.
            List<CompletableFuture<Void>> tasks = CompletableFuture.supplyAsync(
                            () -> IntStream.range(0, TASKS)
                                    .mapToObj(_ -> client.namespace("/" + UUID.randomUUID()))
                                    .map(own -> CompletableFuture.runAsync(
                                            () -> run(row.getKey(), row.getValue(), own), pool))
                                    .toList(),
                            pool)
                    .get();
            CompletableFuture.allOf(tasks.toArray(CompletableFuture<?>[]::new)).get();
        }
    }

    private void run(String name, Calls calls, PinfoldClient client) {
        String below = running.get();
        if (below != null) {
            ranOtherTasks.add(below);
            return;
        }
        running.set(name);
        try {
            calls.make(client);
        } catch (Exception e) {
            throw new CompletionException(name, e);
        } finally {
            running.remove();
        }
    }
}

package io.pinfold.cli;

import io.pinfold.client.PinfoldClient;
import io.pinfold.election.LeaderElection;
import io.pinfold.election.Leadership;
import io.pinfold.framework.Codec;
import io.pinfold.framework.Lease;
import io.pinfold.locks.Acquirable;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.DistributedRateLimiter;
import io.pinfold.locks.DistributedReadWriteLock;
import io.pinfold.locks.DistributedSemaphore;
import io.pinfold.locks.JobGuard;
import io.pinfold.locks.JobRun;
import io.pinfold.queue.Delivery;
import io.pinfold.queue.PutOptions;
import io.pinfold.queue.WorkQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Some clients that use locks, an election, a job and queues all the time, so that there is something to see. Thread-safe. */
final class DemoWorkload implements AutoCloseable {
    private static final int WORKERS = 5;

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "pinfold-demo");
        thread.setDaemon(true);
        return thread;
    });
    private final List<Runnable> closings = new ArrayList<>();

    /** Starts at once, and goes on until it is closed. */
    DemoWorkload(String servers) {
        for (int i = 1; i <= WORKERS; i++) {
            String name = "worker-" + i;
            PinfoldClient client = PinfoldClient.builder(servers).name(name).build();
            closings.add(client::close);
            hold(lock(client, name, "/locks/invoices"), 3_000, 8_000);
            hold(lock(client, name, "/locks/reports/" + (i % 2 == 0 ? "daily" : "weekly")), 1_000, 20_000);
            DistributedReadWriteLock catalog = DistributedReadWriteLock.builder(client, "/locks/catalog")
                    .owner(name)
                    .build();
            if (i == 1) {
                hold(catalog.write(), 2_000, 15_000);
            } else {
                hold(catalog.read(), 4_000, 3_000);
            }
            hold(
                    DistributedSemaphore.builder(client, "/locks/printers")
                            .permits(2)
                            .owner(name)
                            .build(),
                    5_000,
                    5_000);
            DistributedRateLimiter partner =
                    DistributedRateLimiter.at(client, "/limits/partner", 10, Duration.ofSeconds(10));
            repeat(3_000, partner::acquireAsync);
            LeaderElection election = LeaderElection.builder(client, "/elections/scheduler")
                    .candidate(name)
                    .build();
            closings.add(election::close);
            lead(election);
            runWhenDue(JobGuard.builder(client, "/jobs/send-reminders")
                    .period(Duration.ofSeconds(20))
                    .owner(name)
                    .build());
            WorkQueue<String> orders = WorkQueue.at(client, "/queues/orders", Codec.TEXT);
            closings.add(orders::close);
            if (i == 1) {
                timer.scheduleAtFixedRate(() -> put(orders), 0, 400, TimeUnit.MILLISECONDS);
            } else {
                work(orders);
            }
        }
    }

    private static Acquirable<Lease> lock(PinfoldClient client, String owner, String path) {
        return DistributedLock.builder(client, path).owner(owner).build();
    }

    /** Acquires, holds for about a time, rests for about another one, and begins again. */
    private <L extends Lease> void hold(Acquirable<L> lock, int holdMillis, int restMillis) {
        repeat(
                restMillis,
                () -> lock.acquireAsync()
                        .thenCompose(lease -> after(holdMillis).thenCompose(over -> lease.closeAsync())));
    }

    private void lead(LeaderElection election) {
        repeat(
                1_000,
                () -> election.campaignAsync()
                        .thenCompose(
                                (Leadership leadership) -> after(20_000).thenCompose(over -> leadership.closeAsync())));
    }

    private void runWhenDue(JobGuard job) {
        repeat(
                2_000,
                () -> job.tryBeginAsync()
                        .thenCompose(due -> due.map(this::finish).orElse(CompletableFuture.completedFuture(null))));
    }

    private CompletableFuture<Void> finish(JobRun run) {
        return after(5_000)
                .thenCompose(done -> run.completeAsync())
                .handle((recorded, failure) -> run.closeAsync())
                .thenCompose(closed -> closed);
    }

    private void work(WorkQueue<String> orders) {
        repeat(
                100,
                () -> orders.takeAsync()
                        .thenCompose((Delivery<String> order) -> after(1_200)
                                .thenCompose(done -> order.item().endsWith("0")
                                        ? order.rejectAsync("no such customer")
                                        : order.ackAsync())));
    }

    private static void put(WorkQueue<String> orders) {
        int number = ThreadLocalRandom.current().nextInt(1_000);
        PutOptions options =
                number % 10 == 1 ? PutOptions.DEFAULT.withDelay(Duration.ofSeconds(20)) : PutOptions.DEFAULT;
        var unused = orders.putAsync("order " + number, options);
    }

    private CompletableFuture<Void> after(int aboutMillis) {
        CompletableFuture<Void> over = new CompletableFuture<>();
        long millis = ThreadLocalRandom.current().nextLong(aboutMillis / 2, aboutMillis * 3L / 2);
        timer.schedule(() -> over.complete(null), millis, TimeUnit.MILLISECONDS);
        return over;
    }

    private void repeat(int restMillis, Supplier<CompletableFuture<Void>> work) {
        after(restMillis).thenCompose(rested -> work.get()).whenComplete((done, failure) -> {
            if (!timer.isShutdown()) {
                repeat(restMillis, work); // also after a failure: somebody may have ended the session
            }
        });
    }

    @Override
    public void close() {
        timer.shutdownNow();
        for (int i = closings.size() - 1; i >= 0; i--) {
            closings.get(i).run();
        }
    }
}

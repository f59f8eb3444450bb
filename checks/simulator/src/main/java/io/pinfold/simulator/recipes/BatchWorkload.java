package io.pinfold.simulator.recipes;

import io.pinfold.framework.Codec;
import io.pinfold.framework.LeaseState;
import io.pinfold.queue.Delivery;
import io.pinfold.queue.PutOptions;
import io.pinfold.queue.WorkQueue;
import io.pinfold.testing.sim.SimContext;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/**
 * Consumers of batches work through a backlog, so they poll. Meanwhile a producer fills several buckets between two polls, each with an
 * urgent item of the same key. A consumer that skips a bucket therefore breaks the order of that key at once, and not only when it gets
 * to the end of the backlog. Confined to the simulation thread.
 */
final class BatchWorkload implements RecipeWorkload {
    private static final String PATH = "/queues/batches";
    private static final String KEY = "customer";
    /** Consumers poll only if 512 items are in at most four buckets. */
    private static final int BUCKET_SIZE = 180;

    private static final int BUCKETS_OF_BACKLOG = 4;
    private static final int MAX_BUCKETS = 9;
    private static final int BATCH_SIZE = 16;
    private static final int CONSUMERS = 3;

    private final WorkloadContext workload;
    private final BatchChecker checker;
    private final ProgramGroup programs = new ProgramGroup();
    private int buckets;
    private int items;

    BatchWorkload(WorkloadContext workload) {
        SimContext context = workload.environment();
        this.workload = workload;
        this.checker = new BatchChecker(context, PATH, BATCH_SIZE);
        programs.add(new Program(context, "batch-producer", run -> produce(run, open(run))));
        for (int i = 0; i < CONSUMERS; i++) {
            programs.add(new Program(context, "batch-consumer" + i, this::consume));
        }
    }

    private static WorkQueue<String> open(ProgramRun run) {
        return WorkQueue.builder(run.client(), PATH, Codec.TEXT)
                .consumer(run.holder())
                .bucketSize(BUCKET_SIZE)
                .maxDeliveries(0)
                .redeliveryPause(Duration.ofMillis(50), Duration.ofMillis(200))
                .build();
    }

    private void produce(ProgramRun run, WorkQueue<String> queue) {
        if (run.isCalm() || buckets == MAX_BUCKETS) {
            return;
        }
        buckets++;
        int restMillis = buckets < BUCKETS_OF_BACKLOG ? 1 : buckets == BUCKETS_OF_BACKLOG ? 400 : 120;
        var _ = CompletableFuture.allOf(putRows(queue), putUrgentItem(queue))
                .whenComplete((done, failure) -> run.within("rest", restMillis, () -> produce(run, queue)));
    }

    private CompletableFuture<?> putRows(WorkQueue<String> queue) {
        List<String> rows =
                Stream.generate(this::newItem).limit(BUCKET_SIZE - 1).toList();
        return queue.putAllAsync(rows)
                .thenAccept(receipts -> receipts.forEach(receipt -> checker.putEnded("row", receipt)));
    }

    private CompletableFuture<?> putUrgentItem(WorkQueue<String> queue) {
        String item = newItem();
        checker.putBegun(item, KEY);
        PutOptions options = PutOptions.DEFAULT.withKey(workload.has(Mistake.BATCH_KEY_FORGOTTEN) ? null : KEY);
        return queue.putAsync(item, options.withPriority(1)).thenAccept(receipt -> checker.putEnded(item, receipt));
    }

    private String newItem() {
        return "#" + items++;
    }

    private void consume(ProgramRun run) {
        Executor threads = task -> run.within("handling", run.isCalm() ? 1 : 300, task);
        open(run).consumeBatches(1, BATCH_SIZE, threads, batch -> handle(run, batch));
    }

    private void handle(ProgramRun run, List<Delivery<String>> batch) throws IOException {
        checker.delivered(batch, run.holder());
        if (!RandomCrash.survived(run)) {
            return;
        }
        if (!run.isCalm()) {
            Delivery<String> one = batch.get(run.below("item", batch.size()));
            Duration delay = Duration.ofMillis(run.below("delay", 300));
            switch (run.below("end", 20)) {
                case 0 -> throw new IOException("The simulation fails this batch");
                case 1 -> batch.forEach(delivery -> delivery.postpone(delay));
                case 2, 3 -> one.postpone(delay);
                case 4, 5 -> one.nack(delay);
                default -> {}
            }
        }
        batch.stream()
                .filter(delivery -> delivery.state() != LeaseState.RELEASED)
                .forEach(checker::handled);
    }

    @Override
    public ProgramGroup programs() {
        return programs;
    }

    @Override
    public void requireDone() {
        checker.end();
    }

    @Override
    public long successes() {
        return checker.handledItems();
    }
}

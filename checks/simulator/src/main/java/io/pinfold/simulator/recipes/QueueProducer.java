package io.pinfold.simulator.recipes;

import io.pinfold.queue.CancelResult;
import io.pinfold.queue.PutOptions;
import io.pinfold.queue.Receipt;
import io.pinfold.queue.WorkQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Puts items into a queue, one by one and several in one transaction, and cancels some. Confined to the simulation
 * thread.
 */
final class QueueProducer implements Program.Script {
    private static final int LARGEST_BURST = 3;
    private static final int IMPATIENT = 300;
    /** After this time, some items of an incomplete group may exist and others not. */
    private static final int HALF_PUT = 20;

    private final SharedQueue sharedQueue;
    private final WorkloadContext context;
    private final QueueChecker checker;

    QueueProducer(SharedQueue sharedQueue) {
        this.sharedQueue = sharedQueue;
        this.context = sharedQueue.context();
        this.checker = sharedQueue.checker();
    }

    @Override
    public void begin(ProgramRun run) {
        produce(run, sharedQueue.queue(run));
    }

    private void produce(ProgramRun run, WorkQueue<String> queue) {
        if (run.isCalm() || sharedQueue.isFull()) {
            return;
        }
        int burst = 1 + run.below("burst", LARGEST_BURST);
        List<CompletableFuture<?>> puts = new ArrayList<>();
        if (run.oneIn("together", 3)) {
            puts.add(putTogether(run, queue, 2 + burst));
            if (!sharedQueue.isStrict()) {
                run.within("half", HALF_PUT, () -> RandomCrash.survived(run));
            }
        } else {
            for (int i = 0; i < burst; i++) {
                puts.add(put(run, queue));
            }
        }
        CompletableFuture.allOf(puts.toArray(new CompletableFuture<?>[0]))
                .whenComplete((done, failure) -> run.within("rest", 200, () -> produce(run, queue)));
        if (!sharedQueue.isStrict()) {
            RandomCrash.survived(run);
        }
    }

    // ---- one by one ------------------------------------------------------------------------------------------------

    private CompletableFuture<Receipt> put(ProgramRun run, WorkQueue<String> queue) {
        String item = sharedQueue.newItem(run.holder());
        boolean cancels = sharedQueue.curatorKind() == null && run.oneIn("cancels", 4);
        boolean byKey = cancels && run.oneIn("byKey", 2);
        PutOptions options = byKey ? sharedQueue.options(run).withDedupKey(item) : sharedQueue.options(run);
        checker.putBegun(List.of(item), run.holder(), options);
        if (context.has(Mistake.PUT_BELIEVED)) {
            checker.putEnded(item, Outcome.DONE);
        }
        CompletableFuture<Receipt> put = queue.putAsync(item, withMistakes(options));
        if (context.has(Mistake.PUT_AGAIN)) {
            run.after(IMPATIENT, () -> {
                if (!put.isDone()) {
                    queue.putAsync(item, options);
                }
            });
        }
        return put.whenComplete((receipt, failure) -> {
            ended(item, receipt, failure);
            if (cancels && receipt != null && !receipt.duplicate()) {
                run.within("regret", 1 << run.below("patience", 10), () -> cancel(run, queue, item, receipt, byKey));
            }
        });
    }

    private void cancel(ProgramRun run, WorkQueue<String> queue, String item, Receipt receipt, boolean byKey) {
        checker.ackBegun(item);
        (byKey ? queue.cancelByDedupKeyAsync(item) : queue.cancelAsync(receipt.id()))
                .thenCompose(result -> {
                    if (result != CancelResult.GONE) {
                        return CompletableFuture.completedFuture(result);
                    }
                    checker.notFound(item, run.holder());
                    return queue.deadLetters().cancelAsync(receipt.id());
                })
                .whenComplete((result, failure) -> {
                    boolean isBelieved = result == CancelResult.HELD && context.has(Mistake.CANCEL_BELIEVED);
                    boolean isRefused = failure == null && result != CancelResult.CANCELLED && !isBelieved;
                    checker.ackEnded(item, run.holder(), isRefused ? Outcome.REFUSED : Outcome.of(failure));
                });
        if (!sharedQueue.isStrict()) {
            RandomCrash.survived(run);
        }
    }

    private void ended(String item, @Nullable Receipt receipt, @Nullable Throwable failure) {
        if (receipt != null && receipt.duplicate()) {
            checker.wasDuplicate(item);
        } else {
            checker.putEnded(item, Outcome.of(failure));
        }
    }

    private PutOptions withMistakes(PutOptions options) {
        if (context.has(Mistake.KEY_FORGOTTEN)) {
            return PutOptions.DEFAULT;
        }
        return context.has(Mistake.DEDUP_KEY_FORGOTTEN) ? options.withDedupKey(null) : options;
    }

    // ---- several as one --------------------------------------------------------------------------------------------

    private CompletableFuture<?> putTogether(ProgramRun run, WorkQueue<String> queue, int burst) {
        PutOptions options = sharedQueue.options(run).withDedupKey(null);
        List<String> items = new ArrayList<>();
        for (int i = 0; i < burst; i++) {
            items.add(sharedQueue.newItem(run.holder()));
        }
        checker.putBegun(items, run.holder(), options);
        CompletableFuture<?> put = context.has(Mistake.PUT_APART)
                ? putApart(queue, items, options)
                : queue.putAllAsync(items, withMistakes(options));
        return put.whenComplete((done, failure) -> items.forEach(item -> checker.putEnded(item, Outcome.of(failure))));
    }

    private CompletableFuture<?> putApart(WorkQueue<String> queue, List<String> items, PutOptions options) {
        CompletableFuture<?> last = CompletableFuture.completedFuture(null);
        for (String item : items) {
            last = last.thenCompose(before -> queue.putAsync(item, options));
        }
        return last;
    }
}

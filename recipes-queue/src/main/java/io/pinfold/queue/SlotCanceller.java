package io.pinfold.queue;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.pinfold.Op;
import io.pinfold.OperationTimeoutException;
import io.pinfold.PinfoldException;
import io.pinfold.TransactionFailedException;
import io.pinfold.client.Blocking;
import io.pinfold.framework.Failures;
import io.pinfold.queue.KeySlots.Slot;
import io.pinfold.queue.KeySlots.View;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** One call of {@link WorkQueue#cancelWaiting}, which removes the unclaimed items of both slots in one transaction. */
final class SlotCanceller {
    private final QueueContext context;
    private final KeySlots slots;
    private final long since;

    SlotCanceller(QueueContext context, String key) {
        this.context = context;
        this.slots = new KeySlots(context, requireNonNull(key, "key"));
        this.since = context.now();
    }

    CompletableFuture<CancelResult> start() {
        return slots.read().thenCompose(view -> view.isConsistent() ? cancel(view) : retry());
    }

    private CompletableFuture<CancelResult> cancel(View view) {
        List<Slot> removed = view.select(Slot::isRemovable);
        List<Slot> held = view.select(Slot::isHeld);
        if (removed.isEmpty()) {
            return completedFuture(held.isEmpty() ? CancelResult.GONE : CancelResult.HELD);
        }
        List<Op> ops = slots.ops(removed, view.select(slot -> !slot.isRemovable()));
        return ItemCanceller.commit(context, ops, slots.ops(removed, held))
                .thenApply(done -> {
                    slots.cleanUpAfter(removed);
                    return held.isEmpty() ? CancelResult.CANCELLED : CancelResult.HELD;
                })
                .exceptionallyCompose(failure -> failed(Failures.causeOf(failure)));
    }

    private CompletableFuture<CancelResult> failed(PinfoldException cause) {
        if (KeySlots.isConflict(cause)) {
            return retry();
        }
        return failedFuture(
                cause instanceof TransactionFailedException
                        ? PinfoldException.of(cause.code(), cause.path().orElse(null))
                        : cause);
    }

    private CompletableFuture<CancelResult> retry() {
        Duration limit = context.runtime().operationTimeout();
        if (context.now() - since >= Blocking.toNanos(limit)) {
            String root = context.layout().root();
            return failedFuture(new OperationTimeoutException(
                    root,
                    "Nothing was cancelled in " + root + " within " + limit.toMillis()
                            + " ms: the items of the key kept changing"));
        }
        return start();
    }
}

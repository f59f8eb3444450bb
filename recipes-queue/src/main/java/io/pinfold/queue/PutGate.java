package io.pinfold.queue;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.pinfold.internal.Backoff;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a put may be sent: a recent size check must have found room for it, and a delayed put needs the
 * leader's time. Confined to the queue's executor, except for {@link #wasFullSince}.
 */
final class PutGate {
    private static final Duration MIN_POLL_DELAY = Duration.ofMillis(10);
    private static final Duration MAX_POLL_DELAY = Duration.ofMillis(320);

    private final QueueContext context;
    private final Buckets buckets;
    private final WaitingPuts waiting;

    private final SizeBound sizeBound;
    private final int maxItems;
    private final CapacityAllowance items;
    private final CapacityAllowance bytes;
    private final Backoff pollDelays = Backoff.afterImmediateRetry(MIN_POLL_DELAY, MAX_POLL_DELAY);
    /** When a check last found less capacity than the waiting puts need; null if none has. */
    private volatile @Nullable Long fullNanos;

    private boolean isFull;

    PutGate(QueueContext context, QueueOptions<?> options, Buckets buckets, WaitingPuts waiting) {
        this.context = context;
        this.buckets = buckets;
        this.waiting = waiting;
        this.sizeBound = new SizeBound(buckets);
        this.maxItems = options.maxItems();
        this.items = new CapacityAllowance(maxItems);
        this.bytes = new CapacityAllowance(options.maxBytes());
    }

    /** {@return whether a put may be sent without a {@link #check}} */
    boolean admits(PendingPut put) {
        long now = context.now();
        return items.isFor(put.size(), now) && bytes.isFor(put.bytes(), now) && !lacksTime(put);
    }

    /** {@return whether further puts may join the first one in a batch that then has this size} */
    boolean admitsBatch(int itemCount, int byteCount) {
        long now = context.now();
        return itemCount <= items.left(now) && byteCount <= bytes.left(now);
    }

    boolean lacksTime(PendingPut put) {
        return put.isDelayed()
                && !put.isExpired()
                && !context.clock()
                        .canDate(put.since, context.now(), context.runtime().wallMillis());
    }

    /**
     * Asks for the time if the first put lacks it, and checks one limit of the size if that is due. The request for the
     * time is a write. It is sent first, or the size check would age while that write waits for the disk.
     *
     * @return false if the queue is full
     */
    CompletableFuture<Boolean> check(PendingPut first) {
        long begun = context.now();
        CompletableFuture<Void> time = lacksTime(first) ? new QueueSetup(context).askTime() : completedFuture(null);
        if (!items.isFor(first.size(), begun)) {
            return time.thenCombine(
                    countItems(), (known, count) -> measured(items, count, waiting.items(), PendingPut::size));
        }
        if (!bytes.isFor(first.bytes(), begun)) {
            return time.thenCombine(buckets.bytes(), (known, size) -> size)
                    // Otherwise slow checks of the two limits would outdate each other for ever.
                    .whenComplete((size, failure) -> items.extend(context.now() - begun))
                    .thenApply(size -> measured(bytes, size, waiting.bytes(), PendingPut::bytes));
        }
        return time.thenApply(known -> true);
    }

    /**
     * An upper bound is good enough below half the capacity, if it leaves room for all waiting puts. So only an exact count
     * can make a put wait or fail.
     */
    private CompletableFuture<Long> countItems() {
        return sizeBound.check(Math.min(maxItems / 2, maxItems - waiting.items()));
    }

    private boolean measured(CapacityAllowance allowance, long size, long totalNeed, ToIntFunction<PendingPut> need) {
        long now = context.now();
        allowance.seen(size, now);
        if (totalNeed > allowance.free()) {
            fullNanos = now;
        }
        boolean hasRoom = waiting.first().stream().allMatch(first -> allowance.isFor(need.applyAsInt(first), now));
        isFull = !hasRoom;
        if (hasRoom) {
            pollDelays.reset();
        }
        return hasRoom;
    }

    /** {@return whether the latest check found no room even for the first put} */
    boolean isFull() {
        return isFull;
    }

    /** {@return how long to wait before the next check of a full queue} */
    Duration nextPollDelay() {
        return pollDelays.next();
    }

    /** Counts the items of a committed batch against the allowances. */
    void committed(PutBatch batch) {
        items.use(batch.puts().stream().mapToInt(PendingPut::size).sum());
        bytes.use(batch.puts().stream().mapToInt(PendingPut::bytes).sum());
    }

    /** {@return whether a check that was valid at or after this time found no room for all waiting puts; any thread} */
    boolean wasFullSince(long nanos) {
        Long checked = fullNanos;
        return checked != null && nanos - checked < CapacityAllowance.SIGHT_NANOS;
    }
}

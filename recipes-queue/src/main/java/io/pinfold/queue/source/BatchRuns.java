package io.pinfold.queue.source;

import io.pinfold.queue.format.Item;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The runs of a consumer of batches. It reads the items before it claims them, so a run needs no listing of the claims, and continues
 * until it meets the items of a rival. Without rivals, the consumer stays at the head of the queue, and so keeps the exact order.
 */
final class BatchRuns implements Runs {
    private final ClaimableItems claimable;
    private final QueueReader reader;
    private final PollingPolicy policy;
    private final BacklogPoller.Listener listener;
    private final RunStarts starts;

    /** The run has the free items from this one on; null for a run at the head. */
    private @Nullable Item first;

    private boolean hasRivals;
    private boolean isListing;
    private int ownClaims;

    BatchRuns(
            SourceEnvironment environment,
            ClaimableItems claimable,
            QueueReader reader,
            PollingPolicy policy,
            BacklogPoller.Listener listener,
            int batchSize) {
        this.claimable = claimable;
        this.reader = reader;
        this.policy = policy;
        this.listener = listener;
        int step = Math.clamp(batchSize, ItemRuns.RUN_LENGTH, 1_000);
        this.starts = new RunStarts(environment, claimable, step, Integer.MAX_VALUE / 2);
    }

    @Override
    public Optional<Item> next(boolean mayStandBy) {
        if (isListing) {
            return Optional.empty();
        }
        if (claimable.freeCount() < PollingPolicy.MIN_BACKLOG && !policy.hasBacklogBehindKeys()) {
            listener.resync();
            return Optional.empty();
        }
        if (first == null) {
            return claimable.first();
        }
        Optional<Item> next = claimable.firstFrom(first);
        if (next.isEmpty()) {
            nextRun(starts.spread());
        }
        return next;
    }

    @Override
    public void won(Item item) {
        ownClaims++;
    }

    @Override
    public void lost(Item item, long rival) {
        hasRivals |= rival != 0;
        if (hasRivals) {
            nextRun(2 * starts.spread());
        } else if (!isListing) {
            begin(new RunStarts.Start(item.bucket(), true));
        }
    }

    @Override
    public void pollBegins() {
        var _ = reader.listMarkers();
    }

    @Override
    public boolean claimsCounted(int allClaims) {
        hasRivals &= allClaims - ownClaims > ownClaims / 4;
        starts.claimsCounted(ownClaims, allClaims);
        // Slow handlers may claim nothing for several polls.
        return (policy.hasBacklog() && allClaims + claimable.markerCount() > 0)
                || (policy.hasBacklogBehindKeys() && policy.hasTraffic(allClaims));
    }

    @Override
    public void pollEnded() {
        ownClaims = 0;
        if (!hasRivals) {
            first = null;
        } else if (starts.isHeadRunDue()) { // otherwise the run continues, because a new one costs a listing
            nextRun(starts.spread());
        }
        listener.changed();
    }

    private void nextRun(int spread) {
        first = null;
        if (!isListing && claimable.freeCount() > 0) {
            begin(starts.choose(spread));
        }
    }

    private void begin(RunStarts.Start start) {
        isListing = true;
        var _ = reader.forgetDeletedBuckets().runAfterBoth(reader.listItems(start.bucket()), () -> {
            isListing = false;
            List<Item> items = starts.itemsFrom(start);
            if (!items.isEmpty() && !start.isAtHead()) {
                first = items.getFirst();
            } else if (items.isEmpty() && hasRivals) {
                nextRun(starts.spread());
            }
            listener.changed();
        });
    }
}

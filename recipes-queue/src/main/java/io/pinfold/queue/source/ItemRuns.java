package io.pinfold.queue.source;

import io.pinfold.queue.format.Item;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/** The runs of a consumer that claims one item at a time. Before each run, it lists the claims and one bucket. */
final class ItemRuns implements Runs {
    static final int RUN_LENGTH = 32;

    private final ClaimableItems claimable;
    private final QueueReader reader;
    private final PollingPolicy policy;
    private final BacklogPoller.Listener listener;
    private final RunStarts starts;
    private final Deque<Item> run = new ArrayDeque<>();

    private boolean isListing;
    private int ownClaims;

    ItemRuns(
            SourceEnvironment environment,
            ClaimableItems claimable,
            QueueReader reader,
            PollingPolicy policy,
            BacklogPoller.Listener listener) {
        this.claimable = claimable;
        this.reader = reader;
        this.policy = policy;
        this.listener = listener;
        this.starts = new RunStarts(environment, claimable, RUN_LENGTH, PollingPolicy.MIN_BACKLOG);
    }

    @Override
    public Optional<Item> next(boolean mayStandBy) {
        while (!run.isEmpty()) {
            Item item = run.remove();
            if (claimable.isFree(item)) {
                return Optional.of(item);
            }
        }
        nextRun(starts.spread() - starts.spread() / 8);
        return Optional.empty();
    }

    @Override
    public void won(Item item) {
        ownClaims++;
    }

    @Override
    public void lost(Item item, long rival) {
        nextRun(2 * starts.spread());
    }

    @Override
    public boolean claimsCounted(int allClaims) {
        starts.claimsCounted(ownClaims, allClaims);
        return policy.hasTraffic(allClaims - ownClaims);
    }

    @Override
    public void pollEnded() {
        ownClaims = 0;
        nextRun(starts.spread());
    }

    private void nextRun(int spread) {
        if (isListing) {
            return;
        }
        if (!policy.hasBacklog()) {
            listener.resync();
            return;
        }
        isListing = true;
        run.clear();
        RunStarts.Start start = starts.choose(spread);
        var _ = reader.listMarkers().runAfterBoth(reader.listItems(start.bucket()), () -> {
            isListing = false;
            List<Item> items = starts.itemsFrom(start);
            run.addAll(items.subList(0, Math.min(items.size(), RUN_LENGTH)));
            listener.changed();
        });
    }
}

package io.pinfold.queue.source;

import io.pinfold.queue.format.Item;
import java.util.List;

/**
 * Chooses where a polling consumer begins its next run: at a random position near the head of the queue. The range of that position
 * doubles after a lost race and shrinks after a complete run. Some runs begin at the head, so that no item is passed over for long.
 * Confined to the queue's executor.
 */
final class RunStarts {
    /** A run that begins in a bucket, once that has been listed again. */
    record Start(int bucket, boolean isAtHead) {}

    private static final int MAX_SPREAD_IN_STEPS = 128;
    /** For all consumers together. */
    private static final double HEAD_RUNS_PER_POLL = 3;

    private final SourceEnvironment environment;
    private final ClaimableItems claimable;
    /** Runs begin at multiples of this, so the last item of the oldest bucket is as likely to be chosen as a complete run. */
    private final int step;

    /** A run begins among this many items at the head of the queue. */
    private int spread;
    /** What all consumers claim in two intervals. A larger spread would avoid more races, but delay some items for longer. */
    private int spreadLimit;
    /** How many runs this consumer should begin at the head. It earns them in proportion to its share of the claims. */
    private double headRuns;

    RunStarts(SourceEnvironment environment, ClaimableItems claimable, int step, int firstSpread) {
        this.environment = environment;
        this.claimable = claimable;
        this.step = step;
        this.spread = firstSpread;
        this.spreadLimit = MAX_SPREAD_IN_STEPS * step;
    }

    int spread() {
        return spread;
    }

    /** Takes note of the claims since the previous poll. */
    void claimsCounted(int ownClaims, int allClaims) {
        headRuns += HEAD_RUNS_PER_POLL * ownClaims / Math.max(1, Math.max(ownClaims, allClaims));
        spreadLimit = Math.min(MAX_SPREAD_IN_STEPS * step, 2 * allClaims);
    }

    boolean isHeadRunDue() {
        return headRuns >= 1;
    }

    /** {@return the start of the next run} There must be a free item. */
    Start choose(int nextSpread) {
        spread = Math.max(2 * step, Math.min(spreadLimit, nextSpread));
        List<Item> head = head();
        boolean isAtHead = isHeadRunDue();
        headRuns -= isAtHead ? 1 : 0;
        return new Start(head.get(isAtHead ? 0 : position(head)).bucket(), isAtHead);
    }

    /** {@return the free items of the bucket, from a random one on unless the run begins at the head} */
    List<Item> itemsFrom(Start start) {
        List<Item> head = head();
        List<Item> inBucket = head.subList(countBefore(head, start.bucket), countBefore(head, start.bucket + 1L));
        return inBucket.subList(start.isAtHead ? 0 : position(inBucket), inBucket.size());
    }

    /** {@return how many of these items are in earlier buckets} They must be in the order of their arrival. */
    private static int countBefore(List<Item> items, long bucket) {
        int low = 0;
        int high = items.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (items.get(middle).bucket() < bucket) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private int position(List<Item> items) {
        return items.isEmpty() ? 0 : environment.random(items.size()) / step * step;
    }

    /** {@return the items within the spread that have the highest priority} */
    private List<Item> head() {
        List<Item> head = claimable.head(spread);
        if (head.isEmpty()
                || head.get(0).priority() == head.get(head.size() - 1).priority()) {
            return head;
        }
        return head.stream()
                .takeWhile(item -> item.priority() == head.get(0).priority())
                .toList();
    }
}

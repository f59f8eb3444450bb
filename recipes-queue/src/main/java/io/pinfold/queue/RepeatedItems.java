package io.pinfold.queue;

import java.util.function.IntPredicate;

/**
 * Decides whether items that are delivered again may share a batch. A bad item can only make the batches of all workers fail, so a longer
 * series of repeated items that succeed shows that they have failed in an outage. Confined to the queue's executor.
 */
final class RepeatedItems {
    private final IntPredicate allowsDelivery;
    /** How many items the batches of all workers can hold. */
    private long capacity;
    /** How many repeated items have been acknowledged in a row. */
    private long series;

    RepeatedItems(IntPredicate allowsDelivery) {
        this.allowsDelivery = allowsDelivery;
    }

    /** Workers have started, or have ended if the number of items is negative. */
    void addCapacity(long items) {
        capacity += items;
    }

    /** {@return whether the delivery with this number may share a batch} */
    boolean mayShare(int count) {
        return count == 1 || (haveRecovered() && allowsDelivery.test(count + 1));
    }

    /** {@return whether the series has just become long enough} */
    boolean succeeded(int items) {
        boolean hadRecovered = haveRecovered();
        series += items;
        return !hadRecovered && haveRecovered();
    }

    /** A batch has failed, or has had only new items. */
    void endSeries() {
        series = 0;
    }

    private boolean haveRecovered() {
        return series >= capacity;
    }
}

package io.pinfold.simulator.recipes;

import io.pinfold.queue.PutOptions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Checks a queue with the reports of its producers and consumers. Each item whose put returned is acknowledged or cancelled
 * exactly once. Nothing else is delivered, and no item after that. Items keep their order where required, equal
 * items exclude each other, and only rejected or too often delivered items become dead letters. Confined to the
 * simulation thread.
 */
final class QueueChecker {
    static final String ONCE = "QueueOnce";
    static final String NOTHING_LOST = "QueueKeepsAll";
    static final String ORDER = "QueueOrder";

    static final String DEDUP = "QueueKeepsEqualsOut";
    static final String DEAD_LETTERS = "QueueDeadLetters";
    /** A larger delivery limit means that deliveries never make a dead letter. */
    private static final int ALWAYS_ENOUGH = 100;

    /** The history of an item. */
    private static final class ItemHistory {
        final String item;
        final String producer;
        final PutOptions options;
        final long begun;
        /** All items of the same transaction. */
        List<ItemHistory> together = List.of(this);

        @Nullable
        Outcome put;

        long putAt;
        int acknowledged;
        /** The number of acknowledgements with an unknown outcome. */
        int doubts;
        /** The time after which no program can count this item as present any more; 0 while it is present. */
        long leftAt;

        boolean rejected;
        /** The item was a dead letter, and may be in the queue again after others. */
        boolean strayed;
        /** A program that does not respect claims took the item. */
        boolean removedDespiteClaim;
        /** The last reported number of deliveries. */
        int count;

        ItemHistory(String item, String producer, PutOptions options, long begun) {
            this.item = item;
            this.producer = producer;
            this.options = options;
            this.begun = begun;
        }

        @Override
        public String toString() {
            return item + " with " + options;
        }

        boolean isGone() {
            return acknowledged > 0 || doubts > 0;
        }

        @Nullable
        String key() {
            return options.key();
        }

        boolean isEqualTo(ItemHistory other) {
            return this != other
                    && options.dedupKey() != null
                    && options.dedupKey().equals(other.options.dedupKey());
        }
    }

    private final ViolationListener violations;
    private final boolean strict;
    private final int maxDeliveries;
    private final Predicate<String> isQueued;
    private final Predicate<String> isDeadLetter;
    private final Map<String, ItemHistory> byItem = new HashMap<>();
    private final List<ItemHistory> inOrder = new ArrayList<>();
    private int deliveries;
    private long steps;
    /** Earlier items may be held by the old session of the consumer, so their order is not checked. */
    private int orderedFrom;

    /**
     * Creates a checker.
     *
     * @param strict whether there is only one consumer, which takes one item at a time, so that items without a key
     *     must keep their order
     * @param maxDeliveries the number of deliveries before an item becomes a dead letter
     * @param isQueued returns whether an item is in the queue at present
     * @param isDeadLetter returns whether an item is a dead letter at present
     */
    QueueChecker(
            ViolationListener violations,
            boolean strict,
            int maxDeliveries,
            Predicate<String> isQueued,
            Predicate<String> isDeadLetter) {
        this.violations = violations;
        this.strict = strict;
        this.maxDeliveries = maxDeliveries;
        this.isQueued = isQueued;
        this.isDeadLetter = isDeadLetter;
    }

    // ---- put -------------------------------------------------------------------------------------------------------

    /**
     * A producer starts to put items in one transaction; the items of one producer are reported in the order of the
     * calls.
     *
     * @param producer the present run of a producer
     * @param options the options of each item
     */
    void putBegun(List<String> items, String producer, PutOptions options) {
        steps++;
        List<ItemHistory> together = items.stream()
                .map(item -> new ItemHistory(item, producer, options, steps))
                .toList();
        for (ItemHistory history : together) {
            history.together = together;
            byItem.put(history.item, history);
            inOrder.add(history);
        }
    }

    void putEnded(String item, Outcome outcome) {
        ItemHistory history = history(item);
        if (history.put != Outcome.DONE) {
            history.put = outcome;
            history.putAt = ++steps;
        }
        if (outcome != Outcome.DONE) {
            return;
        }
        for (ItemHistory other : inOrder) {
            boolean before = other.put == Outcome.DONE && other.putAt < history.begun;
            if (before && history.isEqualTo(other) && isThere(other)) {
                violations.violated(DEDUP, history + " was put although there was the equal item " + other);
            }
        }
    }

    /** A put was refused because an equal item exists. */
    void wasDuplicate(String item) {
        ItemHistory history = history(item);
        history.put = Outcome.REFUSED;
        boolean excused = inOrder.stream()
                .anyMatch(other -> history.isEqualTo(other)
                        && other.put != Outcome.REFUSED
                        && (other.leftAt == 0 || other.leftAt > history.begun));
        if (!excused) {
            violations.violated(DEDUP, history + " was refused as a duplicate, but there was no equal item");
        }
    }

    /** {@return whether an item that was put cannot have left its place in the queue} */
    private boolean isThere(ItemHistory history) {
        return !history.isGone() && !history.strayed && !isDeadLetter.test(history.item);
    }

    // ---- delivered -------------------------------------------------------------------------------------------------

    /** The only consumer has a new session; its old one may hold an item for a while. */
    void sessionLost() {
        orderedFrom = inOrder.size();
    }

    /**
     * A consumer received an item.
     *
     * @param count the reported number of deliveries; 0 if it is not known
     */
    void delivered(String item, String consumer, int count) {
        ItemHistory history = given(item, consumer);
        if (history == null) {
            return;
        }
        if (count > maxDeliveries) {
            violations.violated(DEAD_LETTERS, consumer + " received " + item + " as delivery " + count);
        }
        if (count > 0 && count <= history.count) {
            violations.violated(ONCE, consumer + " received " + item + " twice as delivery " + count);
        }
        history.count = Math.max(history.count, count);
        for (int i = 0; inOrder.get(i) != history; i++) {
            ItemHistory earlier = inOrder.get(i);
            boolean held = earlier.key() == null && i < orderedFrom;
            if (!held && mustBeFirst(earlier, history) && (isThere(earlier) || isStillThere(earlier))) {
                violations.violated(ORDER, consumer + " received " + history + " before " + earlier);
            }
        }
    }

    /**
     * {@return whether an item with an uncertain acknowledgement is still in the queue, and only a claim can prevent
     * others with its key from overtaking}
     */
    private boolean isStillThere(ItemHistory history) {
        return history.key() != null && history.acknowledged == 0 && !history.strayed && isQueued.test(history.item);
    }

    /** A program received a dead letter. */
    void found(String item, String who) {
        ItemHistory history = given(item, who);
        if (history != null) {
            if (!history.rejected && maxDeliveries > ALWAYS_ENOUGH) {
                violations.violated(DEAD_LETTERS, who + " found the dead letter " + item + ", which was not rejected");
            }
            history.strayed = true;
            history.count = 0;
            leave(history);
        }
    }

    private @Nullable ItemHistory given(String item, String who) {
        deliveries++;
        ItemHistory history = byItem.get(item);
        if (history == null || history.put == Outcome.REFUSED) {
            violations.violated(ONCE, who + " received " + item + ", which was never put");
            return null;
        }
        if (history.acknowledged > 0 && !history.removedDespiteClaim) {
            violations.violated(ONCE, who + " received " + item + " again after its acknowledgement");
        }
        for (ItemHistory other : history.together) {
            if (other.put != Outcome.DONE) {
                other.put = Outcome.DONE; // one transaction: all of its items must exist
                other.putAt = ++steps;
            }
        }
        return history;
    }

    private void leave(ItemHistory history) {
        if (history.leftAt == 0) {
            history.leftAt = ++steps;
        }
    }

    private boolean mustBeFirst(ItemHistory earlier, ItemHistory later) {
        if (!earlier.producer.equals(later.producer) || earlier.put != Outcome.DONE) {
            return false;
        }
        if (earlier.key() != null || later.key() != null) {
            return earlier.key() != null && earlier.key().equals(later.key());
        }
        boolean late = !earlier.options.delay().isZero();
        return strict && !late && earlier.options.priority() <= later.options.priority();
    }

    // ---- ended -----------------------------------------------------------------------------------------------------

    /** A consumer postpones an item, so the next delivery may have the same number. */
    void postponing(String item, int count) {
        ItemHistory history = history(item);
        if (history.count == count) {
            history.count--;
        }
    }

    /** A consumer rejects an item. */
    void rejecting(String item) {
        history(item).rejected = true;
    }

    void ackBegun(String item) {
        history(item).doubts++;
    }

    /** A consumer learned the outcome of its acknowledgement; a killed one reports nothing. */
    void ackEnded(String item, String consumer, Outcome outcome) {
        ItemHistory history = history(item);
        if (outcome == Outcome.DONE) {
            leave(history);
            if (++history.acknowledged > 1) {
                violations.violated(ONCE, consumer + " acknowledged " + item + " a second time");
            }
        } else if (outcome == Outcome.REFUSED) {
            history.doubts--;
        }
    }

    /** A cancellation, which was reported like an acknowledgement, has not found an item in the queue. */
    void notFound(String item, String who) {
        if (!history(item).strayed && isQueued.test(item)) {
            violations.violated(NOTHING_LOST, who + " could not find " + item + ", which is in the queue");
        }
    }

    /** Like {@link #ackEnded}, for a program that does not respect claims and may take a claimed item. */
    void removedDespiteClaim(String item, String who, Outcome outcome) {
        history(item).removedDespiteClaim = true;
        ackEnded(item, who, outcome);
    }

    private ItemHistory history(String item) {
        ItemHistory history = byItem.get(item);
        if (history == null) {
            throw new IllegalStateException("There was no report of " + item);
        }
        return history;
    }

    int deliveries() {
        return deliveries;
    }

    /**
     * All available items were consumed.
     *
     * @param postponed returns whether an item exists that may not be delivered yet
     */
    void end(Predicate<String> postponed) {
        for (ItemHistory history : inOrder) {
            if (history.put == Outcome.DONE && !history.isGone() && !postponed.test(history.item)) {
                violations.violated(NOTHING_LOST, history.item + " was put, but never acknowledged");
            }
        }
    }
}

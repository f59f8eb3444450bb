package io.pinfold.simulator.recipes;

import io.pinfold.queue.Delivery;
import io.pinfold.queue.Receipt;
import io.pinfold.testing.sim.SimContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks the batches of a queue against its committed state. An item with a key must not be delivered while an earlier one of its key
 * is in the queue, even if no consumer has ever heard of that one. Confined to the simulation thread.
 */
final class BatchChecker {
    static final String SHAPE = "QueueBatchShape";

    /** An item with a key, and the IDs of the items of that key whose puts had returned when its put began. */
    private record Keyed(String key, List<String> earlierIds) {}

    private final SimContext context;
    private final String queue;
    private final int maxSize;
    private final Map<String, Keyed> keyedItems = new HashMap<>();
    private final Map<String, List<String>> idsByKey = new HashMap<>();
    /** The IDs of the items that were put, until a handler has returned without giving them back. */
    private final Set<String> unhandled = new LinkedHashSet<>();

    private final Set<String> handled = new HashSet<>();

    BatchChecker(SimContext context, String queue, int maxSize) {
        this.context = context;
        this.queue = queue;
        this.maxSize = maxSize;
    }

    void putBegun(String item, String key) {
        keyedItems.put(item, new Keyed(key, List.copyOf(idsOf(key))));
    }

    void putEnded(String item, Receipt receipt) {
        Keyed keyed = keyedItems.get(item);
        if (keyed != null) {
            idsOf(keyed.key()).add(receipt.id());
        }
        if (!handled.contains(receipt.id())) {
            unhandled.add(receipt.id());
        }
    }

    private List<String> idsOf(String key) {
        return idsByKey.computeIfAbsent(key, absent -> new ArrayList<>());
    }

    void delivered(List<Delivery<String>> batch, String consumer) {
        if (batch.size() > maxSize
                || batch.stream().map(Delivery::fencingToken).distinct().count() != 1) {
            context.violated(SHAPE, consumer + " received too many items, or several tokens: " + batch);
        }
        Set<String> keys = new HashSet<>();
        for (Delivery<String> delivery : batch) {
            Keyed keyed = keyedItems.get(delivery.item());
            if (keyed == null) {
                continue;
            }
            if (!keys.add(keyed.key())) {
                context.violated(SHAPE, consumer + " received two items of " + keyed.key() + " in " + batch);
            }
            for (String path : queuedPaths()) {
                if (keyed.earlierIds().stream().anyMatch(path::contains)) {
                    context.violated(QueueChecker.ORDER, consumer + " received " + delivery.item() + " before " + path);
                }
            }
        }
    }

    /** A handler is about to return, and has left this delivery to the consumer. */
    void handled(Delivery<String> delivery) {
        handled.add(delivery.id());
        unhandled.remove(delivery.id());
    }

    int handledItems() {
        return handled.size();
    }

    /** The consumers have had enough time for all items that are due. */
    void end() {
        List<String> left = queuedPaths();
        for (String id : unhandled) {
            if (left.stream().noneMatch(path -> path.contains(id))) {
                context.violated(QueueChecker.NOTHING_LOST, id + " has left the queue, but was never handled");
            }
        }
        Postponed notDue = new Postponed(context, queue);
        for (String path : left) {
            var item = context.committed(path);
            if (item != null && !notDue.contains(item.data())) {
                context.violated(QueueChecker.NOTHING_LOST, path + " was put, but never acknowledged");
            }
        }
    }

    private List<String> queuedPaths() {
        return CommittedChildren.below(context, queue + "/items")
                .flatMap(bucket -> CommittedChildren.below(context, bucket))
                .toList();
    }
}

package io.pinfold.queue;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;

/**
 * A consumer's copy of the queue's state: which items exist and which of them are free, in the order of delivery.
 * Listings and events are applied in the order of the server. With watches, the copy always equals an earlier state of the queue;
 * a {@link BacklogPoller} refreshes only parts of it.
 * Makes no calls. Confined to the queue's executor.
 *
 * <p>An item is free if it is due, unclaimed, not being claimed by this process, and the first one of its key, if it
 * has one. A paused queue has no free items.
 */
final class ClaimableItems {
    private final BiFunction<Integer, String, Optional<Item>> parser;
    private final TreeMap<Integer, Map<String, Item>> buckets = new TreeMap<>();
    private final Map<String, Item> byId = new HashMap<>();
    private final Map<String, TreeSet<Item>> byKey = new HashMap<>();
    private final Set<String> markers = new HashSet<>();
    private final Set<Item> busy = new TreeSet<>(Item.BY_ARRIVAL);
    private final TreeSet<Item> delayed = new TreeSet<>(Item.BY_DUE);
    private final TreeSet<Item> free = new TreeSet<>(Item.BY_PRIORITY);
    private long now;

    /** Creates an empty copy; the parser converts bucket and name to an item. */
    ClaimableItems(BiFunction<Integer, String, Optional<Item>> parser) {
        this.parser = parser;
    }

    // ---- what the server says --------------------------------------------------------------------------------------

    void bucketAdded(int bucket) {
        itemsOf(bucket);
    }

    /** {@return the items of a bucket by name; the bucket is known from now on} */
    private Map<String, Item> itemsOf(int bucket) {
        return buckets.computeIfAbsent(bucket, number -> new HashMap<>());
    }

    void bucketRemoved(int bucket) {
        Map<String, Item> items = buckets.remove(bucket);
        if (items != null) {
            items.values().forEach(this::forget);
        }
    }

    /** All buckets were listed; missing ones have been deleted. */
    void bucketsListed(Collection<Integer> numbers) {
        for (Integer known : List.copyOf(buckets.keySet())) {
            if (!numbers.contains(known)) {
                bucketRemoved(known);
            }
        }
        numbers.forEach(this::bucketAdded);
    }

    void itemAdded(int bucket, String name) {
        Map<String, Item> items = itemsOf(bucket);
        if (!items.containsKey(name)) {
            parser.apply(bucket, name).ifPresent(item -> {
                items.put(name, item);
                remember(item);
            });
        }
    }

    void itemRemoved(int bucket, String name) {
        Map<String, Item> items = buckets.get(bucket);
        Item item = items == null ? null : items.remove(name);
        if (item != null) {
            forget(item);
        }
    }

    /** All items of a bucket were listed. */
    void itemsListed(int bucket, Collection<String> names) {
        Set<String> listed = new HashSet<>(names);
        for (String known : List.copyOf(itemsOf(bucket).keySet())) {
            if (!listed.contains(known)) {
                itemRemoved(bucket, known);
            }
        }
        names.forEach(name -> itemAdded(bucket, name));
    }

    void markerAdded(String marker) {
        if (markers.add(marker)) {
            reconsiderMarked(marker);
        }
    }

    void markerRemoved(String marker) {
        if (markers.remove(marker)) {
            reconsiderMarked(marker);
        }
    }

    /** All markers were listed. */
    void markersListed(Collection<String> names) {
        Set<String> changed = new HashSet<>(markers);
        changed.addAll(names);
        markers.clear();
        markers.addAll(names);
        changed.forEach(this::reconsiderMarked);
    }

    /** The leader's clock has reached this time. */
    void timeIs(long leaderMillis) {
        now = Math.max(now, leaderMillis);
        while (!delayed.isEmpty() && delayed.first().due() <= now) {
            reconsider(delayed.pollFirst());
        }
    }

    // ---- what this process does ------------------------------------------------------------------------------------

    /** {@return a free item, after skipping this many if there are more} It is busy from now on. */
    Optional<Item> begin(int passOver) {
        List<Item> first = first(passOver + 1);
        return first.isEmpty()
                ? Optional.empty()
                : Optional.of(first.get(first.size() - 1)).filter(this::begin);
    }

    /** {@return whether the item was free} If so, it is busy from now on. */
    boolean begin(Item item) {
        return free.remove(item) && busy.add(item);
    }

    /** {@return whether the item was not busy before} It is busy until {@link #end}. */
    boolean skip(Item item) {
        free.remove(item);
        return busy.add(item);
    }

    /** The attempt to claim an item has ended. */
    void end(Item item) {
        if (busy.remove(item) && knows(item)) {
            reconsider(item);
        }
    }

    // ---- what it shows ---------------------------------------------------------------------------------------------

    boolean hasFree() {
        return !free.isEmpty() && !markers.contains(DeliverySwitch.PAUSED);
    }

    /** {@return the first free items, in the order of delivery} */
    List<Item> first(int limit) {
        List<Item> first = new ArrayList<>();
        Iterator<Item> all = hasFree() ? free.iterator() : Collections.emptyIterator();
        while (all.hasNext() && first.size() < limit) {
            first.add(all.next());
        }
        return first;
    }

    /** {@return whether the item is known to be deleted or claimed} */
    boolean isTaken(Item item) {
        return !knows(item) || markers.contains(item.marker());
    }

    int lastBucket() {
        return buckets.isEmpty() ? 0 : buckets.lastKey();
    }

    /** {@return the time when the next delayed item is due, by the leader's clock; empty if there is none} */
    OptionalLong nextDue() {
        return delayed.isEmpty()
                ? OptionalLong.empty()
                : OptionalLong.of(delayed.first().due());
    }

    /** {@return the closed buckets that are empty} */
    List<Integer> usedUp() {
        List<Integer> empty = new ArrayList<>();
        buckets.forEach((number, items) -> {
            if (items.isEmpty() && !number.equals(buckets.lastKey())) {
                empty.add(number);
            }
        });
        return empty;
    }

    int size() {
        return byId.size();
    }

    // ---- transitions -----------------------------------------------------------------------------------------------

    private void remember(Item item) {
        byId.put(item.id(), item);
        if (item.hasKey()) {
            TreeSet<Item> ofKey = byKey.computeIfAbsent(item.keyToken(), token -> new TreeSet<>(Item.BY_ARRIVAL));
            Item first = ofKey.isEmpty() ? null : ofKey.first();
            ofKey.add(item);
            if (first != null) {
                reconsider(first); // the listings of buckets may arrive in any order
            }
        }
        if (item.due() > now) {
            delayed.add(item);
        } else {
            reconsider(item);
        }
    }

    private void forget(Item item) {
        byId.remove(item.id(), item);
        delayed.remove(item);
        free.remove(item);
        TreeSet<Item> ofKey = byKey.get(item.keyToken());
        if (ofKey != null) {
            ofKey.remove(item);
            if (ofKey.isEmpty()) {
                byKey.remove(item.keyToken());
            } else {
                reconsider(ofKey.first());
            }
        }
    }

    private void reconsiderMarked(String marker) {
        TreeSet<Item> ofKey = byKey.get(marker);
        Item item = ofKey == null ? byId.get(marker) : ofKey.first();
        if (item != null) {
            reconsider(item);
        }
    }

    private void reconsider(Item item) {
        if (item.due() <= now && !busy.contains(item) && !markers.contains(item.marker()) && isFirstOfKey(item)) {
            free.add(item);
        } else {
            free.remove(item);
        }
    }

    private boolean isFirstOfKey(Item item) {
        TreeSet<Item> ofKey = byKey.get(item.keyToken());
        return ofKey == null || ofKey.first().equals(item);
    }

    private boolean knows(Item item) {
        return item.equals(byId.get(item.id()));
    }
}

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
import java.util.stream.Stream;

/**
 * A consumer's copy of the queue's state: which items exist and which of them are free, in the order of delivery.
 * Listings and events are applied in the order of the server. With watches, the copy always equals an earlier state of the queue;
 * a {@link BacklogPoller} refreshes only parts of it.
 * Makes no calls. Confined to the queue's executor.
 *
 * <p>An item is free if it is due, unclaimed, not being claimed by this process, and the first one of its key, if it
 * has one. A paused queue has no free items.
 *
 * <p>Items without a key and a delay do not affect other items. A bucket that has only such items of one priority is therefore parsed
 * only when it is needed, so a consumer spends almost nothing on the items that others take.
 */
final class ClaimableItems {
    /** The listing of an unparsed bucket. Its placeholder stands for all its items in {@link #free}. */
    private record Unparsed(Item placeholder, List<String> names) {}

    private final BiFunction<Integer, String, Optional<Item>> parser;
    private final TreeMap<Integer, Map<String, Item>> buckets = new TreeMap<>();
    private final Map<Integer, Unparsed> unparsed = new HashMap<>();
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
        buckets.computeIfAbsent(bucket, number -> new HashMap<>());
    }

    /** {@return the items of a bucket by name; the bucket is known and parsed from now on} */
    private Map<String, Item> itemsOf(int bucket) {
        takeUnparsed(bucket).forEach(name -> itemAdded(bucket, name));
        return buckets.computeIfAbsent(bucket, number -> new HashMap<>());
    }

    private List<String> takeUnparsed(int bucket) {
        Unparsed listing = unparsed.remove(bucket);
        return listing != null && free.remove(listing.placeholder()) ? listing.names() : List.of();
    }

    void bucketRemoved(int bucket) {
        takeUnparsed(bucket);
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
        Item item = buckets.containsKey(bucket) ? itemsOf(bucket).remove(name) : null;
        if (item != null) {
            forget(item);
        }
    }

    /** All items of a bucket were listed. */
    void itemsListed(int bucket, List<String> names) {
        takeUnparsed(bucket);
        Optional<Item> placeholder = placeholder(bucket, names);
        List<String> toParse = placeholder.isPresent() ? List.of() : names;
        Set<String> gone = new HashSet<>(itemsOf(bucket).keySet());
        toParse.forEach(gone::remove);
        gone.forEach(name -> itemRemoved(bucket, name));
        toParse.forEach(name -> itemAdded(bucket, name));
        placeholder.filter(free::add).ifPresent(item -> unparsed.put(bucket, new Unparsed(item, names)));
    }

    /** {@return the placeholder for a listing that need not be parsed} It must stand for at least one free item. */
    private Optional<Item> placeholder(int bucket, List<String> names) {
        return names.size() > markers.size() + busy.size()
                ? parser.apply(bucket, names.get(0)).flatMap(sample -> sample.placeholderFor(names))
                : Optional.empty();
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
        return first(passOver + 1).stream().reduce((earlier, later) -> later).filter(this::begin);
    }

    /** {@return whether the item was free} If so, it is busy from now on. */
    boolean begin(Item item) {
        return (free.remove(item) || unparsed.containsKey(item.bucket()) && isFree(item)) && busy.add(item);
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
        return !first(1).isEmpty();
    }

    /** {@return the first free items, in the order of delivery} */
    private List<Item> first(int limit) {
        List<Item> first = head(limit);
        for (Item item : first) {
            if (unparsed.containsKey(item.bucket())) {
                itemsOf(item.bucket());
                return first(limit);
            }
        }
        return first;
    }

    /** {@return the first free items, without parsing any: a placeholder is repeated for each item of its bucket} */
    List<Item> head(int limit) {
        List<Item> head = new ArrayList<>();
        Iterator<Item> all = markers.contains(DeliverySwitch.PAUSED) ? Collections.emptyIterator() : free.iterator();
        while (all.hasNext() && head.size() < limit) {
            Item item = all.next();
            Unparsed listing = unparsed.get(item.bucket());
            int count = listing == null ? 1 : listing.names().size();
            head.addAll(Collections.nCopies(Math.min(count, limit - head.size()), item));
        }
        return head;
    }

    /** {@return the free items from a position on, given those of the {@link #head} that are in one bucket} */
    Stream<Item> from(int position, int bucket, List<Item> ofBucket) {
        Unparsed listing = unparsed.get(bucket);
        return listing == null || ofBucket.isEmpty()
                ? ofBucket.stream().skip(position)
                : listing.names().stream()
                        .skip(position)
                        .flatMap(name -> parser.apply(bucket, name).filter(this::isFree).stream());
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
        return buckets.headMap(lastBucket()).keySet().stream()
                .filter(number ->
                        !unparsed.containsKey(number) && itemsOf(number).isEmpty())
                .toList();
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
        if (isFree(item)) {
            free.add(item);
        } else {
            free.remove(item);
        }
    }

    private boolean isFree(Item item) {
        return item.due() <= now && !busy.contains(item) && !markers.contains(item.marker()) && isFirstOfKey(item);
    }

    private boolean isFirstOfKey(Item item) {
        TreeSet<Item> ofKey = byKey.get(item.keyToken());
        return ofKey == null || ofKey.first().equals(item);
    }

    private boolean knows(Item item) {
        return item.equals(byId.get(item.id()));
    }
}

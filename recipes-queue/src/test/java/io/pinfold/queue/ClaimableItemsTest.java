package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ClaimableItemsTest {
    private int parsed;
    private final ClaimableItems claimable = new ClaimableItems((bucket, name) -> {
        parsed++;
        return Item.parse(bucket, name);
    });

    private static String guid(int n) {
        return String.format("00000000-0000-4000-8000-%012d", n);
    }

    private static String name(int priority, long due, String key, int n) {
        return Item.request(priority, due, key, guid(n)) + String.format("%010d", n);
    }

    private static String plain(int n) {
        return name(500, 0, Item.NO_KEY, n);
    }

    private static List<String> plain(int from, int to) {
        return IntStream.range(from, to).mapToObj(n -> plain(n)).toList();
    }

    private List<Integer> taken() {
        return taken(claimable);
    }

    private static List<Integer> taken(ClaimableItems items) {
        List<Integer> order = new ArrayList<>();
        for (Optional<Item> item = items.begin(0); item.isPresent(); item = items.begin(0)) {
            order.add(item.get().sequence());
        }
        return order;
    }

    @Test
    void itemsAreOrderedByPriorityAndArrival() {
        claimable.itemAdded(1, plain(7));
        claimable.itemAdded(0, plain(3));
        claimable.itemAdded(1, name(100, 0, Item.NO_KEY, 9));
        claimable.itemAdded(0, plain(2));

        assertEquals(List.of(9, 2, 3, 7), taken());
    }

    @Test
    void busyOrMarkedItemIsNotFree() {
        claimable.itemAdded(0, plain(1));
        claimable.itemAdded(0, plain(2));
        claimable.markerAdded(guid(1));
        Item second = claimable.begin(0).orElseThrow();

        assertEquals(2, second.sequence());
        assertFalse(claimable.hasFree());
        claimable.end(second);
        claimable.markerRemoved(guid(1));
        assertEquals(List.of(1, 2), taken());
    }

    @Test
    void markerKnownBeforeItsItemCounts() {
        claimable.markerAdded(guid(1));
        claimable.itemAdded(0, plain(1));

        assertFalse(claimable.hasFree());
    }

    @Test
    void onlyTheFirstItemOfAKeyIsFree() {
        claimable.itemAdded(0, name(500, 0, "=a", 1));
        claimable.itemAdded(0, name(1, 0, "=a", 2));
        claimable.itemAdded(0, name(500, 0, "=b", 3));

        assertEquals(List.of(1, 3), taken());
        claimable.itemRemoved(0, name(500, 0, "=a", 1));
        assertEquals(List.of(2), taken());
    }

    @Test
    void firstItemOfAKeyMayBeListedLast() {
        claimable.itemAdded(1, name(500, 0, "=a", 2));
        claimable.itemAdded(0, name(500, 0, "=a", 1));

        assertEquals(List.of(1), taken());
    }

    @Test
    void markerOfAKeyBlocksItsFirstItem() {
        claimable.itemAdded(0, name(500, 0, "=a", 1));
        claimable.markerAdded("=a");

        assertFalse(claimable.hasFree());
        claimable.itemRemoved(0, name(500, 0, "=a", 1));
        claimable.itemAdded(0, name(500, 0, "=a", 2));
        assertFalse(claimable.hasFree());
        claimable.markerRemoved("=a");
        assertEquals(List.of(2), taken());
    }

    @Test
    void delayedItemBlocksItsKeyUntilItIsDue() {
        claimable.itemAdded(0, name(500, 2000, "=a", 1));
        claimable.itemAdded(0, name(500, 0, "=a", 2));
        claimable.itemAdded(0, name(500, 1000, Item.NO_KEY, 3));

        assertEquals(List.of(), taken());
        assertEquals(OptionalLong.of(1000), claimable.nextDue());
        claimable.timeIs(1000);
        assertEquals(List.of(3), taken());
        claimable.timeIs(2500);
        assertEquals(List.of(1), taken());
        assertEquals(OptionalLong.empty(), claimable.nextDue());
    }

    @Test
    void listingReplacesTheKnownItems() {
        claimable.itemAdded(0, plain(1));
        claimable.itemAdded(0, plain(2));
        claimable.markerAdded(guid(2));

        claimable.itemsListed(0, List.of(plain(2), plain(3)));
        claimable.markersListed(List.of(guid(3)));

        assertEquals(List.of(2), taken());
        claimable.markerRemoved(guid(3));
        assertEquals(List.of(3), taken());
    }

    @Test
    void deletedBucketRemovesItsItems() {
        claimable.itemAdded(0, plain(1));
        claimable.itemAdded(1, plain(2));

        claimable.bucketsListed(List.of(1, 2));

        assertEquals(List.of(2), taken());
        claimable.itemRemoved(1, plain(2));
        assertEquals(List.of(1), claimable.usedUp());
    }

    @Test
    void otherNamesAreIgnored() {
        claimable.itemAdded(0, "notes");
        claimable.itemAdded(0, "500.0._.x.0000000001");
        claimable.itemRemoved(7, "notes");

        assertFalse(claimable.hasFree());
        claimable.bucketAdded(1);
        assertEquals(List.of(0), claimable.usedUp());
    }

    @Test
    void skipIsLimitedByTheNumberOfFreeItems() {
        claimable.itemAdded(0, plain(1));
        claimable.itemAdded(0, plain(2));

        assertEquals(2, claimable.begin(5).orElseThrow().sequence());
        assertTrue(claimable.hasFree());
    }

    @Test
    void attemptThatEndsAfterTheDeletionLeavesNoFreeItem() {
        claimable.itemAdded(0, plain(1));
        Item tried = claimable.begin(0).orElseThrow();
        claimable.itemRemoved(0, plain(1));

        claimable.end(tried);

        assertFalse(claimable.hasFree());
    }

    @Test
    void onlyTheItemsOfARunAreParsed() {
        IntStream.range(0, 10)
                .forEach(bucket -> claimable.itemsListed(bucket, plain(100 * bucket, 100 * bucket + 100)));
        claimable.markerAdded(guid(151));
        List<Item> head = claimable.head(250);
        parsed = 0;

        List<Item> run = claimable.from(50, 1, head.subList(100, 200)).limit(3).toList();

        assertEquals(250, head.size());
        assertEquals(List.of(150, 152, 153), run.stream().map(Item::sequence).toList());
        assertEquals(4, parsed);
        assertEquals(List.of(), claimable.usedUp());
        assertTrue(claimable.begin(run.get(0)));
        assertFalse(claimable.begin(run.get(0)), "the item is busy");
    }

    @Test
    void bucketWhoseItemsAreAllClaimedIsNoBacklog() {
        claimable.markersListed(List.of(guid(0), guid(1)));
        claimable.itemsListed(0, plain(0, 2));

        assertEquals(List.of(), claimable.head(10));
    }

    @Test
    @Tag("slow")
    void unparsedBucketsAreDeliveredInTheSameOrderAsParsedOnes() {
        for (int seed = 0; seed < 500; seed++) {
            Random random = new Random(seed);
            ClaimableItems lazy = new ClaimableItems(Item::parse);
            ClaimableItems eager = new ClaimableItems(Item::parse);
            List<Integer> buckets = new ArrayList<>(List.of(0, 1, 2, 3));
            Collections.shuffle(buckets, random);
            for (int bucket : buckets) {
                List<String> names = randomBucket(random, bucket);
                lazy.itemsListed(bucket, randomBucket(random, bucket));
                lazy.itemsListed(bucket, names);
                names.forEach(name -> eager.itemAdded(bucket, name));
                String changed = names.get(random.nextInt(names.size()));
                int event = random.nextInt(6);
                for (ClaimableItems items : List.of(lazy, eager)) {
                    switch (event) {
                        case 0 -> items.itemRemoved(bucket, changed);
                        case 1 -> items.itemAdded(bucket, name(1, 0, Item.NO_KEY, 10 * bucket + 9));
                        case 2 -> items.markerAdded(guid(10 * bucket));
                        case 3 -> items.bucketRemoved(bucket);
                        default -> items.bucketAdded(bucket);
                    }
                }
            }

            assertEquals(eager.usedUp(), lazy.usedUp(), "seed " + seed);
            assertEquals(taken(eager), taken(lazy), "seed " + seed);
        }
    }

    /** {@return names in any order, of which a few have a key, a delay or another priority} */
    private static List<String> randomBucket(Random random, int bucket) {
        int priority = 499 + random.nextInt(2);
        List<String> names = new ArrayList<>();
        for (int n = 10 * bucket + random.nextInt(6); n >= 10 * bucket; n--) {
            int kind = random.nextInt(20);
            names.add(name(kind == 0 ? 1 : priority, kind == 1 ? 1000 : 0, kind == 2 ? "=a" : Item.NO_KEY, n));
        }
        Collections.shuffle(names, random);
        return names;
    }
}

package io.pinfold.queue.format;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class BlockedKeysTest {
    private static final long NOW = 1_000;
    private static final long LATER = NOW + 1;

    private final BlockedKeys keys = new BlockedKeys(NOW);

    @Test
    void dueItemsBehindADelayedOneOfTheirKeyAreBlockedInAnyOrderOfAdding() {
        Item behind = item("=a", 1, 0, 0);
        Item overdueBehind = item("=a", 1, 2, NOW);
        List<Item> items = new ArrayList<>(List.of(
                item("=a", 0, 5, 0),
                item("=a", 0, 6, LATER),
                behind,
                item("=a", 1, 1, LATER),
                overdueBehind,
                item("=b", 1, 3, NOW),
                item("=b", 1, 4, 0),
                item(Item.NO_KEY, 1, 5, LATER),
                item(Item.NO_KEY, 1, 6, 0)));
        Random random = new Random(1);

        for (int round = 0; round < 20; round++) {
            Collections.shuffle(items, random);
            BlockedKeys shuffled = new BlockedKeys(NOW);
            items.forEach(item -> shuffled.add(item, item.due()));
            assertEquals(
                    List.of(behind, overdueBehind),
                    items.stream()
                            .filter(shuffled::isBlocked)
                            .sorted(Item.BY_ARRIVAL)
                            .toList());
        }
    }

    @Test
    void itemWaitsForAConsumerOnlySinceTheDelayBeforeItHasEnded() {
        keys.add(item("=a", 0, 4, 950), 950);
        keys.add(item("=a", 0, 1, 900), 900);

        assertEquals(100, keys.waitingSinceMillis(item("=a", 0, 0, 0), 100));
        assertEquals(900, keys.waitingSinceMillis(item("=a", 0, 2, 0), 100));
        assertEquals(990, keys.waitingSinceMillis(item("=a", 0, 3, 0), 990));
        assertEquals(100, keys.waitingSinceMillis(item("=b", 0, 5, 0), 100));
    }

    /** An alarm that is raised needlessly is better than one that is silenced for every key. */
    @Test
    void keysBeyondTheLimitHoldUpNothing() {
        for (int i = 0; i <= 100_000; i++) {
            keys.add(item("=" + i, 0, i, LATER), LATER);
        }

        assertTrue(keys.isBlocked(item("=99999", 1, 0, 0)));
        assertFalse(keys.isBlocked(item("=100000", 1, 0, 0)));
    }

    private static Item item(String key, int bucket, int sequence, long due) {
        return new Item(bucket, 500, due, key, "id", sequence);
    }
}

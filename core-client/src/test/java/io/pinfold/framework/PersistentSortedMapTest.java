package io.pinfold.framework;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class PersistentSortedMapTest {
    @Test
    void mapBehavesLikeATreeMap() {
        Random random = new Random(1);
        TreeMap<String, Integer> model = new TreeMap<>();
        PersistentSortedMap<Integer> tree = null;
        for (int i = 0; i < 20_000; i++) {
            String key = "k" + random.nextInt(500);
            if (random.nextInt(3) == 0) {
                tree = PersistentSortedMap.without(tree, key);
                model.remove(key);
            } else {
                tree = PersistentSortedMap.with(tree, key, i);
                model.put(key, i);
            }
            String probe = "k" + random.nextInt(500);
            assertEquals(model.get(probe), PersistentSortedMap.get(tree, probe));
            assertEquals(model.ceilingKey(probe), PersistentSortedMap.ceiling(tree, probe));
            assertEquals(model.size(), PersistentSortedMap.size(tree));
        }
        assertEquals(new ArrayList<>(model.subMap("k2", "k4").values()), values(tree, "k2", "k4"));
    }

    @Test
    void mapIsImmutable() {
        PersistentSortedMap<Integer> old = null;
        for (int i = 0; i < 100; i++) {
            old = PersistentSortedMap.with(old, "k" + i, i);
        }
        List<Integer> before = values(old, "", "z");
        PersistentSortedMap<Integer> changed = old;
        for (int i = 0; i < 100; i += 2) {
            changed = PersistentSortedMap.without(PersistentSortedMap.with(changed, "m" + i, i), "k" + i);
        }

        assertEquals(before, values(old, "", "z"));
        assertEquals(100, PersistentSortedMap.size(changed));
    }

    @Test
    @Tag("slow")
    void mapStaysBalancedForSortedKeys() {
        PersistentSortedMap<Integer> tree = null;
        for (int i = 0; i < 100_000; i++) { // a tree as deep as long would overflow the stack
            tree = PersistentSortedMap.with(tree, String.format("%06d", i), i);
        }
        int[] count = new int[1];

        PersistentSortedMap.forEach(tree, "", "9999999", value -> count[0]++);

        assertEquals(100_000, count[0]);
        assertTrue(PersistentSortedMap.get(tree, "099999") == 99_999);
    }

    private static List<Integer> values(PersistentSortedMap<Integer> tree, String from, String before) {
        List<Integer> values = new ArrayList<>();
        PersistentSortedMap.forEach(tree, from, before, values::add);
        return values;
    }
}

package io.pinfold.server.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.WatchEvent;
import io.pinfold.ZnodePath;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The index beside plain sets that are searched from end to end. */
@Tag("slow")
class WatchPropertiesTest {
    private static final String[] PATHS = {"/", "/a", "/b", "/a/b", "/a/c", "/a/b/c", "/a/" + "d".repeat(250)};

    private record Entry(int watcher, String path, int kind) {}

    private final Set<Entry> naive = new LinkedHashSet<>();
    private final Map<Integer, Long> reserved = new HashMap<>();
    private final WatchIndex<Integer> index = new WatchIndex<>();

    @Test
    void tellsTheSameAsSetsThatAreSearchedFromEndToEnd() {
        for (int seed = 0; seed < 300; seed++) {
            Random random = new Random(seed);
            for (int step = 0; step < 200; step++) {
                step(random, "seed " + seed + " step " + step);
                assertTrue(naive.size() <= index.count());
                if (!index.isSweeping()) {
                    assertEquals(naive.size(), index.count());
                    assertEquals(expectedWeight(), index.weight());
                }
            }
            for (int watcher = 0; watcher < 40; watcher++) {
                index.removeConnection(watcher);
            }
            sweep();
            naive.clear();
            reserved.clear();
            assertEquals(0, index.pathCount() + index.watcherCount() + index.count() + index.weight());
        }
    }

    private void sweep() {
        while (index.isSweeping()) {
            assertTrue(index.sweep(3) <= 3);
        }
    }

    private void step(Random random, String when) {
        String path = PATHS[random.nextInt(PATHS.length)];
        int watcher = random.nextInt(random.nextBoolean() ? 4 : 40);
        int choice = random.nextInt(20);
        if (choice < 12) {
            add(watcher, path, random.nextInt(4));
        } else if (choice == 12) {
            index.removeConnection(watcher);
            if (random.nextBoolean()) {
                sweep();
            }
            naive.removeIf(entry -> entry.watcher == watcher);
            reserved.remove(watcher);
        } else if (choice == 13) {
            int type = 1 + random.nextInt(5);
            boolean there = naive.removeIf(
                    entry -> entry.watcher == watcher && entry.path.equals(path) && matches(entry.kind, type));
            assertEquals(there, index.contains(path, watcher, type), when);
            assertEquals(there, index.remove(path, watcher, type), when);
        } else {
            List<String> told = new ArrayList<>();
            EventSink<Integer> sink = (to, type, at) -> told.add(type.number() + " " + at + " to " + to);
            int change = random.nextInt(3);
            if (change == 0) {
                index.created(path, sink);
            } else if (change == 1) {
                index.deleted(path, sink);
            } else {
                index.dataChanged(path, sink);
            }
            assertEquals(new TreeSet<>(told).size(), told.size(), when);
            assertEquals(expected(path, change), new TreeSet<>(told), when);
        }
    }

    private static long weightOf(String path) {
        return 1 + path.length() / 100;
    }

    private boolean isWatching(int watcher, String path) {
        return naive.stream().anyMatch(entry -> entry.watcher == watcher && entry.path.equals(path));
    }

    private void fire(Entry entry) {
        naive.remove(entry);
        if (!isWatching(entry.watcher, entry.path)) {
            reserved.merge(entry.watcher, weightOf(entry.path), Long::sum);
        }
    }

    private long expectedWeight() {
        long watched = naive.stream()
                .map(entry -> new Entry(entry.watcher, entry.path, 0))
                .distinct()
                .mapToLong(entry -> weightOf(entry.path))
                .sum();
        return watched + reserved.values().stream().mapToLong(Long::longValue).sum();
    }

    private static boolean matches(int kind, int type) {
        return type == 3 || kind == new int[] {-1, 1, 0, -1, 2, 3}[type];
    }

    private void add(int watcher, String path, int kind) {
        long cost = isWatching(watcher, path) ? 0 : weightOf(path);
        long reused = Math.min(cost, reserved.getOrDefault(watcher, 0L));
        assertEquals(cost - reused, index.growth(path, watcher));
        reserved.merge(watcher, -reused, Long::sum);
        naive.add(new Entry(watcher, path, kind));
        switch (kind) {
            case 0 -> index.add(path, watcher, Watch.DATA);
            case 1 -> index.add(path, watcher, Watch.CHILD);
            case 2 -> index.add(path, watcher, Watch.PERSISTENT);
            default -> index.add(path, watcher, Watch.RECURSIVE);
        }
    }

    private Set<String> expected(String path, int change) {
        WatchEvent.Type type = WatchEvent.Type.ofNumber(change + 1);
        Set<String> told = new TreeSet<>();
        String below = path.equals("/") ? "/" : path + "/";
        for (Entry entry : List.copyOf(naive)) {
            boolean oneShot = entry.kind == 0 || entry.kind == 1 && change == 1;
            boolean onNode = entry.path.equals(path) && (oneShot || entry.kind >= 2);
            boolean above = entry.kind == 3 && below.startsWith(entry.path.equals("/") ? "/" : entry.path + "/");
            if (type != null && (onNode || above)) {
                told.add(type.number() + " " + path + " to " + entry.watcher);
            }
            if (onNode && oneShot) {
                fire(entry);
            }
        }
        String parent = ZnodePath.parent(path);
        for (Entry entry : List.copyOf(naive)) {
            if (change != 2 && entry.path.equals(parent) && (entry.kind == 1 || entry.kind == 2)) {
                told.add("4 " + parent + " to " + entry.watcher);
                if (entry.kind == 1) {
                    fire(entry);
                }
            }
        }
        return told;
    }
}

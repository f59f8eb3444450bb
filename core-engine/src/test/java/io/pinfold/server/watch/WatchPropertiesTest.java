package io.pinfold.server.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.WatchEvent;
import io.pinfold.ZnodePath;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The index beside plain sets that are searched from end to end. */
@Tag("slow")
class WatchPropertiesTest {
    private static final String[] PATHS = {
        "/",
        "/a",
        "/b",
        "/a/b",
        "/a/c",
        "/a/b/c",
        "/a/" + "d".repeat(250),
        "/a/" + "e".repeat(100),
        "/" + "f".repeat(700)
    };

    private record Entry(int watcher, String path, int kind) {}

    private final Set<Entry> naive = new LinkedHashSet<>();
    /** The watches that have fired since their watcher last set one on another path. */
    private final Set<Entry> fired = new HashSet<>();

    private final WatchIndex<Integer> index = new WatchIndex<>();

    @Test
    void tellsTheSameAsSetsThatAreSearchedFromEndToEnd() {
        for (int seed = 0; seed < 300; seed++) {
            Random random = new Random(seed);
            Set<Entry> firedEarlier = Set.of();
            for (int step = 0; step < 200; step++) {
                step(random, "seed " + seed + " step " + step);
                assertTrue(naive.size() <= index.count());
                if (!index.isSweeping()) {
                    assertEquals(naive.size(), index.count());
                    assertTrue(weightOf(Stream.concat(naive.stream(), fired.stream())) <= index.weight());
                }
                if (random.nextInt(50) == 0) {
                    sweep();
                    index.freeUnused();
                    index.freeUnused();
                    fired.clear();
                    assertEquals(weightOf(naive.stream()), index.weight());
                } else if (random.nextInt(20) == 0) {
                    // Only one period passes, so the next watches may use room that is about to be freed.
                    index.freeUnused();
                    fired.removeAll(firedEarlier);
                    firedEarlier = Set.copyOf(fired);
                }
            }
            for (int watcher = 0; watcher < 40; watcher++) {
                index.removeConnection(watcher);
            }
            sweep();
            naive.clear();
            fired.clear();
            assertEquals(
                    0, index.pathCount() + index.watcherCount() + index.count() + index.weight() + index.pathWeight());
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
            fired.removeIf(entry -> entry.watcher == watcher);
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
            long weight = index.weight();
            if (change == 0) {
                index.created(path, sink);
            } else if (change == 1) {
                index.deleted(path, sink);
            } else {
                index.dataChanged(path, sink);
            }
            assertEquals(new TreeSet<>(told).size(), told.size(), when);
            assertEquals(expected(path, change), new TreeSet<>(told), when);
            assertEquals(weight, index.weight(), when);
        }
    }

    private boolean isWatching(int watcher, String path) {
        return naive.stream().anyMatch(entry -> entry.watcher == watcher && entry.path.equals(path));
    }

    private void fire(Entry entry) {
        naive.remove(entry);
        if (!isWatching(entry.watcher, entry.path)) {
            fired.add(new Entry(entry.watcher, entry.path, 0));
        }
    }

    private static long weightOf(Stream<Entry> entries) {
        List<String> paths = entries.map(entry -> new Entry(entry.watcher, entry.path, 0))
                .distinct()
                .map(Entry::path)
                .toList();
        return paths.size()
                + paths.stream()
                        .distinct()
                        .mapToLong(path -> path.length() / 100)
                        .sum();
    }

    private static boolean matches(int kind, int type) {
        return type == 3 || kind == new int[] {-1, 1, 0, -1, 2, 3}[type];
    }

    private void add(int watcher, String path, int kind) {
        long growth = index.growth(path, watcher);
        long weight = index.weight();
        if (fired.remove(new Entry(watcher, path, 0)) || isWatching(watcher, path)) {
            assertEquals(0, growth);
        } else {
            fired.removeIf(entry -> entry.watcher == watcher);
        }
        naive.add(new Entry(watcher, path, kind));
        switch (kind) {
            case 0 -> index.add(path, watcher, Watch.DATA);
            case 1 -> index.add(path, watcher, Watch.CHILD);
            case 2 -> index.add(path, watcher, Watch.PERSISTENT);
            default -> index.add(path, watcher, Watch.RECURSIVE);
        }
        assertEquals(growth, Math.max(0, index.weight() - weight));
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

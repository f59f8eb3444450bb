package io.pinfold.server.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

/** The exact room that fired watches keep. {@code WatchPropertiesTest} checks its bounds in random histories. */
class WatchLedgerTest {
    /** A watch on a path with this prefix weighs three. */
    private static final String LONG = "/" + "x".repeat(250);

    private final WatchIndex<String> index = new WatchIndex<>();

    @Test
    void newWatchUsesUpOnlyAsManyPlaceholdersAsItNeeds() {
        watchAndFire(LONG + 1, LONG + 2, LONG + 3);

        watch(LONG + 4);
        assertWeight(9);
        assertEquals(6, index.pathWeight());

        watch("/short");
        assertWeight(7);
        assertEquals(4, index.pathWeight());
    }

    @Test
    void freedRoomIsRememberedUntilItsWatcherGrowsAgain() {
        watchAndFire(LONG + 1, LONG + 2);
        index.reserve("/short", "w");
        index.freeUnused();
        assertWeight(7);
        index.freeUnused();
        assertWeight(0);
        assertEquals(7, index.freedOf("w"));

        watchAndFire(LONG + 1);
        assertEquals(4, index.freedOf("w"));
        watchAndFire("/short"); // takes the room of the placeholder
        watch("/other"); // takes the reserved room

        assertEquals(4, index.freedOf("w"));
    }

    @Test
    void roomThatIsUsedAgainIsNotFreed() {
        watchAndFire("/a", "/b", "/c");
        index.freeUnused();
        watch("/a");
        watchAndFire("/b");

        index.freeUnused();

        assertWeight(2);
        assertEquals(1, index.freedOf("w"));
    }

    private void assertWeight(long expected) {
        assertEquals(expected, index.weight());
        assertEquals(expected, index.weightOf("w"));
    }

    private void watch(String path) {
        index.add(path, "w", Watch.DATA);
    }

    private void watchAndFire(String... paths) {
        for (String path : paths) {
            watch(path);
        }
        for (String path : paths) {
            index.dataChanged(path, (watcher, type, at) -> {});
        }
    }
}

package io.pinfold.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A table behaves like a map, whether its paths are in the heap or in its file. */
@Tag("slow")
class PathTableTest {
    private static final int PATHS = 40_000;

    @TempDir
    private Path directory;

    /** Each seed has its own paths, because the paths alone decide which slots are in use when the file grows. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void agreesWithAMapWhileItsFileGrowsAndLeavesNoFileBehind(int seed) throws IOException {
        Random random = new Random(seed);
        String parent = "/" + seed + "/";
        Map<String, Long> expected = new HashMap<>();
        try (PathTable table = new PathTable(directory, 100_000)) {
            for (int step = 0; step < 2 * PATHS; step++) {
                String path = parent + random.nextInt(PATHS);
                assertEquals(expected.getOrDefault(path, 0L), table.get(path), path);
                if (random.nextInt(10) == 0) {
                    assertEquals(expected.remove(path) != null, table.remove(path), path);
                } else {
                    long value = random.nextLong();
                    expected.put(path, value);
                    table.put(path, value);
                }
            }
            for (int i = 0; i < PATHS; i++) {
                assertEquals(expected.getOrDefault(parent + i, 0L), table.get(parent + i));
            }
        }
        try (Stream<Path> files = Files.list(directory)) {
            assertEquals(List.of(), files.toList());
        }
    }

    @Test
    void staysInTheHeapWithoutAWritableDirectory() throws IOException {
        try (PathTable table = new PathTable(directory.resolve("missing"), 0)) {
            table.put("/a", 1);

            assertEquals(1, table.get("/a"));
        }
    }

    @Test
    void continuesInTheHeapIfItsFileCannotBeWrittenAndTheHeapHasRoom() throws IOException {
        Path missing = Files.createDirectory(directory.resolve("missing"));
        try (PathTable table = new PathTable(missing, 0, () -> true)) {
            Files.delete(missing);

            table.put("/a", 1);

            assertEquals(1, table.get("/a"));
        }
    }

    @Test
    void needsItsDirectoryOnlyBeyondItsShareOfTheHeap() throws IOException {
        Path missing = Files.createDirectory(directory.resolve("missing"));
        try (PathTable table = new PathTable(missing, 1_000, () -> false)) {
            Files.delete(missing);
            table.put("/" + "x".repeat(1_000), 1);

            IOException failure = assertThrows(IOException.class, () -> table.put("/next", 1));

            assertTrue(String.valueOf(failure.getMessage()).contains("cannot be written in " + missing));
        }
    }
}

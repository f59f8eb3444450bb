package io.pinfold.server.storage;

import static io.pinfold.server.storage.Entries.SMALL;
import static io.pinfold.server.storage.Entries.range;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.CopyOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Whatever an operator copies, renames, imports, restores and starts, every data directory keeps the entries that it acknowledged. */
@Tag("slow")
class DirectoryProceduresTest {
    private static final int STEPS = 25;

    /** The last zxid of each directory. Histories that differ also differ in their lengths, because each start adds a random number. */
    private final Map<Path, Long> acknowledged = new LinkedHashMap<>();

    private final List<String> steps = new ArrayList<>();

    private final Random entropy = new Random(1);

    @TempDir
    private Path top;

    static LongStream seeds() {
        long first = 1000 * Long.getLong("pinfold.seed", 1);
        return LongStream.range(first, first + 20);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("tunable")
    void noProcedureLosesAnEntry(long seed) throws IOException {
        Random random = new Random(seed);
        start(anyLogDir(random), 1 + random.nextInt(900));
        for (int step = 0; step < STEPS; step++) {
            List<Path> all = List.copyOf(acknowledged.keySet());
            Path other = all.get(random.nextInt(all.size()));
            switch (random.nextInt(5)) {
                case 0 -> copy(data());
                case 1 -> restore(other);
                case 2 -> putAside(); // the next start finds no directory
                case 3 -> importLog(1 + random.nextInt(900));
                default -> {}
            }
            start(anyLogDir(random), 1 + random.nextInt(900));
        }
        putAside();
        for (Path directory : List.copyOf(acknowledged.keySet())) {
            rename(directory, data());
            start(anyLogDir(random), 0);
            putAside();
        }
    }

    @Test
    void outdatedCopyOfTheLinksLeavesTheLogThatHasGrownSince() throws IOException {
        Path logs = top.resolve("logs");
        start(logs, 100);
        Path links = copy(data(), NOFOLLOW_LINKS);
        start(logs, 3000);
        Path original = putAside();

        rename(links, data());
        assertThrows(StorageException.class, () -> start(null, 0), "the copy lacks the end of the log");

        restore(original);
        start(logs, 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void renamedLogDirectoryIsToldFromTheOneThatTookItsPlace(boolean isOfEarlierVersion) throws IOException {
        Path logs = top.resolve("logs");
        start(logs, 100);
        Path trial = copy(data());
        start(logs, 100);
        if (isOfEarlierVersion) {
            Files.delete(data().resolve(LogOwner.ID));
            Files.delete(logs.resolve(LogOwner.ID));
        }
        Path original = putAside();
        Path kept = Files.move(logs, top.resolve("logs.old"));
        rename(trial, data());
        start(logs, 50);
        trial = putAside();

        rename(original, data());
        Files.setLastModifiedTime(logs.resolve(LogOwner.ID), FileTime.fromMillis(0)); // a copy changes the times
        assertThrows(StorageException.class, () -> start(logs, 0));
        assertThrows(StorageException.class, () -> start(null, 0));
        start(kept, 10);

        restore(trial);
        start(logs, 0);
    }

    @Test
    void linksOfAnEarlierVersionDoNotTakeTheLogOfAnotherCluster() throws IOException {
        Path logs = top.resolve("logs");
        start(logs, 100);
        Path first = putAside();
        Files.move(logs, top.resolve("former"));
        start(logs, 50);
        Path second = putAside();
        for (Path directory : List.of(first, second, logs)) {
            Files.delete(directory.resolve(LogOwner.ID));
        }

        rename(first, data());
        assertThrows(StorageException.class, () -> start(null, 0));

        restore(second);
        start(logs, 0);
    }

    @Test
    void whatAnEarlierVersionLeftInTheLogDirectoryDoesNotStopTheStart() throws IOException {
        Path logs = top.resolve("logs");
        start(logs, 3000);
        importLog(10);
        try (Stream<Path> files = Files.list(data())) { // as that version moved a log: over the files of the same names
            for (Path file : files.filter(
                            one -> FileNames.isLog(one.getFileName().toString()))
                    .toList()) {
                Files.createSymbolicLink(file, Files.move(file, logs.resolve(file.getFileName()), REPLACE_EXISTING));
            }
        }
        Files.writeString(logs.resolve(LogPlace.OWNER), data() + "\n");

        start(logs, 3000);
    }

    private Path data() {
        return top.resolve("data");
    }

    private @Nullable Path anyLogDir(Random random) {
        int choice = random.nextInt(5);
        return choice == 0 ? null : top.resolve(choice == 1 ? "other-logs" : "logs");
    }

    private void start(@Nullable Path logDir, int entries) throws IOException {
        steps.add("start with " + logDir + " and write " + entries);
        long last = acknowledged.getOrDefault(data(), 0L);
        try (Storage storage = Storage.open(SplitDisk.open(data(), logDir), SMALL.entropy(entropy::nextBytes))) {
            assertEquals(last, storage.lastZxid(), steps::toString);
            for (long zxid = last + 1; zxid <= last + entries; zxid += 100) {
                storage.append(range(zxid, Math.min(last + entries, zxid + 99)));
            }
            storage.force();
        }
        acknowledged.put(data(), last + entries);
    }

    /** An import creates a directory with another identity, and with its log inside. */
    private void importLog(int entries) throws IOException {
        putAside();
        start(null, entries);
    }

    private Path copy(Path directory, CopyOption... options) throws IOException {
        Path copy = Files.createDirectory(top.resolve("copy-" + steps.size()));
        steps.add("copy to " + copy);
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(file.getFileName()), options);
            }
        }
        acknowledged.put(copy, acknowledged.get(directory));
        return copy;
    }

    private void restore(Path directory) throws IOException {
        if (!directory.equals(data()) && acknowledged.containsKey(directory)) {
            putAside();
            rename(directory, data());
        }
    }

    private Path putAside() throws IOException {
        Path aside = top.resolve("aside-" + steps.size());
        rename(data(), aside);
        return aside;
    }

    private void rename(Path from, Path to) throws IOException {
        steps.add("rename " + from + " to " + to);
        Files.move(from, to);
        acknowledged.put(to, acknowledged.remove(from));
    }
}

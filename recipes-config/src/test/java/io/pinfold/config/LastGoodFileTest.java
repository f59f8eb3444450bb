package io.pinfold.config;

import static io.pinfold.testlog.TestThreads.NEW_THREAD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pinfold.framework.Freshness;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The file with the last known configuration. */
@Tag("slow")
class LastGoodFileTest {
    private static final Path OPEN_FILES = Path.of("/proc/self/fd");
    /** The flag of Linux for files whose writes reach the disk before they return. */
    private static final int DSYNC = 010000;

    private static final int LONG_WRITE = 8 << 20;

    @TempDir
    private Path directory;

    /** After a power failure, processes start without a server: then the file must have the old data or the new ones. */
    @Test
    void dataAreOnTheDiskBeforeTheyReplaceTheFile() {
        assumeTrue(Files.isDirectory(OPEN_FILES));
        KeyPaths keys = new KeyPaths("/config");
        TreeMap<String, ConfigEntry> entries = new TreeMap<>();
        entries.put("key", new ConfigEntry("key", new byte[LONG_WRITE], 0, 0, 0));
        ConfigSnapshot snapshot = new ConfigSnapshot(keys, 1, true, entries);
        LastGoodFile file =
                new LastGoodFile(directory.resolve("last-good"), keys, Runnable::run, UnaryOperator.identity());
        CompletableFuture<Integer> flags = CompletableFuture.supplyAsync(this::flagsOfTheNewFile, NEW_THREAD);

        while (!flags.isDone()) {
            file.save(snapshot, Freshness.LIVE);
        }

        assertTrue((flags.join() & DSYNC) != 0, () -> Integer.toOctalString(flags.join()));
    }

    /** Under constant changes, a task for each of them would fill the heap. */
    @Test
    void changesThatArriveBeforeAWriteShareItsTask() {
        KeyPaths keys = new KeyPaths("/config");
        List<Runnable> tasks = new ArrayList<>();
        LastGoodFile file =
                new LastGoodFile(directory.resolve("last-good"), keys, tasks::add, UnaryOperator.identity());

        for (long zxid = 1; zxid <= 6; zxid++) {
            file.save(new ConfigSnapshot(keys, zxid, true, new TreeMap<>()), Freshness.LIVE);
            if (zxid % 3 == 0) {
                assertEquals(1, tasks.size());
                tasks.remove(0).run();
                assertEquals(zxid, file.load().orElseThrow().zxid());
            }
        }
    }

    /** A process that ends during a write leaves its new file behind. */
    @Test
    void firstWriteDeletesOnlyAbandonedNewFiles() throws IOException {
        String abandoned = "last-good." + UUID.randomUUID() + ".new";
        String inProgress = "last-good." + UUID.randomUUID() + ".new";
        String ofOtherFile = "last-good.2." + UUID.randomUUID() + ".new";
        for (String name : List.of(abandoned, ofOtherFile, "last-good.mine.new")) {
            Files.setLastModifiedTime(Files.createFile(directory.resolve(name)), FileTime.fromMillis(0));
        }
        Files.createFile(directory.resolve(inProgress));
        KeyPaths keys = new KeyPaths("/config");

        new LastGoodFile(directory.resolve("last-good"), keys, Runnable::run, UnaryOperator.identity())
                .save(new ConfigSnapshot(keys, 1, true, new TreeMap<>()), Freshness.LIVE);

        assertEquals(
                Set.of("last-good", inProgress, ofOtherFile, "last-good.mine.new"),
                Set.of(directory.toFile().list()));
    }

    /** {@return the flags with which the new file was opened, once it is being written} */
    private int flagsOfTheNewFile() {
        while (true) {
            try (Stream<Path> files = Files.list(OPEN_FILES)) {
                Optional<Integer> found = files.flatMap(this::flags).findFirst();
                if (found.isPresent()) {
                    return found.get();
                }
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        }
    }

    private Stream<Integer> flags(Path open) {
        try {
            if (!Files.readSymbolicLink(open).startsWith(directory)) {
                return Stream.empty();
            }
            List<String> info = Files.readAllLines(Path.of("/proc/self/fdinfo").resolve(open.getFileName()));
            if (info.contains("pos:\t0")) {
                return Stream.empty(); // The empty file is created with other flags.
            }
            return info.stream()
                    .filter(line -> line.startsWith("flags:"))
                    .map(line ->
                            Integer.parseInt(line.substring("flags:".length()).strip(), 8));
        } catch (IOException closedMeanwhile) {
            return Stream.empty();
        }
    }
}

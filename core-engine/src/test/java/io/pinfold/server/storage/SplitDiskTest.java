package io.pinfold.server.storage;

import static io.pinfold.server.storage.Entries.SMALL;
import static io.pinfold.server.storage.Entries.range;
import static io.pinfold.server.storage.Entries.replayed;
import static io.pinfold.server.storage.Entries.shown;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Data directories whose log has a disk of its own. */
@Tag("slow")
class SplitDiskTest {
    /** Enough for several log files. */
    private static final int MANY = 2000;

    @TempDir
    private Path top;

    private Path data = Path.of("");
    private Path logs = Path.of("");

    @BeforeEach
    void name() throws IOException {
        top = top.toRealPath();
        data = top.resolve("data");
        logs = top.resolve("logs");
    }

    /** Where a process may end while it moves a log file. */
    private enum Crash {
        COPYING,
        COPIED,
        LINKING,
        LINKED
    }

    @Test
    void logMovesToItsDirectoryAndToAnotherOneAndBack() throws IOException {
        append(null, 1, MANY);
        int files = files(data, Files::isRegularFile);
        assertTrue(files > 2, files + " log files");

        append(logs, MANY + 1, 2 * MANY);
        assertEquals(0, files(data, file -> !Files.isSymbolicLink(file)));
        assertEquals(files(data, Files::exists), files(logs, Files::isRegularFile));
        assertEquals(2 * MANY, ReadOnlyStorage.open(data).lastZxid(), "others find it");

        Path other = top.resolve("other");
        append(other, 2 * MANY + 1, 3 * MANY);
        assertEquals(0, files(logs, Files::exists));

        append(null, 3 * MANY + 1, 4 * MANY);
        assertEquals(0, files(other, Files::exists));
        assertEquals(0, files(data, Files::isSymbolicLink));
    }

    @Test
    void logWithoutAnIdMovesToAnotherDirectory() throws IOException {
        append(logs, 1, MANY);
        removeIds();
        Path other = top.resolve("other");

        assertDoesNotThrow(() -> append(other, MANY + 1, MANY + 100));

        assertEquals(0, files(logs, file -> true));
        assertEquals(files(data, Files::isSymbolicLink), files(other, Files::isRegularFile));
    }

    @Test
    void logWithoutAnIdIsNotConfusedWithAnOlderCopyOfIt() throws IOException {
        append(logs, 1, 10);
        Path copy = Files.createDirectory(top.resolve("copy"));
        Path file = logFiles(logs).get(0);
        Files.copy(file, copy.resolve(file.getFileName()));
        append(logs, 11, 20);
        removeIds();

        StorageException refusal = assertThrows(StorageException.class, () -> SplitDisk.check(data, copy));

        assertTrue(refusal.getMessage().contains("rename the directory that has the wrong one"), refusal::getMessage);
    }

    /** Leaves the directories as releases did that wrote no ID. */
    private void removeIds() throws IOException {
        Files.delete(data.resolve(LogOwner.ID));
        Files.delete(logs.resolve(LogOwner.ID));
        Files.writeString(logs.resolve(LogPlace.OWNER), data + "\n");
    }

    @Test
    void deletedLogFilesLeaveNothing() throws IOException {
        append(logs, 1, MANY);
        int before = files(logs, Files::exists);
        try (Storage storage = Storage.open(SplitDisk.open(data, logs), SMALL.snapshotsKept(1))) {
            storage.receiveSnapshot(MANY, 0).close();
            try (SnapshotWriter snapshot = storage.beginSnapshot(MANY)) {
                snapshot.commit();
            }
            storage.retain();
        }
        assertTrue(files(logs, Files::exists) < before);
        assertEquals(files(logs, Files::exists), files(data, Files::exists));
    }

    @ParameterizedTest
    @EnumSource
    void crashDuringTheMoveLosesNothing(Crash crash) throws IOException {
        append(null, 1, MANY);
        for (Path wanted : List.of(logs, data)) {
            List<Path> files = logFiles(data);
            Path file = files.get(files.size() / 2);
            if (!Files.isSymbolicLink(file)) {
                leave(crash, file);
            }
            append(wanted.equals(data) ? null : wanted, 1, 0);
            append(wanted.equals(data) ? logs : null, 1, 0);
        }
    }

    private void leave(Crash crash, Path file) throws IOException {
        String name = file.getFileName().toString();
        Files.createDirectories(logs);
        Files.writeString(logs.resolve(LogPlace.OWNER), data + "\n");
        if (crash == Crash.COPYING) {
            Files.write(logs.resolve(name + FileNames.STAGED), new byte[100]);
            return;
        }
        Files.copy(file, logs.resolve(name), StandardCopyOption.REPLACE_EXISTING);
        if (crash != Crash.COPIED) {
            Path link = Files.createSymbolicLink(data.resolve(name + FileNames.STAGED), logs.resolve(name));
            if (crash == Crash.LINKED) {
                Files.move(link, file, StandardCopyOption.ATOMIC_MOVE);
            }
        }
    }

    @Test
    void diskOfTheLogThatIsNotMountedStopsTheStart() throws IOException {
        append(logs, 1, MANY);
        Path elsewhere = top.resolve("elsewhere");
        Files.move(logs, elsewhere);

        for (Path wanted : new Path[] {logs, null, top.resolve("new")}) {
            String refused = assertThrows(StorageException.class, () -> append(wanted, 1, 0))
                    .getMessage();
            assertTrue(refused.contains("mount its disk"), refused);
        }

        for (IOException refused : List.of(
                assertThrows(StorageException.class, () -> ReadOnlyStorage.open(data)),
                assertThrows(StorageException.class, () -> SplitDisk.check(data, logs)))) {
            assertTrue(String.valueOf(refused.getMessage()).contains("mount its disk"), refused.getMessage());
        }

        append(elsewhere, MANY + 1, 2 * MANY);
    }

    @Test
    void directoryWithTheLogOfAnotherOneIsRefused() throws IOException {
        append(logs, 1, MANY);
        Path copy = Files.createDirectories(top.resolve("copy"));
        try (Stream<Path> files = Files.list(data)) {
            for (Path file : files.toList()) {
                Files.copy(
                        file,
                        copy.resolve(file.getFileName()),
                        StandardCopyOption.COPY_ATTRIBUTES,
                        java.nio.file.LinkOption.NOFOLLOW_LINKS);
            }
        }
        Path first = data;
        for (String name : List.of("copy", "new")) {
            data = top.resolve(name);
            String refused = assertThrows(StorageException.class, () -> append(logs, 1, 0))
                    .getMessage();
            assertTrue(refused.contains("has the log of data directory " + first), refused);
        }
        data = copy;
        assertThrows(StorageException.class, () -> append(null, 1, 0));

        data = first;
        append(logs, MANY + 1, 2 * MANY);
    }

    @Test
    void emptiedDataDirectoryBeginsAnew() throws IOException {
        append(logs, 1, MANY);
        try (Stream<Path> files = Files.list(data)) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
        append(logs, 1, 10);
    }

    @Test
    void logSurvivesAStartWithoutTheVolumeOfTheData() throws IOException {
        append(logs, 1, MANY);
        Path volume = Files.move(data, top.resolve("volume"));
        append(logs, 1, 10);

        Files.move(data, top.resolve("mount-point"));
        Files.move(volume, data);

        append(logs, MANY + 1, MANY + 1);
    }

    @Test
    void logDirectoryMayMoveAndLeaveALink() throws IOException {
        append(logs, 1, MANY);
        Files.createSymbolicLink(logs, Files.move(logs, top.resolve("bigger")));

        append(logs, MANY + 1, 2 * MANY);
    }

    /** Opens the directory, appends and checks that everything is there, also after the next start. */
    private void append(@Nullable Path logDir, long from, long to) throws IOException {
        long last;
        try (Storage storage = Storage.open(SplitDisk.open(data, logDir), SMALL)) {
            for (long zxid = from; zxid <= to; zxid += 100) {
                storage.append(range(zxid, Math.min(to, zxid + 99)));
                storage.force();
            }
            last = Math.max(to, storage.lastZxid());
            assertEquals(shown(range(1, last)), replayed(storage, 0));
        }
        try (Storage storage = Storage.open(SplitDisk.open(data, logDir), SMALL)) {
            assertEquals(shown(range(1, last)), replayed(storage, 0));
        }
    }

    private static int files(Path directory, Predicate<Path> kind) throws IOException {
        return (int) logFiles(directory).stream().filter(kind).count();
    }

    private static List<Path> logFiles(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> FileNames.isLog(file.getFileName().toString()))
                    .sorted()
                    .toList();
        }
    }
}

package io.pinfold.server.storage;

import static io.pinfold.server.storage.Entries.appendForced;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Another program deletes files of a running server. */
class MissingFilesTest {
    private static final StorageOptions OPTIONS = Entries.SMALL.snapshotsKept(2);
    private static final String FIRST_LOG = FileNames.log(1);

    private final MemoryDisk disk = new MemoryDisk();

    /** The start itself is the oracle. It may also notice nothing, and come up without the latest entries. */
    @Test
    @Tag("slow")
    void filesAreReportedExactlyIfAStartWouldNotRecoverEverything() throws IOException {
        int reported = 0;
        for (int seed = 0; seed < 300; seed++) {
            Random random = new Random(seed);
            MemoryDisk own = new MemoryDisk();
            try (Storage storage = Storage.open(own, OPTIONS)) {
                for (int round = random.nextInt(5); round >= 0; round--) {
                    appendForced(storage, storage.lastZxid() + 1, storage.lastZxid() + 1 + random.nextInt(150));
                    if (round > 0) {
                        snapshot(storage);
                    }
                }
                List<String> deleted = own.list().stream()
                        .filter(name -> random.nextInt(5) == 0)
                        .toList();
                deleted.forEach(own::remove);

                List<String> missing = scanTwice(storage.missingFiles(List.of()));

                assertEquals(
                        recoversUpTo(own.afterKill(), storage.lastZxid()),
                        missing.isEmpty(),
                        "seed " + seed + " deletes " + deleted + ", and reports " + missing);
                reported += missing.isEmpty() ? 0 : 1;
            }
        }
        assertTrue(reported > 50 && reported < 250, reported + " of 300 were reported");
    }

    private static boolean recoversUpTo(MemoryDisk disk, long zxid) {
        try (Storage storage = Storage.open(disk, OPTIONS);
                SnapshotReader snapshot = storage.newestSnapshot()) {
            storage.replay(snapshot == null ? 0 : snapshot.zxid(), entry -> {});
            return storage.lastZxid() == zxid;
        } catch (IOException refusal) {
            return false;
        }
    }

    @Test
    void fileThatOnlyOneScanLacksIsNotReported() throws IOException {
        try (Storage storage = Storage.open(disk, OPTIONS)) {
            MissingFiles files = storage.missingFiles(List.of());

            disk.rename(FIRST_LOG, "elsewhere");
            assertEquals(List.of(), files.scan());
            disk.rename("elsewhere", FIRST_LOG);

            assertEquals(List.of(), scanTwice(files));
        }
    }

    @Test
    void lostLogFileStaysLostUntilASnapshotCoversIt() throws IOException {
        try (Storage storage = Storage.open(disk, OPTIONS)) {
            MissingFiles files = storage.missingFiles(List.of());
            appendForced(storage, 1, 5);
            byte[] copy = disk.bytes(FIRST_LOG).clone();
            disk.remove(FIRST_LOG);
            assertEquals(List.of(FIRST_LOG), scanTwice(files));

            disk.put(FIRST_LOG, copy);
            snapshot(storage); // The server still writes to the deleted file.
            assertEquals(List.of(FIRST_LOG), scanTwice(files));
            appendForced(storage, 6, 200);
            assertEquals(List.of(FIRST_LOG), scanTwice(files));

            snapshot(storage);
            assertEquals(List.of(), files.scan());
            assertTrue(recoversUpTo(disk.afterKill(), 200));
        }
    }

    @Test
    void rolloversPurgingTruncationAndInstalledSnapshotsAreNotReported() throws IOException {
        try (Storage storage = Storage.open(disk, OPTIONS)) {
            MissingFiles files = storage.missingFiles(List.of());
            for (int round = 0; round < 4; round++) {
                appendForced(storage, storage.lastZxid() + 1, storage.lastZxid() + 120);
                storage.cutAfter(storage.lastZxid() - 3);
                assertEquals(List.of(), scanTwice(files));
                appendForced(storage, storage.lastZxid() + 1, storage.lastZxid() + 1);
                snapshot(storage);
                assertEquals(List.of(), scanTwice(files));
            }
            assertFalse(disk.list().contains(FIRST_LOG));

            install(storage, 1_000);

            assertEquals(List.of(), scanTwice(files));
        }
    }

    @Test
    void purgingAndInstallingPassOverDeletedLogFiles() throws IOException {
        try (Storage storage = Storage.open(disk, OPTIONS)) {
            appendForced(storage, 1, 300);
            disk.remove(FileNames.log(2));
            snapshot(storage);
            appendForced(storage, 301, 302);
            snapshot(storage);
            assertTrue(recoversUpTo(disk.afterKill(), 302));

            FileNames.numbers(disk.list(), FileNames.LOG).forEach(sequence -> disk.remove(FileNames.log(sequence)));
            install(storage, 1_000);

            assertTrue(recoversUpTo(disk.afterKill(), 1_000));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "log/log-0000000000000001, true",
        "data/log-0000000000000001, true",
        "log/data-directory, true",
        "data/id-of-log, true",
        "log/id-of-log, false",
        "log/lock, false",
        "data/lock, false"
    })
    void separateLogDirectoryNeedsItsLinksAndMarkers(String file, boolean isNeeded, @TempDir Path root)
            throws IOException {
        StorageOptions options = OPTIONS.force(false);
        try (Storage storage = Storage.open(SplitDisk.open(root.resolve("data"), root.resolve("log")), options)) {
            MissingFiles files = storage.missingFiles(List.of());
            appendForced(storage, 1, 5);
            assertEquals(List.of(), scanTwice(files));

            Files.delete(root.resolve(file));

            assertEquals(isNeeded ? List.of(file.replaceFirst(".*/", "")) : List.of(), scanTwice(files));
        }
        try (Storage storage = Storage.open(SplitDisk.open(root.resolve("data"), root.resolve("log")), options)) {
            assertFalse(isNeeded, "it starts with " + storage.lastZxid() + " entries");
        } catch (StorageException refusal) {
            assertTrue(isNeeded, refusal::toString);
        }
    }

    @Test
    void deletedDirectoryLacksEverything(@TempDir Path root) throws IOException {
        Path data = root.resolve("data");
        try (Storage storage = Storage.open(new FileDisk(data), OPTIONS.force(false))) {
            try (Stream<Path> files = Files.list(data)) {
                for (Path file : files.toList()) {
                    Files.delete(file);
                }
            }
            Files.delete(data);

            assertEquals(
                    List.of(FIRST_LOG, "identity-a", "identity-b", "metadata-a", "metadata-b", "myid"),
                    scanTwice(storage.missingFiles(List.of("myid"))));
        }
    }

    private static List<String> scanTwice(MissingFiles files) throws IOException {
        files.scan();
        return files.scan();
    }

    private static void snapshot(Storage storage) throws IOException {
        try (SnapshotWriter writer = storage.beginSnapshot(storage.lastZxid())) {
            writer.write(new byte[3], 0, 3);
            writer.commit();
        }
        storage.retain();
    }

    private static void install(Storage storage, long zxid) throws IOException {
        DiskQueue queue = new DiskQueue(storage, result -> {});
        queue.add(new DiskCommand.StoreSnapshot(zxid, 77, 0, new byte[3], true));
        assertTrue(queue.begin());
        queue.finish();
    }
}

package io.pinfold.server.storage;

import static io.pinfold.server.storage.Entries.entry;
import static io.pinfold.server.storage.Entries.offset;
import static io.pinfold.server.storage.Entries.range;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What a peer asks for may be unreadable or just deleted: that costs this answer, and the member goes on. */
class ReadForPeerTest {
    private static final StorageOptions OPTIONS = Entries.SMALL.hasPeers(true).snapshotsKept(2);
    private static final byte[] STATE = {1, 2, 3};

    private final MemoryDisk disk = new MemoryDisk();
    private final Answers answers = new Answers();

    /** What the member was told. */
    private static final class Answers implements Consumer<DiskResult> {
        final List<String> told = new ArrayList<>();
        byte @Nullable [] block;

        @Override
        public void accept(DiskResult result) {
            if (result instanceof DiskResult.Forced forced) {
                told.add("forced " + forced.zxid());
            } else if (result instanceof DiskResult.LogRead read) {
                told.add(
                        read.slice() == null
                                ? "log gone"
                                : "log after " + read.slice().previousZxid());
            } else if (result instanceof DiskResult.Unreadable) {
                told.add("unreadable");
            } else if (result instanceof DiskResult.SnapshotRead read) {
                told.add("snapshot " + read.zxid());
                block = read.block();
            } else if (result instanceof DiskResult.SnapshotGone) {
                told.add("snapshot gone");
            }
        }
    }

    private static void run(DiskQueue queue, DiskCommand... commands) throws IOException {
        for (DiskCommand command : commands) {
            queue.add(command);
        }
        while (queue.begin()) {
            queue.finish();
        }
    }

    private static void snapshot(Storage storage, long zxid) throws IOException {
        try (SnapshotWriter writer = storage.beginSnapshot(zxid)) {
            writer.write(STATE, 0, STATE.length);
            writer.commit();
        }
    }

    /** The old log may end with entries that were never committed. */
    @Test
    void logThatAReceivedSnapshotReplacedIsNotReadAfterACrash() throws IOException {
        MemoryDisk received = new MemoryDisk();
        byte[] replaced;
        try (Storage storage = Storage.open(received, OPTIONS)) {
            Entries.appendForced(storage, 1, 20);
            replaced = received.bytes(FileNames.log(1)).clone();
            SnapshotWriter snapshot = storage.receiveSnapshot(50, 7);
            snapshot.write(STATE, 0, STATE.length);
            storage.install(snapshot, 7);
            Entries.appendForced(storage, 51, 60);
        }
        received.put(FileNames.log(1), replaced); // a crash came before it was deleted

        try (Storage storage = Storage.open(received, OPTIONS)) {
            run(
                    new DiskQueue(storage, answers),
                    new DiskCommand.ReadLog(2, 0, 1 << 20),
                    new DiskCommand.ReadLog(3, 50, 1 << 20));
        }

        assertEquals(
                List.of("log gone", "log after 50"),
                answers.told.stream().filter(told -> told.startsWith("log")).toList());
    }

    @Test
    void unreadableSectorFailsOnlyOneRead() throws IOException {
        try (Storage storage = Storage.open(disk, OPTIONS)) {
            DiskQueue queue = new DiskQueue(storage, answers);
            run(queue, new DiskCommand.Append(range(1, 20)));
            disk.loseSector(FileNames.log(1), offset(1));
            run(queue, new DiskCommand.ReadLog(2, 0, 1 << 20), new DiskCommand.Append(range(21, 21)));
            assertEquals(List.of("forced 20", "unreadable", "log gone", "forced 21"), answers.told);
        }
    }

    @Test
    void snapshotWithADamagedHeaderIsSkipped() throws IOException {
        try (Storage storage = Storage.open(disk, OPTIONS)) {
            DiskQueue queue = new DiskQueue(storage, answers);
            run(queue, new DiskCommand.Append(range(1, 20)));
            snapshot(storage, 10);
            snapshot(storage, 20);
            disk.bytes(FileNames.snapshot(20))[20] ^= 1;
            run(queue, new DiskCommand.ReadSnapshot(2, 0), new DiskCommand.Append(range(21, 21)));
            assertEquals(List.of("forced 20", "snapshot 10", "forced 21"), answers.told);
            assertArrayEquals(STATE, answers.block);
        }
    }

    @Test
    void unreadableSnapshotIsReplacedByANewOne() throws IOException {
        try (Storage storage = Storage.open(disk, OPTIONS)) {
            DiskQueue queue = new DiskQueue(storage, answers);
            run(queue, new DiskCommand.Append(range(1, 20)));
            snapshot(storage, 20);
            disk.loseSector(FileNames.snapshot(20), 0);
            run(queue, new DiskCommand.ReadSnapshot(2, 0), new DiskCommand.Append(range(21, 21)));
            assertEquals(List.of("forced 20", "unreadable", "snapshot gone", "forced 21"), answers.told);
        }
    }

    @Test
    void logFileThatIsDeletedDuringAReadFailsOnlyThatRead() throws IOException {
        try (Storage storage = Storage.open(disk, OPTIONS)) {
            DiskQueue queue = new DiskQueue(storage, answers);
            run(queue, new DiskCommand.Append(range(1, 600)));
            disk.remove(FileNames.log(1));
            run(queue, new DiskCommand.ReadLog(2, 0, 100), new DiskCommand.Append(range(601, 601)));
            assertEquals(List.of("forced 600", "unreadable", "log gone", "forced 601"), answers.told);
        }
    }

    @Test
    void fileThatIsDueForDeletionStaysForAPeerThatHasBegunToReadIt() throws IOException {
        try (Storage storage = Storage.open(disk, OPTIONS)) {
            DiskQueue queue = new DiskQueue(storage, answers);
            run(queue, new DiskCommand.Append(range(1, 1000)));
            for (long zxid = 800; zxid <= 1000; zxid += 100) {
                snapshot(storage, zxid);
            }
            storage.retainGradually();
            assertEquals(OPTIONS.segmentBytes(), storage.deleteOldLogFile());
            answers.told.clear();

            run(queue, new DiskCommand.ReadLog(2, 300, 100));
            storage.retain();
            run(queue, new DiskCommand.ReadLog(2, 300, 100));

            assertEquals(List.of("log after 300", "log after 300"), answers.told);
        }
    }

    @Test
    void snapshotThatIsBeingSentKeepsTheLogAfterIt() throws IOException {
        try (Storage storage = Storage.open(disk, OPTIONS)) {
            DiskQueue queue = new DiskQueue(storage, answers);
            run(queue, new DiskCommand.Append(range(1, 1000)));
            snapshot(storage, 300);
            run(queue, new DiskCommand.ReadSnapshot(2, 0));
            for (long zxid = 700; zxid <= 1000; zxid += 100) {
                snapshot(storage, zxid);
                storage.retain();
            }
            answers.told.clear();
            run(queue, new DiskCommand.CloseSnapshot(2), new DiskCommand.ReadLog(2, 300, 100));
            assertEquals(List.of("log after 300"), answers.told);

            for (int i = 0; i < 5; i++) { // the peer asks for nothing more
                storage.retain();
            }
            run(queue, new DiskCommand.ReadLog(2, 300, 100));
            assertEquals(List.of("log after 300", "log gone"), answers.told);
        }
    }

    @Test
    void eachPeerContinuesAtItsOwnPosition() throws IOException {
        try (Storage storage = Storage.open(disk, OPTIONS.segmentBytes(4 << 20))) {
            DiskQueue queue = new DiskQueue(storage, answers);
            List<LogEntry> entries = new ArrayList<>();
            for (long zxid = 1; zxid <= 1000; zxid++) {
                entries.add(entry(zxid, 3000));
            }
            run(queue, new DiskCommand.Append(entries));
            long before = disk.bytesRead();
            for (long zxid = 0; zxid < 500; zxid += 10) {
                run(queue, new DiskCommand.ReadLog(2, zxid, 30_000), new DiskCommand.ReadLog(3, zxid + 500, 30_000));
            }
            long read = disk.bytesRead() - before;
            assertTrue(read < 5 << 20, "3 MB were wanted, and read were " + read);
            LogSlice last = storage.peerReads().read(3, 990, 1 << 20);
            assertNotNull(last);
            assertEquals(1000, last.entries().get(9).zxid());
        }
    }
}

package io.pinfold.server.storage;

import static io.pinfold.server.storage.Entries.appendForced;
import static io.pinfold.server.storage.Entries.entry;
import static io.pinfold.server.storage.Entries.range;
import static io.pinfold.server.storage.Entries.shown;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class LogTailTest {
    private static final int SEVERAL = 2_000;

    @TempDir
    private Path dir;

    private static List<LogEntry> readUpTo(long zxid, LogTail tail) throws IOException {
        List<LogEntry> all = new ArrayList<>();
        for (List<LogEntry> next = tail.next(zxid, SEVERAL); !next.isEmpty(); next = tail.next(zxid, SEVERAL)) {
            all.addAll(next);
        }
        return all;
    }

    @Test
    void uncommittedEndOfALogThatASnapshotReplacedIsNotRead() throws IOException {
        try (Storage storage = Storage.open(new FileDisk(dir), Entries.SMALL.hasPeers(true))) {
            appendForced(storage, 1, 5);
            try (LogTail tail = ReadOnlyStorage.open(dir).tail(0)) {
                assertEquals(shown(range(1, 3)), shown(readUpTo(3, tail)));
                storage.install(storage.receiveSnapshot(50, 7), 7);
                appendForced(storage, 51, 52);

                assertThrows(NoSuchFileException.class, () -> tail.next(52, SEVERAL));
            }
        }
    }

    @Test
    void entriesAreReadWhileTheServerWritesSeveralFiles() throws IOException {
        try (Storage storage = Storage.open(new FileDisk(dir), Entries.SMALL)) {
            appendForced(storage, 1, 10);
            try (LogTail tail = ReadOnlyStorage.open(dir).tail(0)) {
                assertEquals(shown(range(1, 10)), shown(readUpTo(10, tail)));
                assertEquals(List.of(), tail.next(10, SEVERAL));

                storage.append(range(11, 3_000));
                storage.force();

                assertEquals(shown(range(11, 3_000)), shown(readUpTo(3_000, tail)));
            }
        }
    }

    /** A new leader may replace what was never committed. */
    @Test
    void entriesThatWereReplacedAreNotRead() throws IOException {
        try (Storage storage = Storage.open(new FileDisk(dir), Entries.SMALL)) {
            appendForced(storage, 1, 20);
            try (LogTail tail = ReadOnlyStorage.open(dir).tail(0)) {
                assertEquals(shown(range(1, 15)), shown(readUpTo(15, tail)));

                long nextEpoch = 1L << 32;
                assertFalse(tail.has(nextEpoch + 1));
                storage.cutAfter(15);
                storage.append(List.of(entry(nextEpoch), entry(nextEpoch + 1)));
                storage.force();

                assertTrue(tail.has(nextEpoch + 1));
                assertEquals(
                        shown(List.of(entry(nextEpoch), entry(nextEpoch + 1))), shown(readUpTo(nextEpoch + 1, tail)));
            }
        }
    }

    /** A member that was far behind gets a snapshot of its leader, which replaces its log. */
    @Test
    void changeWhoseFileTheServerDeletedIsNotWaitedFor() throws IOException {
        try (Storage storage = Storage.open(new FileDisk(dir), Entries.SMALL.hasPeers(true))) {
            appendForced(storage, 1, 20);
            try (LogTail tail = ReadOnlyStorage.open(dir).tail(0)) {
                storage.install(storage.receiveSnapshot(1000, 77), 77);

                assertTrue(tail.has(20));
            }
        }
    }
}

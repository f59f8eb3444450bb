package io.pinfold.server.storage;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A running server writes deleted copies of its identity and its metadata again. */
class DeletedCopiesTest {
    private static final List<String> COPIES = List.of("identity-a", "identity-b", "metadata-a", "metadata-b");
    private static final DiskCommand REWRITE = new DiskCommand.RewriteCopies();

    private final MemoryDisk disk = new MemoryDisk();

    @Test
    void eachCopyComesBackAsItWas() throws IOException {
        try (Storage storage = Storage.open(disk, Entries.SMALL)) {
            run(storage, new DiskCommand.SaveVote(7, 2));
            for (String name : COPIES) {
                byte[] before = disk.bytes(name).clone();
                disk.remove(name);
                assertFalse(storage.hasDeletedCopy());
                assertTrue(storage.hasDeletedCopy());

                run(storage, REWRITE);

                assertArrayEquals(before, disk.afterCrash(new Random(1)).bytes(name), name);
            }
            assertFalse(storage.hasDeletedCopy());
            assertFalse(storage.hasDeletedCopy());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void voteBeforeOrAfterTheCheckIsStored(boolean isVoteFirst) throws IOException {
        DiskCommand vote = new DiskCommand.SaveVote(8, 3);
        try (Storage storage = Storage.open(disk, Entries.SMALL)) {
            run(storage, new DiskCommand.SaveVote(7, 2));
            COPIES.forEach(disk::remove);

            run(storage, isVoteFirst ? vote : REWRITE, isVoteFirst ? REWRITE : vote);

            for (String other : FileNames.METADATA_COPIES) {
                MemoryDisk left = disk.afterCrash(new Random(1));
                left.remove(other);
                try (Storage restarted = Storage.open(left, Entries.SMALL)) {
                    assertEquals(8, restarted.metadata().epoch());
                    assertEquals(3, restarted.metadata().votedFor());
                }
            }
        }
    }

    /** The command {@code rm *} deletes the identity before the log, and a check can fall between the two. */
    @Test
    void emptiedDirectoryStaysEmpty() throws IOException {
        try (Storage storage = Storage.open(disk, Entries.SMALL)) {
            FileNames.IDENTITY_COPIES.forEach(disk::remove);
            assertFalse(storage.hasDeletedCopy());
            disk.list().forEach(disk::remove);

            assertFalse(storage.hasDeletedCopy());
            run(storage, REWRITE);
            assertThrows(StorageException.class, () -> run(storage, new DiskCommand.SaveVote(7, 2)));

            assertEquals(List.of(), disk.list());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"create identity-b", "write identity-b", "rename identity-b"})
    void fullDiskNeitherStopsNorBlocksTheLog(String call) throws IOException {
        FailingDisk failing = new FailingDisk(disk);
        try (Storage storage = Storage.open(failing, Entries.SMALL)) {
            storage.whenFull(() -> {
                throw new AssertionError("The disk thread waits for space");
            });
            disk.remove("identity-b");
            failing.fill(call);

            run(storage, REWRITE, new DiskCommand.Append(Entries.range(1, 3)));
            assertTrue(failing.refusedToWrite());
            assertEquals(3, storage.forcedZxid());

            failing.heal();
            run(storage, REWRITE);
            assertArrayEquals(disk.bytes("identity-a"), disk.bytes("identity-b"));
        }
    }

    /** A later vote would go into a file whose name a crash can take back. */
    @Test
    void failedFsyncOfTheDirectoryStopsTheStorage() throws IOException {
        FailingDisk failing = new FailingDisk(disk);
        try (Storage storage = Storage.open(failing, Entries.SMALL)) {
            disk.remove("metadata-a");
            failing.fail("sync directory");

            assertThrows(StorageException.class, () -> run(storage, REWRITE));
            failing.heal();

            assertThrows(StorageException.class, () -> run(storage, new DiskCommand.SaveVote(7, 2)));
        }
    }

    @Test
    void rewrittenIdentityIsLockedAgain(@TempDir Path directory) throws IOException {
        Path identity = directory.resolve("identity-a");
        try (Storage storage = Storage.open(new FileDisk(directory), Entries.SMALL.force(false))) {
            Files.delete(identity);

            run(storage, REWRITE);

            assertThrows(StorageException.class, () -> new FileDisk(directory).lock("identity-a"));
        }
    }

    private static void run(Storage storage, DiskCommand... commands) throws IOException {
        DiskQueue queue = new DiskQueue(storage, result -> {});
        List.of(commands).forEach(queue::add);
        while (queue.begin()) {
            queue.finish();
        }
    }
}

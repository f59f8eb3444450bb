package io.pinfold.server.storage;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Only the metadata says whether a member has lost entries. */
class ReadOnlyStorageTest {
    @TempDir
    private Path dir;

    @BeforeEach
    void writeLog() throws IOException {
        try (Storage storage = Storage.open(new FileDisk(dir), Entries.SMALL.force(false))) {
            Entries.appendForced(storage, 1, 3);
        }
    }

    @Test
    void receivedSnapshotIsNoBaseBeforeTheLogContinuesIt(@TempDir Path member) throws IOException {
        Storage storage = Storage.open(new FileDisk(member), Entries.SMALL.hasPeers(true));
        Entries.appendForced(storage, 1, 2);
        Entries.appendForced(storage, 21, 22); // never committed
        storage.receiveSnapshot(5, 7).commit();
        storage.abandon();

        assertEquals(List.of(0L), ReadOnlyStorage.open(member).bases());
    }

    @Test
    void unreadableMetadataIsNoProofOfCompleteData() throws IOException {
        Files.writeString(dir.resolve(FileNames.METADATA_A), "damaged");
        assertDoesNotThrow(ReadOnlyStorage.open(dir)::requireComplete);

        Files.writeString(dir.resolve(FileNames.METADATA_B), "damaged");
        assertThrows(StorageException.class, ReadOnlyStorage.open(dir)::requireComplete);
        assertThrows(StorageException.class, new SharedFiles(dir)::list);
    }

    /** A server checks itself before it shares its files, and keeps its metadata. */
    @Test
    void copyWithoutMetadataCanBeRead() throws IOException {
        Files.delete(dir.resolve(FileNames.METADATA_A));
        Files.delete(dir.resolve(FileNames.METADATA_B));

        assertDoesNotThrow(ReadOnlyStorage.open(dir)::requireComplete);
    }
}

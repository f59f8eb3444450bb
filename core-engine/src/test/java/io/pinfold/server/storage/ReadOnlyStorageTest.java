package io.pinfold.server.storage;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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

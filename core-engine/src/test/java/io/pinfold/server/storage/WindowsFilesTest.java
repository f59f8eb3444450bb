package io.pinfold.server.storage;

import static io.pinfold.server.storage.Entries.SMALL;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** What the storage must avoid on Windows, tested on any system. */
@Isolated // changes os.name
class WindowsFilesTest {
    private final String system = System.getProperty("os.name");

    @TempDir
    private Path directory;

    @AfterEach
    void restoreSystem() {
        System.setProperty("os.name", system);
    }

    /** As on Windows, a directory in a ZIP file cannot be opened. */
    @Test
    void directoryThatCannotBeSyncedIsAnErrorExceptOnWindows() throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(directory.resolve("disk.zip"), Map.of("create", "true"));
                FileDisk disk = new FileDisk(Files.createDirectory(zip.getPath("/data")))) {
            System.setProperty("os.name", "Linux");
            assertThrows(IOException.class, disk::forceDirectory);

            System.setProperty("os.name", "Windows 11");
            assertDoesNotThrow(disk::forceDirectory);
        }
    }

    /** Windows does not let anybody read locked bytes. A process that locks the whole file must still be kept out. */
    @Test
    void lockOfTheIdentityCoversNoneOfItsContent() throws IOException {
        Storage storage = Storage.open(new FileDisk(directory), SMALL);
        try (storage;
                FileChannel identity =
                        FileChannel.open(directory.resolve(FileNames.IDENTITY_A), StandardOpenOption.WRITE)) {
            assertThrows(OverlappingFileLockException.class, identity::tryLock);
            assertNotNull(identity.tryLock(0, identity.size(), false));
        }
    }
}

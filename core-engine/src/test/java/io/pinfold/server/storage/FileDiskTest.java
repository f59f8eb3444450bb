package io.pinfold.server.storage;

import static io.pinfold.server.storage.Entries.SMALL;
import static io.pinfold.server.storage.Entries.appendForced;
import static io.pinfold.server.storage.Entries.range;
import static io.pinfold.server.storage.Entries.replayed;
import static io.pinfold.server.storage.Entries.shown;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pinfold.server.consensus.CommitPoint;
import io.pinfold.server.recovery.CommitPointFile;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class FileDiskTest {
    @TempDir
    Path directory;

    @Test
    void entriesSurviveARestartInANewDirectory() throws IOException {
        Path deep = directory.resolve("a/b");
        try (Storage storage = Storage.open(new FileDisk(deep), SMALL)) {
            storage.append(range(1, 400));
            storage.force();
            try (SnapshotWriter writer = storage.beginSnapshot(400)) {
                writer.write(new byte[] {1, 2, 3}, 1, 2);
                writer.commit();
            }
        }
        try (Storage storage = Storage.open(new FileDisk(deep), SMALL);
                SnapshotReader reader = storage.newestSnapshot()) {
            assertEquals(2, reader.nextBlock().length);
            assertEquals(shown(range(1, 400)), replayed(storage, 0));
            appendForced(storage, 401, 402);
        }
    }

    @Test
    void secondProcessIsRefused() throws IOException {
        try (Storage first = Storage.open(new FileDisk(directory), SMALL)) {
            assertEquals(
                    "data directory " + directory + " is used by another process",
                    assertThrows(StorageException.class, () -> Storage.open(new FileDisk(directory), SMALL))
                            .getMessage());
            appendForced(first, 1, 1);
        }
        Storage.open(new FileDisk(directory), SMALL).close();
    }

    @Test
    @Timeout(180)
    @Tag("slow")
    void refusedSecondStartKeepsOtherProcessesOut() throws Exception {
        Path alias =
                Files.createSymbolicLink(directory.resolve("alias"), Files.createDirectory(directory.resolve("d")));
        try (FileDisk first = new FileDisk(directory.resolve("d"))) {
            first.lock();
            for (Path path : List.of(directory.resolve("d"), alias)) {
                try (FileDisk second = new FileDisk(path)) {
                    assertThrows(StorageException.class, second::lock);
                }
            }
            assertThrows(StorageException.class, first::lock);
            assertThrows(StorageException.class, () -> lockWithOtherClassLoader(alias));
            System.gc(); // ends what the other application left behind
            assertEquals(OtherProcess.REFUSED, OtherProcess.lock(alias));
        }
        assertEquals(OtherProcess.LOCKED, OtherProcess.lock(alias));
    }

    @Test
    @Timeout(180)
    @Tag("slow")
    void deletedLockLetsNoOtherProcessIn() throws Exception {
        for (int start = 1; start <= 2; start++) {
            try (Storage first = Storage.open(new FileDisk(directory), SMALL)) {
                Files.delete(directory.resolve("lock"));
                assertEquals(OtherProcess.REFUSED, OtherProcess.lock(directory));
                appendForced(first, start, start);
            }
        }
        assertEquals(OtherProcess.LOCKED, OtherProcess.lock(directory));
    }

    /** The HTTP command {@code snapshot} reads the directory like this, in the server's process. */
    @Test
    @Timeout(180)
    @Tag("slow")
    void readerInTheSameProcessReleasesNoLock() throws Exception {
        try (Storage storage = Storage.open(new FileDisk(directory), SMALL)) {
            appendForced(storage, 1, 1);
            ReadOnlyStorage.open(directory);
            Files.delete(directory.resolve("lock"));

            assertEquals(OtherProcess.REFUSED, OtherProcess.lock(directory));
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void fullDeviceIsReportedAsAFullDisk() throws IOException {
        Files.createSymbolicLink(directory.resolve("log"), Path.of("/dev/full"));
        try (FileDisk disk = new FileDisk(directory);
                DiskFile file = disk.open("log")) {
            assertThrows(DiskFullException.class, () -> file.write(0, ByteBuffer.allocate(1)));
        }
    }

    @Test
    void nameOfADirectoryIsNotTakenForTheReasonOfAFailure() throws IOException {
        Path service = Files.createDirectory(directory.resolve("quota-service"));
        Files.createFile(service.resolve("log"));
        try (FileDisk disk = new FileDisk(service)) {
            assertThrows(FileAlreadyExistsException.class, () -> disk.create("log"));
        }
    }

    /** An application server loads the classes once for each application. */
    private static void lockWithOtherClassLoader(Path path) throws Exception {
        URL[] classes = {FileDisk.class.getProtectionDomain().getCodeSource().getLocation()};
        try (URLClassLoader loader = new URLClassLoader(classes, ClassLoader.getPlatformClassLoader())) {
            Class<?> disk = loader.loadClass(FileDisk.class.getName());
            disk.getMethod("lock").invoke(disk.getConstructor(Path.class).newInstance(path));
        } catch (InvocationTargetException e) {
            throw new StorageException(e.getCause().getMessage());
        }
    }

    /** Locks a directory in a process of its own. */
    static final class OtherProcess {
        static final int LOCKED = 0;
        static final int REFUSED = 3;

        static int lock(Path path) throws Exception {
            return new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-XX:TieredStopAtLevel=1",
                            "-cp",
                            System.getProperty("java.class.path"),
                            OtherProcess.class.getName(),
                            path.toString())
                    .inheritIO()
                    .start()
                    .waitFor();
        }

        public static void main(String[] args) throws IOException {
            try (Storage storage = Storage.open(new FileDisk(Path.of(args[0])), SMALL)) {
                storage.force();
            } catch (StorageException e) {
                System.exit(REFUSED);
            }
        }
    }

    /** Surefire, like every caller of {@code RuntimeMXBean.getSystemProperties}, sees null for a property that is being removed. */
    @Test
    void closingRemovesNoSystemProperty() throws IOException {
        Storage storage = Storage.open(new FileDisk(directory), SMALL);
        Set<String> whileOpen = System.getProperties().stringPropertyNames();
        storage.close();

        assertTrue(System.getProperties().stringPropertyNames().containsAll(whileOpen));
    }

    @Test
    void onlyTheOwnerMayReadANewDirectory() throws IOException {
        assumeTrue(directory.getFileSystem().supportedFileAttributeViews().contains("posix"));
        Path created = directory.resolve("parent").resolve("data");
        Storage.open(new FileDisk(created), SMALL).close();

        assertEquals("rwx------", rights(created));
    }

    @Test
    void onlyTheOwnerMayReadNewFilesOfAnOpenDirectory() throws IOException {
        assumeTrue(directory.getFileSystem().supportedFileAttributeViews().contains("posix"));
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        try (FileDisk disk = new FileDisk(directory);
                Storage storage = Storage.open(disk, SMALL)) {
            assertFalse(disk.list().isEmpty());
            new CommitPointFile(directory).write(new CommitPoint(1, 2));
            assertEquals("rw-------", rights(directory.resolve(DirectoryLock.FILE)));
            for (String name : disk.list()) {
                assertEquals("rw-------", rights(directory.resolve(name)), name);
            }
        }
        assertEquals("rwxr-xr-x", rights(directory), "other programs may need the rights that it has");
    }

    private static String rights(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }

    @Test
    void fileIsReadAndWrittenAtPositions() throws IOException {
        try (FileDisk disk = new FileDisk(directory);
                DiskFile file = disk.create("x")) {
            file.extend(100);
            file.extend(50);
            file.write(98, ByteBuffer.wrap(new byte[] {1, 2, 3, 4}));
            assertEquals(102, file.size());
            ByteBuffer into = ByteBuffer.allocate(10);
            assertEquals(4, file.read(98, into));
            assertEquals(1, into.get(0));
            assertEquals(0, file.read(200, into));
            assertThrows(IOException.class, () -> disk.create("x"));
            assertThrows(IOException.class, () -> disk.open("y"));
            disk.rename("x", "z");
            assertEquals(List.of("z"), disk.list());
            disk.delete("z");
            assertThrows(IOException.class, () -> disk.delete("z"));
        }
    }

    @Test
    void fileInPlaceOfTheDirectoryGivesAClearMessage() throws IOException {
        Path file = Files.createFile(directory.resolve("file"));
        assertTrue(assertThrows(StorageException.class, () -> new FileDisk(file))
                .getMessage()
                .startsWith("could not create data directory " + file));
    }
}

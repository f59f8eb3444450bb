package io.pinfold.server.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataDirectoryScannerTest {
    @Test
    void askingDoesNotReadTheDisk(@TempDir Path directory) throws IOException {
        Files.write(directory.resolve("log"), new byte[100]);
        DataDirectoryScanner scanner = new DataDirectoryScanner(directory, null, List::of);
        Files.write(directory.resolve("more"), new byte[10]);

        assertEquals(100, scanner.last().bytes());
        scanner.scan();
        assertEquals(110, scanner.last().bytes());
    }

    @Test
    void spaceIsUnknownWhenTheDirectoryIsGone(@TempDir Path parent) throws IOException {
        Path directory = Files.createDirectory(parent.resolve("data"));
        DataDirectoryScanner scanner = new DataDirectoryScanner(directory, null, List::of);
        assertTrue(scanner.last().freeBytes() > 0);
        Files.delete(directory);

        scanner.scan();

        assertEquals(-1, scanner.last().freeBytes());
    }

    /** The last value would say for ever that all is well. */
    @Test
    void spaceIsUnknownWhenTheDiskDoesNotAnswer(@TempDir Path directory) {
        AtomicLong now = new AtomicLong();
        DataDirectoryScanner scanner = new DataDirectoryScanner(directory, null, List::of, now::get);
        assertTrue(scanner.last().freeBytes() > 0);

        now.set(TimeUnit.MINUTES.toNanos(2)); // a scan has not ended since

        assertEquals(-1, scanner.last().freeBytes());
    }

    @Test
    void unreadableDirectoryClearsNoMissingFileAndBecomesUnknown(@TempDir Path directory) {
        AtomicLong now = new AtomicLong();
        DataDirectoryScanner.FileCheck check = () -> {
            if (now.get() > 0) {
                throw new IOException("Input/output error");
            }
            return List.of("myid");
        };
        DataDirectoryScanner scanner = new DataDirectoryScanner(directory, null, check, now::get);

        now.set(TimeUnit.MINUTES.toNanos(2));
        scanner.scan();

        assertEquals(List.of("myid"), scanner.last().missingFiles());
        assertEquals(-1, scanner.last().freeBytes());
    }
}

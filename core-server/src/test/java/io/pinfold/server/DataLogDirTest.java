package io.pinfold.server;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** A server whose {@code zoo.cfg} has a {@code dataLogDir}. */
class DataLogDirTest {
    @TempDir
    private Path dir;

    @Test
    void logMovesThereAndBackWithItsData() throws Exception {
        Path logs = dir.resolve("logs");
        List<String> lines = List.of("", "dataLogDir=" + logs, "");
        for (int i = 0; i < lines.size(); i++) {
            Path file = Files.writeString(
                    dir.resolve("zoo.cfg"),
                    "dataDir=" + dir.resolve("data") + "\nclientPort=0\n" + lines.get(i) + "\n");
            try (PinfoldServer server =
                            PinfoldServer.start(ServerConfig.load(file).withFourLetterWords(Set.of("conf")));
                    PinfoldClient client = PinfoldClient.connect(server.connectString())) {
                client.create("/z" + i, new byte[] {(byte) i});
                for (int before = 0; before <= i; before++) {
                    assertArrayEquals(
                            new byte[] {(byte) before},
                            client.get("/z" + before).data());
                }
                boolean isApart = !lines.get(i).isEmpty();
                String conf = FourLetterWordsTest.ask(server, "conf");
                assertTrue(conf.contains("dataLogDir=" + (isApart ? logs : dir.resolve("data")) + "\n"), conf);
                assertEquals(isApart, hasLog(logs));
            }
        }
    }

    @Test
    @ResourceLock(ServerWords.LOG)
    void restartNeedsNoSpaceForMarkersAndKnowsItsOwnFiles() throws Exception {
        Path data = dir.resolve("data");
        Path logs = dir.resolve("logs");
        ServerConfig config =
                ServerConfig.standalone().withClientPort(0).withDataDir(data).withDataLogDir(logs);
        PinfoldServer.start(config).close();
        List<Path> markers =
                List.of(data.resolve("id-of-log"), logs.resolve("id-of-log"), logs.resolve("data-directory"));
        FileTime past = FileTime.fromMillis(1_000_000);
        for (Path marker : markers) {
            Files.setLastModifiedTime(marker, past);
        }
        Files.createFile(data.resolve("notes.txt"));

        try (ServerWords words = new ServerWords()) {
            PinfoldServer.start(config).close();

            for (Path marker : markers) {
                assertEquals(past, Files.getLastModifiedTime(marker), marker + " was written again");
            }
            assertTrue(words.contain("file-left-alone", "file=notes.txt"), words::toString);
            assertFalse(words.contain("file-left-alone", "file=id-of-log"), words::toString);
        }
    }

    private static boolean hasLog(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return false;
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.anyMatch(file -> file.getFileName().toString().startsWith("log-"));
        }
    }
}

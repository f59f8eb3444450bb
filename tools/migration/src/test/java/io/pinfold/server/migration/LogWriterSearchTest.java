package io.pinfold.server.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Linux shows an open file as a link to its path, in the eyes of the process that has it open. */
@EnabledOnOs(OS.LINUX)
class LogWriterSearchTest {
    @TempDir
    private Path dir;

    private Path logs;
    private Path process;

    @BeforeEach
    void writeLog() throws IOException {
        logs = Files.createDirectory(dir.resolve("logs"));
        Files.writeString(logs.resolve("log.1"), "");
        process = Files.createDirectories(dir.resolve("processes/77"));
    }

    @Test
    void serverInAContainerIsFound() throws IOException {
        Path mounted = Files.createDirectory(dir.resolve("mounted"));
        Files.createLink(mounted.resolve("log.1"), logs.resolve("log.1"));
        Files.createSymbolicLink(Files.createDirectory(process.resolve("fd")).resolve("5"), mounted.resolve("log.1"));

        assertEquals(
                "process 77 is writing the log in " + logs + "; stop this ZooKeeper server",
                LogWriterSearch.in(logs, process.getParent()));
    }

    /** Its open files cannot be seen, which is not the same as none. */
    @Test
    void serverOfAnotherUserMayWriteTheLog() throws IOException {
        Files.writeString(
                process.resolve("cmdline"), "java\0org.apache.zookeeper.server.quorum.QuorumPeerMain\0zoo.cfg");

        String reason = LogWriterSearch.in(logs, process.getParent());

        assertTrue(reason.startsWith("process 77 is a ZooKeeper server of another user"), reason);
    }

    @Test
    void otherProcessesAndOtherFilesDoNotMatter() throws IOException {
        Files.writeString(process.resolve("cmdline"), "java\0Main");
        assertEquals("", LogWriterSearch.in(logs, process.getParent()));

        Path other = Files.writeString(dir.resolve("log.1"), "");
        Files.createSymbolicLink(Files.createDirectory(process.resolve("fd")).resolve("5"), other);
        assertEquals("", LogWriterSearch.in(logs, process.getParent()));
    }
}

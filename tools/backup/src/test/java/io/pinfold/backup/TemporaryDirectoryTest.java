package io.pinfold.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.server.ServerConfig;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** A command that cannot create its temporary files says why, and what to change. */
@Isolated // it changes a system property
@Tag("slow")
class TemporaryDirectoryTest extends BackupScene {
    private final String original = System.getProperty("java.io.tmpdir");
    private Path temporary;

    @Override
    ServerConfig config() {
        return SnapshotCommandsTest.withCommands(super.config());
    }

    @BeforeEach
    void useAMissingDirectory() {
        temporary = directory.resolve("tmp");
        System.setProperty("java.io.tmpdir", temporary.toString());
    }

    @AfterEach
    void useTheOriginalDirectory() {
        System.setProperty("java.io.tmpdir", original);
    }

    @Test
    void undoFailsUntilTheDirectoryExistsAndLeavesNothingInIt() throws IOException {
        client.create("/app", null);
        client.delete("/app");

        Run refused = run("undo", "/app", "--data", data().toString());
        assertEquals(1, refused.exitCode());
        assertExplains(refused.err());

        Files.createDirectory(temporary);
        assertEquals(0, run("undo", "/app", "--data", data().toString()).exitCode());
        try (Stream<Path> files = Files.list(temporary)) {
            assertEquals(List.of(), files.toList());
        }
    }

    @Test
    void backupOfAnotherMachineExplainsTheFailure() {
        String url = "http://127.0.0.1:" + server.adminAddress().getPort();

        assertExplains(run("backup", file().toString(), "--server", url, "--connect", server.connectString())
                .err());
    }

    @Test
    void httpCommandExplainsTheFailure() throws Exception {
        HttpResponse<String> response = SnapshotCommandsTest.restore(server, "", new byte[0]);

        assertEquals(500, response.statusCode());
        assertExplains(response.body());
    }

    private static void assertExplains(String message) {
        assertTrue(message.contains("tmp (no such directory)") && message.contains("-Djava.io.tmpdir="), message);
    }
}

package io.pinfold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.server.ServerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Logs that lack the beginning or the end of what is to be undone. */
@Tag("slow")
class UnfinishedLogTest extends BackupScene {
    @Override
    ServerConfig config() {
        return super.config().withSnapCount(50);
    }

    private long oldestState() throws IOException {
        return DataDirectory.read(data(), storage -> storage.bases().get(0));
    }

    private Path copyOfData() throws IOException {
        Path copy = Files.createDirectory(directory.resolve("behind"));
        try (Stream<Path> files = Files.list(data())) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(file.getFileName()));
            }
        }
        return copy;
    }

    @Test
    void undoRefusesADeletionThatBeganBeforeTheOldestLog() throws IOException {
        client.create("/app", new byte[0]);
        client.create("/app/first", new byte[0]);
        client.create("/app/last", new byte[0]);
        try (PinfoldClient other = PinfoldClient.connect(server.connectString())) {
            other.create("/other", new byte[0]);
            client.delete("/app/first");
            long deleted = client.get("/app").stat().pzxid();
            while (oldestState() < deleted) { // until the server deletes the log with the beginning
                for (int i = 0; i < 60; i++) {
                    other.set("/other", new byte[900_000]);
                }
            }
        }
        client.delete("/app/last");
        client.delete("/app");

        Run undo = run("undo", "/app", "--data", data().toString());

        assertEquals(1, undo.exitCode(), undo.out());
        assertTrue(undo.err().contains("nothing was changed"), undo.err());
        assertTrue(client.exists("/app").isEmpty());

        Matcher rest = Pattern.compile("--at (0x\\p{XDigit}+)").matcher(undo.err());
        assertTrue(rest.find(), undo.err());
        Run part = run("undo", "/app", "--data", data().toString(), "--at", rest.group(1));
        assertEquals(0, part.exitCode(), part.err());
        assertEquals(List.of("last"), client.children("/app"));
    }

    @Test
    void undoDoesNotTakeTheOldValueOfAMemberThatIsBehind() throws IOException {
        client.create("/app", "old".getBytes(UTF_8));
        Path behind = copyOfData();
        client.set("/app", "new".getBytes(UTF_8));
        Instant wanted = Instant.ofEpochMilli(client.get("/app").stat().mtime());
        // The state at a time includes every change of that millisecond, so the mistake has to come in a later one.
        await().until(() -> client.set("/app", "new".getBytes(UTF_8)).mtime() > wanted.toEpochMilli());
        client.set("/app", "mistake".getBytes(UTF_8));

        Run refused = run("undo", "/app", "--data", behind.toString(), "--at", wanted.toString(), "--replace");
        assertEquals(1, refused.exitCode(), refused.out());
        assertTrue(refused.err().contains("lack the latest changes"), refused.err());
        assertEquals("mistake", new String(client.get("/app").data(), UTF_8));

        Run undo = run("undo", "/app", "--data", data().toString(), "--at", wanted.toString(), "--replace");
        assertEquals(0, undo.exitCode(), undo.err());
        assertEquals("new", new String(client.get("/app").data(), UTF_8));
    }
}

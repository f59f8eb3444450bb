package io.pinfold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the log of a running server still knows of deleted and changed znodes. */
@Tag("slow")
class UndoTest extends BackupScene {
    @Override
    ServerConfig config() {
        return super.config().withSnapCount(40); // what is asked for is partly in snapshots
    }

    private Run undo(String... more) {
        return run(Stream.concat(Stream.of("undo", "--data", data().toString()), Stream.of(more))
                .toArray(String[]::new));
    }

    @Test
    void undoBringsBackWhatTheDeletionTookAndNothingElse() {
        client.create("/app", "top".getBytes(UTF_8));
        client.create("/other", "1".getBytes(UTF_8));
        for (int i = 0; i < 60; i++) {
            client.create("/app/" + i, ("v" + i).getBytes(UTF_8));
        }
        client.set("/app/7", "newer".getBytes(UTF_8));
        try (PinfoldClient consumer = PinfoldClient.connect(server.connectString())) {
            consumer.delete("/app/3"); // on purpose, by somebody else
        }
        client.set("/other", "2".getBytes(UTF_8));
        deleteAll("/app");
        client.set("/other", "3".getBytes(UTF_8));

        Run dry = undo("/app", "--dry-run");
        assertTrue(dry.out().contains("60 znodes to create"), dry.out() + dry.err());
        assertTrue(client.exists("/app").isEmpty());
        Run undo = undo("/app");
        assertEquals(0, undo.exitCode(), undo.err());

        assertEquals(59, client.children("/app").size());
        assertEquals("newer", new String(client.get("/app/7").data(), UTF_8));
        assertEquals("v59", new String(client.get("/app/59").data(), UTF_8));
        assertTrue(client.exists("/app/3").isEmpty());
        assertEquals("3", new String(client.get("/other").data(), UTF_8));
        assertEquals(0, undo("/app").exitCode(), "a second time");
    }

    @Test
    void undoRefusesIfSomethingElseIsThereNow() {
        client.create("/app", "old".getBytes(UTF_8));
        client.delete("/app");
        client.create("/app", "new".getBytes(UTF_8));

        assertEquals(1, undo("/app").exitCode());
        assertEquals("new", new String(client.get("/app").data(), UTF_8));
        assertEquals(1, undo("/never").exitCode());
    }

    @Test
    void undoReturnsToTheStateBeforeATransactionOfTheHistory() {
        client.create("/app", "1".getBytes(UTF_8));
        client.set("/app", "2".getBytes(UTF_8));
        client.set("/app", "3".getBytes(UTF_8));

        Run history = run("history", "/app", "--data", data().toString());
        List<String> lines = history.out().lines().toList();
        assertEquals(3, lines.size(), history.out() + history.err());
        assertTrue(lines.get(0).contains(" create /app  version 0"), lines.get(0));
        assertTrue(lines.get(2).endsWith(" set /app  version 2  before: 2"), lines.get(2));

        Run undo = undo("/app", "--at", lines.get(2).split(" +", -1)[1], "--replace");
        assertEquals(0, undo.exitCode(), undo.err());
        assertEquals("2", new String(client.get("/app").data(), UTF_8));
    }

    /** A path and a time may mean something in both. */
    @Test
    void undoRefusesTheFilesOfAnotherEnsemble() throws IOException {
        client.create("/app", "here".getBytes(UTF_8));
        Path files = directory.resolve("other");
        try (PinfoldServer other = PinfoldServer.start(config().withDataDir(files));
                PinfoldClient there = PinfoldClient.connect(other.connectString())) {
            there.create("/app", "there".getBytes(UTF_8));
            String at = "0x" + Long.toHexString(there.set("/app", new byte[0]).mzxid());

            Run undo = run("undo", "/app", "--data", files.toString(), "--replace", "--at", at);

            assertEquals(1, undo.exitCode(), undo.out());
            assertTrue(undo.err().contains("another ensemble"), undo.err());
        }
        assertEquals("here", new String(client.get("/app").data(), UTF_8));
    }
}

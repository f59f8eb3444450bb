package io.pinfold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.server.storage.FileDisk;
import io.pinfold.server.storage.LogEntry;
import io.pinfold.server.storage.ReadOnlyStorage;
import io.pinfold.server.storage.Storage;
import io.pinfold.server.storage.StorageOptions;
import io.pinfold.server.tree.NodeKind;
import io.pinfold.server.tree.Txn;
import io.pinfold.server.tree.TxnCodec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Subtrees that several sessions deleted, or that somebody deleted more than once. */
@Tag("slow")
class RepeatedDeletionTest extends BackupScene {
    private Run undo(String... more) {
        String[] words = new String[3 + more.length];
        words[0] = "undo";
        words[1] = "--data";
        words[2] = data().toString();
        System.arraycopy(more, 0, words, 3, more.length);
        return run(words);
    }

    private static String firstState(String text) {
        Matcher option = Pattern.compile("--at (0x\\p{XDigit}+)").matcher(text);
        assertTrue(option.find(), text);
        return option.group(1);
    }

    @Test
    void undoNamesTheStateBeforeTwoSessionsDeletedASubtreeTogether() {
        client.create("/app/x/1", "one".getBytes(UTF_8), CreateOptions.PERSISTENT.withParents());
        client.create("/app/x/2", "two".getBytes(UTF_8));
        try (PinfoldClient other = PinfoldClient.connect(server.connectString())) {
            other.delete("/app/x/2");
            client.delete("/app/x/1");
            other.delete("/app/x");
            client.delete("/app");
        }

        Run undo = undo("/app");
        assertEquals(0, undo.exitCode(), undo.err());
        assertEquals("one", new String(client.get("/app/x/1").data(), UTF_8));

        Run all = undo("/app", "--at", firstState(undo.out()));
        assertEquals(0, all.exitCode(), all.err());
        assertEquals("two", new String(client.get("/app/x/2").data(), UTF_8));
    }

    /** Somebody repeats a deletion that broke off, after a while. */
    @Test
    void deletionNamesTheStateBeforeTheOneThatBrokeOff() throws IOException {
        Path log = directory.resolve("log");
        long minutes = 60_000;
        try (Storage storage =
                Storage.open(new FileDisk(log), StorageOptions.defaults().memberId(1))) {
            storage.append(List.of(
                    entry(1, 0, create("/app")),
                    entry(2, 0, create("/app/a")),
                    entry(3, 0, create("/app/b")),
                    entry(4, 10 * minutes, new Txn.Delete("/app/a")),
                    entry(5, 15 * minutes, new Txn.Delete("/app/b")),
                    entry(6, 15 * minutes, new Txn.Delete("/app"))));
            storage.force();
        }

        Deletion deletion = DeletionFinder.find(ReadOnlyStorage.open(log), new Selection("/app"));

        assertNotNull(deletion);
        assertEquals(5, deletion.firstZxid());
        assertEquals(1, deletion.others());
        assertEquals(4, deletion.firstOfAll());
    }

    private static Txn.Body create(String path) {
        return new Txn.Create(path, null, Acl.OPEN, NodeKind.PERSISTENT, 1);
    }

    private static LogEntry entry(long zxid, long timeMillis, Txn.Body body) {
        return new LogEntry(zxid, TxnCodec.encode(new Txn(zxid, timeMillis, 7, 0, body)));
    }

    @Test
    void undoRefusesTheFilesOfAServerThatMissedTheLatestDeletion() throws IOException {
        client.create("/app", "old".getBytes(UTF_8));
        client.delete("/app");
        Path behind = Files.createDirectory(directory.resolve("behind"));
        try (Stream<Path> files = Files.list(data())) {
            for (Path file : files.toList()) {
                Files.copy(file, behind.resolve(file.getFileName()));
            }
        }
        client.create("/app", "new".getBytes(UTF_8));
        client.delete("/app");

        Run undo = run("undo", "/app", "--data", behind.toString());

        assertEquals(1, undo.exitCode(), undo.out());
        assertTrue(client.exists("/app").isEmpty());
        assertEquals(0, undo("/app").exitCode());
        assertEquals("new", new String(client.get("/app").data(), UTF_8));
    }

    @Test
    void undoRefusesAnOldDeletionIfTheLatestOneStoppedHalfWay() {
        client.create("/app", new byte[0]);
        client.create("/app/a", "old".getBytes(UTF_8));
        deleteAll("/app");
        client.create("/app", new byte[0]);
        client.create("/app/a", "new".getBytes(UTF_8));
        client.delete("/app/a"); // and Ctrl-C

        Run undo = undo("/app");
        assertEquals(1, undo.exitCode(), undo.out());
        assertTrue(client.exists("/app/a").isEmpty());

        Run before = undo("/app", "--at", firstState(undo.err()));
        assertEquals(0, before.exitCode(), before.err());
        assertEquals("new", new String(client.get("/app/a").data(), UTF_8));
    }
}

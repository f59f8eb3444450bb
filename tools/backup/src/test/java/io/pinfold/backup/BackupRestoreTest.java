package io.pinfold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.CreateMode;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Lease;
import io.pinfold.locks.DistributedLock;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import io.pinfold.server.admin.BackupHeader;
import io.pinfold.server.tree.NodeKind;
import io.pinfold.server.tree.ZnodeState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Backups of a running server, and what comes back from them. */
class BackupRestoreTest extends BackupScene {
    private static final List<String> NAMES =
            List.of("with space", "\"quotes\" 'too'", " edges ", "größe-日本語", "back\\slash", "%s{}$x");

    @Test
    void backupDoesNotReplaceOneThatWasWrittenMeanwhile() throws IOException {
        try (BackupWriter first = new BackupWriter(file(), new BackupHeader("/a", 1, 0));
                BackupWriter second = new BackupWriter(file(), new BackupHeader("/b", 1, 0))) {
            first.complete();

            assertThrows(IOException.class, second::complete);
        }
        try (BackupReader reader = new BackupReader(file())) {
            assertEquals("/a", reader.header().top());
        }
    }

    @Test
    void restoreGivesAnotherServerTheSameZnodes() throws IOException, InterruptedException {
        client.create("/app", "top".getBytes(UTF_8));
        for (String name : NAMES) {
            client.create("/app/" + name, name.getBytes(UTF_8));
        }
        client.create("/app/none", null);
        client.create("/app/read", new byte[] {0, -1}, CreateOptions.PERSISTENT.withAcl(Acl.READ_ONLY));
        client.create("/app/kept", new byte[0], CreateMode.CONTAINER);
        client.create("/app/kept/child", new byte[0]);
        client.create("/app/gone", new byte[0], CreateMode.EPHEMERAL);

        Run backup = backup();
        assertEquals(0, backup.exitCode(), backup.err());
        assertTrue(backup.out().contains("left out: 1 ephemeral"), backup.out());

        ServerConfig empty = ServerConfig.standalone().withClientPort(0).withDataDir(directory.resolve("other"));
        try (PinfoldServer other = PinfoldServer.start(empty);
                PinfoldClient reader = PinfoldClient.connect(other.connectString())) {
            Run restore = run(other, "restore", file().toString());
            assertEquals(0, restore.exitCode(), restore.err());
            for (String name : NAMES) {
                assertEquals(name, new String(reader.get("/app/" + name).data(), UTF_8));
            }
            assertArrayEquals(new byte[] {0, -1}, reader.get("/app/read").data());
            assertEquals(Acl.READ_ONLY, reader.getAcl("/app/read"));
            assertTrue(reader.exists("/app/kept/child").isPresent());
            assertTrue(reader.exists("/app/gone").isEmpty());
            assertEquals(
                    client.children("/app").size() - 1, reader.children("/app").size());
        }
    }

    @Test
    void restoreChangesNothingIfAZnodeHasAnotherContent() {
        client.create("/app", "old".getBytes(UTF_8));
        client.create("/app/a", "old".getBytes(UTF_8));
        client.create("/app/b", "old".getBytes(UTF_8));
        assertEquals(0, backup("--path", "/app").exitCode());
        client.set("/app/a", "new".getBytes(UTF_8));
        client.delete("/app/b");

        Run dry = run("restore", file().toString(), "--dry-run");
        assertTrue(dry.out().contains("1 znodes to create"), dry.out());
        assertEquals(1, dry.exitCode(), "as without --dry-run");
        assertEquals(0, run("restore", file().toString(), "--dry-run", "--keep").exitCode());
        Run refused = run("restore", file().toString());
        assertEquals(1, refused.exitCode());
        assertTrue(refused.err().contains("nothing was changed, because 1 znodes")
                && refused.err().contains("/app/a"));
        assertTrue(refused.err().matches("(?s).*--keep.*makes IDs repeat.*"), refused.err());
        assertTrue(client.exists("/app/b").isEmpty());

        assertEquals(0, run("restore", file().toString(), "--keep").exitCode());
        assertEquals("new", new String(client.get("/app/a").data(), UTF_8));
        assertTrue(client.exists("/app/b").isPresent());

        assertEquals(0, run("restore", file().toString(), "--replace").exitCode());
        assertEquals("old", new String(client.get("/app/a").data(), UTF_8));
    }

    @Test
    @Tag("slow")
    void sequentialZnodesGetNoNameASecondTimeAfterARestore() {
        client.create("/queue", new byte[0]);
        for (int i = 0; i < 130; i++) {
            client.create("/queue/item-", new byte[0], CreateMode.PERSISTENT_SEQUENTIAL);
        }
        for (int i = 0; i < 125; i++) {
            client.delete(String.format("/queue/item-%010d", i));
        }
        client.create("/empty", new byte[0]);
        client.delete(client.create("/empty/n-", null, CreateMode.PERSISTENT_SEQUENTIAL)
                .path());
        assertEquals(0, backup().exitCode());
        deleteAll("/queue");
        client.delete("/empty");

        assertEquals(0, run("restore", file().toString()).exitCode());

        String next = client.create("/queue/item-", null, CreateMode.PERSISTENT_SEQUENTIAL)
                .path();
        assertTrue(next.compareTo("/queue/item-0000000130") >= 0, next);
        assertEquals(
                "/empty/n-0000000001",
                client.create("/empty/n-", null, CreateMode.PERSISTENT_SEQUENTIAL)
                        .path());
    }

    @Test
    @Tag("slow")
    void sequentialZnodesGetNoNameASecondTimeIfPartOfTheirParentWasThereAgain() {
        client.create("/queue", new byte[0]);
        client.create("/queue/options", new byte[0]);
        String last = "";
        for (int i = 0; i < 5; i++) {
            last = client.create("/queue/item-", null, CreateMode.PERSISTENT_SEQUENTIAL)
                    .path();
            client.delete(last);
        }
        assertEquals(0, backup().exitCode());
        deleteAll("/queue");
        client.create("/queue", new byte[0]);
        client.create("/queue/options", new byte[0]);

        assertEquals(0, run("restore", file().toString()).exitCode());

        String next = client.create("/queue/item-", null, CreateMode.PERSISTENT_SEQUENTIAL)
                .path();
        assertTrue(next.compareTo(last) > 0, next + " after " + last);
    }

    @Test
    void lockGrantsALargerFencingTokenAfterARestore() throws Exception {
        DistributedLock lock = DistributedLock.at(client, "/locks/a");
        long before;
        try (Lease lease = lock.acquire()) {
            before = lease.fencingToken();
            assertEquals(0, backup().exitCode());
        }
        deleteAll("/locks");

        assertEquals(0, run("restore", file().toString()).exitCode());

        assertTrue(client.children("/locks/a").isEmpty(), "the old holder is back");
        try (Lease lease = lock.acquire()) {
            assertTrue(lease.fencingToken() > before);
        }
    }

    @Test
    void restoreRefusesAnEnsembleThatWouldGrantOldFencingTokens() throws IOException {
        try (BackupWriter writer = new BackupWriter(file(), new BackupHeader("/app", Long.MAX_VALUE, 0))) {
            writer.add(new ZnodeState("/app", null, Acl.OPEN, NodeKind.PERSISTENT, 0, 0, 1, 1, 1, 0, 0, 0, 0, 0));
            writer.complete();
        }

        Run restore = run("restore", file().toString());

        assertEquals(1, restore.exitCode());
        assertTrue(restore.err().contains("nothing was restored: this ensemble is at zxid"), restore.err());
        assertTrue(client.exists("/app").isEmpty());
    }

    @Test
    @Tag("slow")
    void damagedBackupIsRefusedBeforeAnythingIsRestored() throws IOException {
        client.create("/app", new byte[1000]);
        assertEquals(0, backup("--path", "/app").exitCode());
        client.delete("/app");
        byte[] good = Files.readAllBytes(file());

        byte[] changed = good.clone();
        changed[good.length / 2]++;
        assertRefused(changed, "is damaged");
        assertRefused(Arrays.copyOf(good, good.length - 17), "is truncated");
        assertRefused(Arrays.copyOf(good, good.length + 1), "is damaged");
        byte[] later = good.clone();
        later[11] = 2;
        assertRefused(later, "has the format 2");
        assertRefused("something else entirely".getBytes(UTF_8), "is not a Pinfold backup");
        assertRefused(new byte[0], "is not a Pinfold backup");
        assertTrue(client.exists("/app").isEmpty());

        Files.write(file(), good);
        assertEquals(0, run("backup", "--verify", file().toString()).exitCode());
    }

    private void assertRefused(byte[] bytes, String reason) throws IOException {
        Files.write(file(), bytes);
        for (Run run : List.of(run("backup", "--verify", file().toString()), run("restore", file().toString()))) {
            assertEquals(1, run.exitCode());
            assertTrue(run.err().contains(reason), run.err());
        }
    }

    @Test
    void failedBackupLeavesNoFile() throws IOException {
        assertEquals(1, backup("--path", "/missing").exitCode());
        try (Stream<Path> files = Files.list(directory)) {
            assertEquals(List.of(data()), files.toList());
        }
        Files.writeString(file(), "precious");
        assertEquals(1, backup().exitCode());
        assertEquals("precious", Files.readString(file()));
    }
}

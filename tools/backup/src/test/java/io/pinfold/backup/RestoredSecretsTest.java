package io.pinfold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.NoAuthException;
import io.pinfold.Op;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.server.tree.Txn;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A restore changes data and access control lists in several transactions. The log shows what anybody could read after each of them. */
@Tag("slow")
class RestoredSecretsTest extends BackupScene {
    private static final String SECRET = "secret";
    private static final String PUBLIC = "public";

    /** {@return what everybody could read after some transaction, with its path} */
    private Set<String> readableByAnybody() throws IOException {
        Map<String, String> data = new HashMap<>();
        Map<String, List<Acl>> acls = new HashMap<>();
        Set<String> readable = new TreeSet<>();
        DataDirectory.read(data(), storage -> {
            DataDirectory.forEachTransaction(storage, 0, storage.lastZxid(), txn -> {
                for (Txn.Body change : DataDirectory.changes(txn)) {
                    if (change instanceof Txn.Create create) {
                        data.put(create.path(), text(create.data()));
                        acls.put(create.path(), create.acl());
                    } else if (change instanceof Txn.SetData set) {
                        data.put(set.path(), text(set.data()));
                    } else if (change instanceof Txn.SetAcl set) {
                        acls.put(set.path(), set.acl());
                    } else if (change instanceof Txn.Delete delete) {
                        data.remove(delete.path());
                    }
                }
                data.forEach((path, text) -> {
                    boolean isOpen = acls.get(path).stream()
                            .anyMatch(acl ->
                                    acl.scheme().equals("world") && (acl.permissions() & (Acl.READ | Acl.ADMIN)) != 0);
                    if (isOpen) {
                        readable.add(path + "=" + text);
                    }
                });
            });
            return true;
        });
        return readable;
    }

    private static String text(byte[] data) {
        return data == null ? "" : new String(data, UTF_8);
    }

    private void createAsApp(String path, String text) {
        client.create(path, text.getBytes(UTF_8), CreateOptions.PERSISTENT.withAcl(Acl.CREATOR_ALL));
    }

    private Run restoreAsApp() {
        return run("restore", file().toString(), "--replace", "--identity", "digest:app:pw");
    }

    @Test
    void nobodyElseReadsASecretThatReplacesPublicData() throws IOException {
        client.addAuth("digest", "app:pw".getBytes(UTF_8));
        client.create("/app", new byte[0]);
        for (int i = 0; i < 20; i++) {
            createAsApp("/app/" + i, SECRET);
        }
        assertEquals(0, backup().exitCode());
        for (int i = 0; i < 20; i++) {
            client.set("/app/" + i, PUBLIC.getBytes(UTF_8));
            client.setAcl("/app/" + i, Acl.OPEN);
        }

        Run restore = restoreAsApp();

        assertEquals(0, restore.exitCode(), restore.err());
        assertEquals(SECRET, text(client.get("/app/7").data()));
        assertEquals(client.getAcl("/app/7"), client.getAcl("/app/19"));
        Set<String> readable = readableByAnybody();
        assertTrue(readable.contains("/app/7=" + PUBLIC), readable.toString());
        assertFalse(readable.stream().anyMatch(text -> text.endsWith(SECRET)), readable.toString());
    }

    @Test
    void nobodyElseReadsASecretThatPublicDataReplace() throws IOException {
        client.addAuth("digest", "app:pw".getBytes(UTF_8));
        client.create("/app", PUBLIC.getBytes(UTF_8));
        assertEquals(0, backup("--path", "/app").exitCode());
        client.setAcl("/app", Acl.CREATOR_ALL);
        client.set("/app", SECRET.getBytes(UTF_8));

        Run restore = restoreAsApp();

        assertEquals(0, restore.exitCode(), restore.err());
        assertEquals(Acl.OPEN, client.getAcl("/app"));
        assertFalse(readableByAnybody().contains("/app=" + SECRET));
    }

    @Test
    void clientWithoutALoginRestoresSecretsAsWell() throws IOException {
        try (PinfoldClient app = PinfoldClient.connect(server.connectString())) {
            app.addAuth("digest", "app:pw".getBytes(UTF_8));
            app.create("/app", SECRET.getBytes(UTF_8), CreateOptions.PERSISTENT.withAcl(Acl.CREATOR_ALL));
            assertEquals(0, backup("--path", "/app").exitCode());
            app.multi(Op.delete("/app"), Op.create("/app", PUBLIC.getBytes(UTF_8)));

            Run restore = run("restore", file().toString(), "--replace");

            assertEquals(0, restore.exitCode(), restore.err());
            assertEquals(SECRET, text(app.get("/app").data()));
            assertEquals(1, app.getAcl("/app").size());
        }
        assertFalse(readableByAnybody().contains("/app=" + SECRET));
        assertThrows(NoAuthException.class, () -> client.get("/app"));
    }

    @Test
    void restoreContinuesWhereAFormerOneBrokeOffBetweenTheListAndTheData() {
        client.addAuth("digest", "app:pw".getBytes(UTF_8));
        createAsApp("/app", SECRET);
        List<Acl> own = client.getAcl("/app");
        assertEquals(0, backup("--path", "/app").exitCode());
        client.set("/app", PUBLIC.getBytes(UTF_8));
        client.setAcl("/app", InterimAcl.whileReplaced(Acl.OPEN, own));

        Run again = run("restore", file().toString(), "--identity", "digest:app:pw");

        assertEquals(0, again.exitCode(), again.err());
        assertEquals(SECRET, text(client.get("/app").data()));
        assertEquals(own, client.getAcl("/app"));
    }

    /** Nobody could use it any more if the client that restores has no login. */
    @Test
    void znodeStaysUsableIfARestoreStopsAtAnother() throws IOException, InterruptedException {
        try (PinfoldClient app = PinfoldClient.connect(server.connectString())) {
            app.addAuth("digest", "app:pw".getBytes(UTF_8));
            app.create("/app", new byte[0]);
            app.create("/app/a", SECRET.getBytes(UTF_8), CreateOptions.PERSISTENT.withAcl(Acl.CREATOR_ALL));
            app.create("/app/b", new byte[0]);
            assertEquals(0, backup("--path", "/app").exitCode());
            app.multi(Op.delete("/app/a"), Op.create("/app/a", PUBLIC.getBytes(UTF_8)), Op.delete("/app/b"));
        }
        Selection selection = new Selection("/app");
        RestoreSurvey survey = RestoreSurvey.of(file(), client, selection);
        client.create("/app/b", "mine".getBytes(UTF_8));

        try (PinfoldClient restoring = PinfoldClient.connect(server.connectString())) {
            SubtreeRestore restore = new SubtreeRestore(
                    restoring, selection, ExistingPolicy.REPLACE, survey, RequestLimit.UNKNOWN, done -> {});
            assertThrows(IOException.class, () -> restore.run(file()));
        }

        assertEquals(PUBLIC, text(client.get("/app/a").data()));
        assertEquals(Acl.OPEN, client.getAcl("/app/a"));
    }

    @Test
    void interimListGrantsNothingThatOneOfBothRefuses() {
        Acl reader = new Acl(Acl.READ, "sasl", "reader");
        Acl admin = new Acl(Acl.ALL, "sasl", "admin");

        List<Acl> both = InterimAcl.whileReplaced(List.of(reader, admin), List.of(admin, Acl.OPEN.get(0)));
        List<Acl> narrow = InterimAcl.whileReplaced(List.of(reader), List.of(admin));

        assertTrue(both.contains(reader) && both.contains(admin), both.toString());
        assertFalse(both.stream().anyMatch(acl -> acl.scheme().equals("world")), both.toString());
        assertFalse(narrow.contains(reader) || narrow.contains(admin), narrow.toString());
    }
}

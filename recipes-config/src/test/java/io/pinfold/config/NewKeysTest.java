package io.pinfold.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.BadArgumentsException;
import io.pinfold.CreateMode;
import io.pinfold.NoAuthException;
import io.pinfold.Op;
import io.pinfold.client.AclProvider;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.junit.EnsembleExtension;
import io.pinfold.testing.junit.PinfoldTest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

@PinfoldTest
class NewKeysTest {
    private static final byte[] DATA = Codec.TEXT.encode("secret");

    private final String root = "/" + UUID.randomUUID();

    @Test
    void newAndStagedKeysCopyTheAclAboveThem(PinfoldClient owner, PinfoldClient stranger) {
        List<Acl> acl = protectRoot(owner, Acl.ALL);
        ConfigTree tree = ConfigTree.at(owner, root);

        tree.publish(Map.of("db/main/password", DATA, "db-user", DATA));
        tree.update("token", Codec.TEXT, "", old -> "secret");
        tree.rollout("token", Codec.TEXT).stage("secret", 10);

        assertProtected(
                acl, owner, stranger, "db", "db/main", "db/main/password", "db-user", "token", "token/_pinfold-staged");
    }

    @Test
    void keyWithTooManyLevelsIsRefusedBeforeAnythingIsRead(PinfoldClient client) {
        try (ConfigTree tree = ConfigTree.at(client, root)) {
            String key = "a/".repeat(20_000) + "a";

            BadArgumentsException refusal =
                    assertThrows(BadArgumentsException.class, () -> tree.publish(Map.of(key, DATA)));

            assertTrue(refusal.getMessage().contains("too many levels"), refusal::getMessage);
            assertThrows(BadArgumentsException.class, () -> tree.update(key, Codec.TEXT, "", old -> "new"));
            assertEquals(Optional.empty(), client.exists(root));
            assertEquals(
                    1, tree.publish(Map.of("a/".repeat(200) + "a", DATA)).keys().size());
        }
    }

    @Test
    void userWhoCannotCopyTheAclIsRefusedUnlessTheClientChoosesOne(PinfoldClient client) {
        protectRoot(client, Acl.READ | Acl.WRITE | Acl.CREATE);

        NoAuthException refusal = assertThrows(
                NoAuthException.class, () -> ConfigTree.at(client, root).publish(Map.of("key", DATA)));

        assertTrue(refusal.getMessage().contains("acl(AclProvider.OPEN)"), refusal::getMessage);
        assertEquals(Optional.empty(), client.exists(root + "/key"));

        String servers = EnsembleExtension.current().orElseThrow().connectString();
        try (PinfoldClient choosing =
                PinfoldClient.builder(servers).acl(AclProvider.OPEN).build()) {
            logIn(choosing);
            ConfigTree.at(choosing.namespace(root), "/").publish(Map.of("key", DATA));
        }
        assertEquals(Acl.OPEN, client.getAcl(root + "/key"));
    }

    @Test
    void newRootAndItsMissingParentsCopyTheAclAboveThem(PinfoldClient owner, PinfoldClient stranger) {
        List<Acl> acl = protectRoot(owner, Acl.ALL);

        ConfigTree.at(owner, root + "/config/shop").publish(Map.of("password", DATA));

        assertProtected(acl, owner, stranger, "config", "config/shop", "config/shop/password");
    }

    @Test
    void migrationAndItsMissingParentsCopyTheAclAboveThem(PinfoldClient owner, PinfoldClient stranger) {
        List<Acl> acl = protectRoot(owner, Acl.ALL);

        Migrations.at(owner, root + "/config/migrations")
                .step("1", List.of(Op.create(root + "/token", DATA)))
                .step("2", List.of(Op.create(root + "/config/db", DATA), Op.create(root + "/config/db/password", DATA)))
                .run();

        assertProtected(acl, owner, stranger, "token", "config", "config/db", "config/db/password");
    }

    @Test
    void aclThatAStepHasChosenStaysAndIsCopiedWithinTheStep(PinfoldClient owner, PinfoldClient stranger) {
        logIn(owner);
        owner.create(root, new byte[0]);
        Op directory = new Op.Create(root + "/db", DATA, Acl.CREATOR_ALL, CreateMode.PERSISTENT, -1);

        Migrations.at(owner, root + "/migrations")
                .step("1", List.of(directory, Op.create(root + "/db/password", DATA)))
                .run();

        assertProtected(owner.getAcl(root + "/db"), owner, stranger, "db", "db/password");
    }

    @Test
    void sharedDirectoryGivesOpenZnodes(PinfoldClient owner, PinfoldClient team) {
        logIn(owner);
        owner.create(root, new byte[0]);
        Map<String, Acl> sharing = Map.of(
                "/world", new Acl(Acl.ALL & ~Acl.ADMIN, "world", "anyone"),
                "/no-write", new Acl(Acl.CREATE | Acl.READ, "ip", "127.0.0.1"),
                "/no-read", new Acl(Acl.CREATE, "ip", "127.0.0.1"));
        sharing.forEach((name, entry) -> {
            String shared = root + name;
            owner.create(
                    shared, new byte[0], CreateOptions.PERSISTENT.withAcl(List.of(Acl.CREATOR_ALL.getFirst(), entry)));

            ConfigTree.at(owner, shared + "/config").publish(Map.of("key", DATA));
            Migrations.at(team, shared + "/team/migrations")
                    .step("1", List.of(Op.create(shared + "/tax", DATA)))
                    .run();

            for (String path : List.of("/config", "/config/key", "/team", "/tax")) {
                assertEquals(Acl.OPEN, owner.getAcl(shared + path), shared + path);
            }
        });
    }

    @Test
    void stepThatCannotCopyTheAclIsRefusedByNameAndFinishedStepsNeedNone(PinfoldClient client) {
        protectRoot(client, Acl.ALL & ~Acl.ADMIN);
        List<Op> tax = List.of(Op.create(root + "/tax", DATA));
        String servers = EnsembleExtension.current().orElseThrow().connectString();
        try (PinfoldClient choosing =
                PinfoldClient.builder(servers).acl(AclProvider.OPEN).build()) {
            logIn(choosing);
            Migrations.at(choosing, root + "/migrations").step("1-tax", tax).run();
        }
        assertEquals(Acl.OPEN, client.getAcl(root + "/tax"));

        Migrations migrations = Migrations.at(client, root + "/migrations")
                .step("1-tax", tax)
                .step("2-no-tax", List.of(Op.delete(root + "/tax")))
                .step("3-token", List.of(Op.create(root + "/token", DATA)));
        String refusal = assertThrows(NoAuthException.class, migrations::run).getMessage();

        assertTrue(refusal.startsWith("The step 3-token "), refusal);
        assertFalse(refusal.contains("Nothing was changed"), refusal);
        assertEquals(List.of("migrations"), client.children(root));
    }

    @Test
    void fingerprintIgnoresTheCopiedAcl(PinfoldClient owner) {
        protectRoot(owner, Acl.ALL);
        List<Op> tax = List.of(Op.create(root + "/tax", DATA));

        Migrations.at(owner, root + "/migrations").step("1", tax).run();

        assertTrue(Codec.TEXT.decode(owner.get(root + "/migrations/1").data()).startsWith(Fingerprint.of(tax)));
    }

    private void assertProtected(List<Acl> acl, PinfoldClient owner, PinfoldClient stranger, String... keys) {
        for (String key : keys) {
            assertEquals(acl, owner.getAcl(root + "/" + key), key);
            assertThrows(NoAuthException.class, () -> stranger.get(root + "/" + key), key);
        }
    }

    private List<Acl> protectRoot(PinfoldClient owner, int permissions) {
        logIn(owner);
        owner.create(root, new byte[0], CreateOptions.PERSISTENT.withAcl(List.of(new Acl(permissions, "auth", ""))));
        return owner.getAcl(root);
    }

    private static void logIn(PinfoldClient client) {
        client.addAuth("digest", Codec.TEXT.encode("ada:password"));
    }
}

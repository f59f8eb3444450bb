package io.pinfold.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.NoAuthException;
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

        for (String key : List.of("db", "db/main", "db/main/password", "db-user", "token", "token/_pinfold-staged")) {
            assertEquals(acl, owner.getAcl(root + "/" + key), key);
            assertThrows(NoAuthException.class, () -> stranger.get(root + "/" + key));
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

    private List<Acl> protectRoot(PinfoldClient owner, int permissions) {
        logIn(owner);
        owner.create(root, new byte[0], CreateOptions.PERSISTENT.withAcl(List.of(new Acl(permissions, "auth", ""))));
        return owner.getAcl(root);
    }

    private static void logIn(PinfoldClient client) {
        client.addAuth("digest", Codec.TEXT.encode("ada:password"));
    }
}

package io.pinfold.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.client.CreateOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The ACL that {@code pinfold create} chooses if it is given none. */
@Tag("slow")
class CreateAclTest extends CommandScene {
    private static final String IDENTITY = "shop:example";

    @BeforeAll
    static void logIn() {
        client.addAuth("digest", IDENTITY.getBytes(UTF_8));
    }

    @Test
    void znodeAndItsNewParentsCopyTheAclOfTheNearestAncestor() throws IOException {
        client.create("/shop", null);
        createWith("/shop/tls", Acl.CREATOR_ALL);

        assertSucceeds("create", "/shop/tls/a/b/c/key secret --parents");
        assertSucceeds("create", "/shop/tls/ secret --sequential");

        for (String name : List.of("a", "a/b", "a/b/c", "a/b/c/key", "0000000001")) {
            assertEquals(client.getAcl("/shop/tls"), client.getAcl("/shop/tls/" + name), name);
        }
    }

    @Test
    void znodeBelowASharedParentIsOpen() throws IOException {
        createWith("/teams", List.of(new Acl(Acl.CREATE | Acl.READ, "world", "anyone")));

        assertSucceeds("create", "/teams/shop");

        assertEquals(Acl.OPEN, client.getAcl("/teams/shop"));
    }

    @Test
    void shellCreatesAnOpenZnode() throws IOException {
        createWith("/scripts", Acl.CREATOR_ALL);

        assertSucceeds("shell", "create /scripts/motto text");

        assertEquals(Acl.OPEN, client.getAcl("/scripts/motto"));
    }

    @Test
    void hiddenDigestsNeedAnAclArgument() throws IOException {
        createWith("/hidden", List.of(new Acl(Acl.ALL & ~Acl.ADMIN, "auth", "")));

        Invocation refused = run("create", "/hidden/key secret");

        assertEquals(Failure.NOT_AUTHORISED, refused.exitCode());
        assertTrue(refused.err().contains("auth::cdrwa"), refused.err());
        assertEquals(List.of(), client.children("/hidden"));
        assertSucceeds("create", "/hidden/key secret auth::cdrwa");
    }

    private static void createWith(String path, List<Acl> acl) {
        client.create(path, null, CreateOptions.PERSISTENT.withAcl(acl));
    }

    private void assertSucceeds(String command, String arguments) throws IOException {
        Invocation run = run(command, arguments);
        assertEquals(0, run.exitCode(), run::toString);
    }

    private Invocation run(String command, String arguments) throws IOException {
        Path identity = Files.writeString(Files.createTempFile(dir, "identity", null), "digest:" + IDENTITY);
        return Invocation.of(command + " --connect-timeout 60s --connect " + server.connectString() + " --auth-file "
                + identity + " " + arguments);
    }
}

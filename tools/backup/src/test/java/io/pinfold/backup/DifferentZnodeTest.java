package io.pinfold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.client.CreateOptions;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A znode differs from its backup in exactly one respect. */
@Tag("slow")
class DifferentZnodeTest extends BackupScene {
    private static final Acl OPERATOR = new Acl(Acl.ALL, "ip", "127.0.0.1");
    private static final Acl READER = new Acl(Acl.READ, "ip", "10.0.0.1");
    private static final Content SAVED = new Content("old", Set.of(OPERATOR, READER), false);

    record Content(String data, Set<Acl> acl, boolean isEphemeral) {}

    static Stream<Content> differences() {
        Stream<Content> data = Stream.of("new", "older", "").map(text -> new Content(text, SAVED.acl(), false));
        Stream<Content> acls = Stream.of(
                        Set.of(OPERATOR),
                        Set.of(OPERATOR, READER, new Acl(Acl.ALL, "world", "anyone")),
                        Set.of(OPERATOR, new Acl(Acl.ALL, "ip", "10.0.0.1")),
                        Set.of(OPERATOR, new Acl(Acl.READ, "ip", "10.0.0.2")))
                .map(acl -> new Content(SAVED.data(), acl, false));
        return Stream.concat(Stream.concat(data, acls), Stream.of(new Content(SAVED.data(), SAVED.acl(), true)));
    }

    @ParameterizedTest
    @MethodSource("differences")
    void differenceIsRefusedOrKeptOrReplaced(Content different) {
        create(SAVED);
        assertEquals(0, backup("--path", "/app").exitCode());
        client.delete("/app");
        create(different);

        Run refused = run("restore", file().toString());
        assertTrue(refused.err().contains("1 znodes exist with different content"), refused::toString);
        assertEquals(0, run("restore", file().toString(), "--keep").exitCode());
        assertEquals(different, stored());

        Run replaced = run("restore", file().toString(), "--replace");
        assertEquals(different.isEphemeral() ? 1 : 0, replaced.exitCode(), replaced::toString);
        assertEquals(different.isEphemeral() ? different : SAVED, stored());
    }

    private void create(Content content) {
        CreateOptions options = content.isEphemeral() ? CreateOptions.EPHEMERAL : CreateOptions.PERSISTENT;
        client.create("/app", content.data().getBytes(UTF_8), options.withAcl(List.copyOf(content.acl())));
    }

    private Content stored() {
        var node = client.get("/app");
        return new Content(
                new String(ExistingZnode.bytes(node.data()), UTF_8),
                Set.copyOf(client.getAcl("/app")),
                node.stat().isEphemeral());
    }
}

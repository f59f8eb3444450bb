package io.pinfold.shell;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ZnodeCommandsTest extends ShellScene {
    private static final byte[] BINARY = {0, 1, (byte) 0xff, '\n', 27, '[', 'A', '\r', '\n'};

    @Test
    void dataComesFromFilesAndPipesAndGoesToThemUnchanged(@TempDir Path dir) throws IOException {
        Path file = Files.write(dir.resolve("data"), BINARY);

        assertEquals(
                "/binary\n", run("create", "/binary", "--file", file.toString()).out());
        assertArrayEquals(BINARY, run("get", "/binary").bytes());
        assertEquals(
                0, run("text\n".getBytes(UTF_8), "set", "/binary", "-f", "-").exitCode());
        assertArrayEquals("text\n".getBytes(UTF_8), run("get", "/binary").bytes());
    }

    @Test
    void dataIsTextThatTheTerminalDoesNotObey() {
        assertEquals("\\x00\\x01\\xff\n\\x1b[A\\x0d\n", DataText.visible(BINARY));
        assertEquals("ü\t中\\x1b", DataText.visible("ü\t中\u001b".getBytes(UTF_8)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"-5", "--json-like", "@file", "a b 'c' \"d\"", "${x}", "", "ü中"})
    void argumentIsStoredAsItWasGiven(String data) {
        client.create("/given", null);
        try {
            Run set = run("set", "/given", data);

            assertEquals(0, set.exitCode(), set.err());
            assertArrayEquals(data.getBytes(UTF_8), client.get("/given").data());
        } finally {
            client.delete("/given");
        }
    }

    @Test
    void deletionOfManySubtreesNamesTheProtectedZnode() {
        for (String path : List.of("/many", "/many/a", "/many/a/key", "/many/b", "/many/b/key")) {
            client.create(path, null);
        }
        client.setAcl("/many/a", Acl.READ_ONLY);

        Run delete = run("delete", "-r", "/many");

        assertEquals(1, delete.exitCode());
        assertTrue(delete.err().contains("/many/a/key"), delete.err());
    }

    @Test
    void jsonTellsTextFromBytes() {
        client.create("/json", "\"a\"".getBytes(UTF_8));
        assertTrue(
                run("get", "--json", "/json").out().startsWith("{\"path\":\"/json\",\"data\":\"\\\"a\\\"\",\"stat\":"));
        client.set("/json", new byte[] {(byte) 0xff});
        assertTrue(run("get", "--json", "/json").out().startsWith("{\"path\":\"/json\",\"base64\":\"/w==\",\"stat\":"));
    }

    @Test
    void treeShowsWhatIsBelowAndStopsAtADepth() {
        client.create("/t/b/d", null, CreateOptions.PERSISTENT.withParents());
        client.create("/t/a", null);
        client.create("/t/b/c", null, CreateOptions.EPHEMERAL);

        assertEquals("""
                /t
                ├── a
                └── b
                    ├── c  (ephemeral)
                    └── d
                """, run("tree", "/t").out());
        assertEquals(
                "/t\n├── a\n└── b  (2 children)\n",
                run("tree", "/t", "--depth", "1").out());
    }

    @Test
    @Tag("slow")
    void findPrintsWhatHasAllProperties() {
        client.create("/find/lock-1", new byte[3_000], CreateOptions.EPHEMERAL.withParents());
        client.create("/find/lock-2", new byte[3_000]);
        client.create("/find/lock-3", null, CreateOptions.EPHEMERAL);
        String session = Long.toHexString(client.session().id());

        assertEquals(
                "/find/lock-1\n/find/lock-2\n",
                run("find", "/find", "--larger", "2k").out());
        assertEquals(
                "/find/lock-1\n",
                run("find", "/find", "--name", "lock-?", "--owner", "0x" + session, "--larger", "2999")
                        .out());
        assertEquals("", run("find", "/find", "--older", "1h").out());
        assertEquals("", run("find", "/find", "--name", "lock").out());
    }

    @Test
    @Tag("slow")
    void subtreeLargerThanAPageIsListedAndDeletedWhole() {
        client.create("/large/x/y", null, CreateOptions.PERSISTENT.withParents());
        List<CompletableFuture<?>> created = IntStream.range(0, 1_203)
                .<CompletableFuture<?>>mapToObj(
                        i -> client.async().create("/large/n" + i, null, CreateOptions.PERSISTENT))
                .toList();
        CompletableFuture.allOf(created.toArray(CompletableFuture[]::new)).join();

        assertEquals(1_206, run("find", "/large").out().lines().distinct().count());

        Run deleted = run("delete", "--recursive", "/large");

        assertEquals("Deleting /large and 1,205 znodes below it\n", deleted.err());
        assertEquals(0, deleted.exitCode());
        assertTrue(client.exists("/large").isEmpty());
    }

    @ParameterizedTest
    @ValueSource(strings = {"/", "/zookeeper"})
    void rootsAreNotDeleted(String path) {
        client.create("/kept", null);
        try {
            Run deleted = run("delete", "-r", path);

            assertEquals(1, deleted.exitCode());
            assertTrue(deleted.err().startsWith(path + " cannot be deleted"), deleted.err());
            assertTrue(client.exists("/kept").isPresent());
        } finally {
            client.delete("/kept");
        }
    }

    @ParameterizedTest
    @CsvSource({"500,500", "2k,2048", "1M,1048576", "3gb,3221225472", "7B,7"})
    void sizeHasAUnit(String text, long bytes) {
        assertEquals(bytes, new FindCommand.ByteSize().convert(text));
    }

    /** The server accepts the watch, and would never report a change. */
    @Test
    void watchOfWhatMayNotBeReadIsRefused() {
        try (PinfoldClient owner = PinfoldClient.connect(server.connectString())) {
            owner.addAuth("digest", "me:secret".getBytes(UTF_8));
            owner.create("/hidden", null, CreateOptions.PERSISTENT.withAcl(Acl.CREATOR_ALL));

            Run watch = run("watch", "/hidden");

            assertEquals(1, watch.exitCode());
            assertTrue(watch.err().contains("/hidden"), watch.err());
            owner.delete("/hidden");
        }
    }

    @Test
    void secondPathIsRefused() {
        Run get = run("get", "/", "/other");

        assertEquals(1, get.exitCode());
        assertTrue(get.err().contains("unexpected argument /other"), get.err());
    }

    @Test
    void conditionOfHardQuotasIsNamed() {
        client.create("/limited", null);

        Run hard = script("setquota -N 5 /limited\n");
        assertTrue(hard.err().contains("enforceQuota=true"), hard.exitCode() + hard.err());
        assertEquals("", script("setquota -n 5 /limited\n").err());
        client.delete("/limited");
    }
}

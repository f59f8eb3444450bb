package io.pinfold.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.BadVersionException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import io.pinfold.server.migration.DirectoryConverter;
import io.pinfold.server.migration.SnapshotFile;
import io.pinfold.server.tree.NodeKind;
import io.pinfold.server.tree.ZnodeState;
import io.pinfold.testing.ApacheZooKeeper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each znode has version -2. Pinfold continues with 0, and ZooKeeper before 3.10 with -1. */
@Tag("long")
class VersionWrapTest {
    private static final List<String> PATHS =
            List.of("/", "/value", "/config", "/config/updated", "/config/undone", "/config/changed");

    @TempDir
    private Path dir;

    @BeforeEach
    void writeSnapshot() throws IOException {
        SnapshotFile.write(
                1,
                sink -> {
                    for (String path : PATHS) {
                        long children = PATHS.size();
                        byte[] data = Codec.TEXT.encode("old");
                        sink.accept(new ZnodeState(
                                path, data, Acl.OPEN, NodeKind.PERSISTENT, 0, 0, 1, 1, 1, 0, 0, children, -2, 0));
                    }
                },
                Files.createDirectories(dir.resolve("old/version-2")).resolve("snapshot.1"));
    }

    @Test
    void recipesLoseNoUpdateOnPinfold() throws IOException {
        DirectoryConverter.importInto(
                dir.resolve("old"), dir.resolve("old"), List.of(), dir.resolve("new"), true, bytes -> {});
        ServerConfig config = ServerConfig.standalone().withClientPort(0).withDataDir(dir.resolve("new"));
        try (PinfoldServer server = PinfoldServer.start(config);
                PinfoldClient client = PinfoldClient.connect(server.connectString());
                ConfigTree tree = open(client)) {
            assertRecipesFollow(client, tree, 0);

            Publication publication = tree.publish(Map.of("changed", Codec.TEXT.encode("published")));
            client.set("/config/changed", Codec.TEXT.encode("later"));
            assertThrows(BadVersionException.class, publication::undo);
        }
    }

    @Test
    void recipesWorkOnAServerThatDoesNotSkip() {
        try (ApacheZooKeeper server = ApacheZooKeeper.builder()
                        .jars(Stream.of("zookeeper", "zookeeper-jute")
                                .map(name -> Path.of("target/zookeeper-3.9", name + "-3.9.6.jar")
                                        .toAbsolutePath())
                                .toList())
                        .setting("dataDir", dir.resolve("old").toString())
                        .start();
                PinfoldClient client = PinfoldClient.connect(server.connectString());
                ConfigTree tree = open(client)) {
            assertRecipesFollow(client, tree, -1);
        }
    }

    private static ConfigTree open(PinfoldClient client) {
        client.awaitConnected(Duration.ofSeconds(60));
        return ConfigTree.at(client, "/config");
    }

    private static void assertRecipesFollow(PinfoldClient client, ConfigTree tree, int next) {
        AtomicValue<String> value = AtomicValue.at(client, "/value", Codec.TEXT, "");
        Versioned<String> written = value.set("first");
        assertEquals(next, written.version());
        assertTrue(value.compareAndSet(written, "second"));
        assertFalse(value.compareAndSet(written, "third"));

        assertEquals(next, tree.update("updated", Codec.TEXT, "", old -> "new").version());

        tree.publish(Map.of("undone", Codec.TEXT.encode("published"))).undo();
        assertEquals("old", Codec.TEXT.decode(client.get("/config/undone").data()));
    }
}

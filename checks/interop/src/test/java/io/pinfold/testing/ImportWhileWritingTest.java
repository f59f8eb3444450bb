package io.pinfold.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.zookeeper.ZooDefs.Ids.CREATOR_ALL_ACL;
import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.apache.zookeeper.ZooDefs.Ids.READ_ACL_UNSAFE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.pinfold.Acl;
import io.pinfold.server.migration.ZooKeeperDirectory;
import io.pinfold.server.migration.ZooKeeperState;
import io.pinfold.server.tree.DataTree;
import io.pinfold.server.tree.NodeKind;
import io.pinfold.server.tree.TreeBuilder;
import io.pinfold.server.tree.ZnodeState;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What clients of ZooKeeper see is imported, whatever they did while it wrote a snapshot, and with each of its settings. */
@Timeout(120)
@Tag("slow")
class ImportWhileWritingTest {
    @TempDir
    private Path dir;

    private SnapshottingZooKeeper theirs;
    private ZooKeeper client;

    /** Settings come before this. */
    private void start() throws Exception {
        theirs = new SnapshottingZooKeeper(dir);
        client = theirs.connect();
    }

    @AfterEach
    void stop() throws Exception {
        ZooKeeperServer.setDigestEnabled(true);
        ZooKeeperServer.setCloseSessionTxnEnabled(true);
        client.close();
        theirs.close();
    }

    @Test
    void sessionEndsDuringSnapshot() throws Exception {
        start();
        create("/jobs", CreateMode.PERSISTENT);
        ZooKeeper worker = theirs.connect();
        worker.create("/jobs/worker", null, OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);

        theirs.takeSnapshot("/jobs", () -> {
            worker.close();
            return null;
        });
        create("/later", CreateMode.PERSISTENT);

        assertEquals(theirs.znodes(), imported());
    }

    @Test
    void rootChangesAfterSnapshot() throws Exception {
        start();
        client.setData("/", bytes("root"), -1);
        client.setACL("/", READ_ACL_UNSAFE, -1);

        assertEquals(theirs.znodes(), imported());
    }

    @Test
    void accessControlListIsFirstUsedDuringSnapshot() throws Exception {
        start();
        create("/a", CreateMode.PERSISTENT);
        client.addAuthInfo("digest", bytes("bob:pw"));

        theirs.takeSnapshot("", () -> {
            client.create("/b", null, CREATOR_ALL_ACL, CreateMode.PERSISTENT);
            return client.setACL("/a", CREATOR_ALL_ACL, -1);
        });

        assertEquals(theirs.znodes(), imported());
    }

    /** ZooKeeper cannot serve such a znode either. */
    @Test
    void znodeWithoutAccessControlListIsClosedToEverybody() throws Exception {
        start();
        client.addAuthInfo("digest", bytes("bob:pw"));
        create("/a", CreateMode.PERSISTENT);
        theirs.takeSnapshot("", () -> client.setACL("/a", CREATOR_ALL_ACL, -1));
        Files.delete(dir.resolve("version-2/log.1"));

        ZooKeeperState state = ZooKeeperDirectory.at(dir, dir).read(moved -> {});

        assertEquals(
                List.of("Znodes whose access control list is missing in ZooKeeper's files: 1, for example /a."
                        + " Only the super user can access them"),
                state.warnings());
        state.toDataTree(new byte[0]).forEach(znode -> {
            int permissions = znode.acl().get(0).permissions();
            assertEquals(znode.path().equals("/a"), permissions == 0, znode.path());
        });
    }

    @Test
    void changesOfRootArePipelined() throws Exception {
        start();
        for (int i = 0; i < 100; i++) {
            client.create(
                    "/n" + i, null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT, (code, path, context, name) -> {}, null);
            client.setData("/", bytes("root " + i), -1, (code, path, context, stat) -> {}, null);
        }
        create("/last", CreateMode.PERSISTENT);

        assertEquals(theirs.znodes(), imported());
    }

    @Test
    void snapshotHasNoDigest() throws Exception {
        ZooKeeperServer.setDigestEnabled(false);
        start();
        create("/a", CreateMode.PERSISTENT);
        theirs.takeSnapshot("", () -> create("/b", CreateMode.PERSISTENT));

        assertEquals(theirs.znodes(), imported());
    }

    @Test
    void logDoesNotNameTheEphemeralsOfClosedSession() throws Exception {
        ZooKeeperServer.setCloseSessionTxnEnabled(false);
        start();
        ZooKeeper worker = theirs.connect();
        worker.create("/worker", null, OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        worker.close();

        assertEquals(theirs.znodes(), imported());
    }

    @Test
    void otherUsersMayChangeTheMembers() throws Exception {
        start();
        theirs.connections().forEach(connection -> connection.addAuthInfo(new Id("super", "")));
        client.setACL("/zookeeper/config", OPEN_ACL_UNSAFE, -1);

        assertEquals(theirs.znodes(), imported());
    }

    @Test
    void exportTellsWhatDefaultSettingsDelete() throws Exception {
        TreeBuilder builder = new TreeBuilder();
        new DataTree().forEach(builder::node);
        builder.node(new ZnodeState("/ttl", null, Acl.OPEN, NodeKind.TTL, 0, 60_000, 1, 1, 1, 1, 1, 0, 0, 0));
        List<String> warnings = ZooKeeperDirectory.write(builder.build(1), dir, bytes -> written -> {});
        start();

        assertNull(client.exists("/ttl", false));
        assertEquals(
                List.of("Znodes with a time to live: 1. ZooKeeper deletes them unless each server is started with"
                        + " -Dzookeeper.extendedTypesEnabled=true"),
                warnings);
    }

    private String create(String path, CreateMode mode) throws Exception {
        return client.create(path, bytes("data of " + path), OPEN_ACL_UNSAFE, mode);
    }

    private Map<String, String> imported() throws Exception {
        ZooKeeperState state = ZooKeeperDirectory.at(dir, dir).read(moved -> {});
        Map<String, String> znodes = new TreeMap<>();
        state.toDataTree(new byte[0]).forEach(node -> znodes.put(node.path(), SnapshottingZooKeeper.describe(node)));
        return znodes;
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }
}

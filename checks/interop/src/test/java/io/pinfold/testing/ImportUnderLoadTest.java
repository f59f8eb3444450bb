package io.pinfold.testing;

import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.apache.zookeeper.ZooDefs.Ids.READ_ACL_UNSAFE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.pinfold.server.migration.ZooKeeperDirectory;
import io.pinfold.server.migration.ZooKeeperState;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Several sessions change a small tree at random, while ZooKeeper writes a snapshot of it. */
@Tag("long")
@Timeout(300)
class ImportUnderLoadTest {
    @TempDir
    private Path dir;

    private final List<ZooKeeper> clients = new ArrayList<>();
    private Random random;

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void importedZnodesAreThoseThatClientsSee(int seed) throws Exception {
        random = new Random(seed);
        try (SnapshottingZooKeeper theirs = new SnapshottingZooKeeper(dir)) {
            for (int i = 0; i < 4; i++) {
                clients.add(theirs.connect());
            }
            for (int round = 0; round < 30; round++) {
                for (int i = 0; i < 10; i++) {
                    change(theirs);
                }
                theirs.takeSnapshot(znode -> change(theirs));
                for (int i = 0; i < 3; i++) {
                    change(theirs);
                }
                ZooKeeperState state = ZooKeeperDirectory.at(dir, dir).read(moved -> {});
                Map<String, String> imported = new TreeMap<>();
                state.toDataTree(new byte[0])
                        .forEach(node -> imported.put(node.path(), SnapshottingZooKeeper.describe(node)));
                assertEquals(theirs.znodes(), imported, "round " + round);
                assertEquals(List.of(), state.warnings());
            }
        } finally {
            for (ZooKeeper client : clients) {
                client.close(0);
            }
        }
    }

    private void change(SnapshottingZooKeeper theirs) throws Exception {
        int who = random.nextInt(clients.size());
        ZooKeeper client = clients.get(who);
        String parent = "/" + (char) ('a' + random.nextInt(4));
        String path = random.nextInt(3) == 0 ? parent : parent + "/" + random.nextInt(3);
        byte[] data = {(byte) ('0' + random.nextInt(10))};
        try {
            switch (random.nextInt(12)) {
                case 0, 1 -> client.create(path, data, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
                case 2 -> client.create(path, data, acl(), CreateMode.PERSISTENT, new Stat());
                case 3, 4 -> client.create(path, data, acl(), CreateMode.EPHEMERAL);
                case 5 -> client.create(path, data, OPEN_ACL_UNSAFE, CreateMode.CONTAINER);
                case 6, 7 -> client.delete(path, -1);
                case 8 -> client.setData(random.nextInt(3) == 0 ? "/" : path, data, -1);
                case 9 -> client.setACL(path, acl(), -1);
                case 10 ->
                    client.multi(List.of(
                            Op.delete(path, -1),
                            Op.create(path, data, acl(), CreateMode.EPHEMERAL),
                            Op.setData(path, data, -1)));
                default -> {
                    client.close();
                    clients.set(who, theirs.connect());
                }
            }
        } catch (KeeperException refused) {
            assertNotEquals(KeeperException.Code.CONNECTIONLOSS, refused.code());
        }
    }

    private List<ACL> acl() {
        return random.nextBoolean()
                ? READ_ACL_UNSAFE
                : Arrays.asList(
                        new ACL(ZooDefs.Perms.ALL, new Id("ip", "127.0.0." + random.nextInt(100))),
                        new ACL(ZooDefs.Perms.ALL, new Id("world", "anyone")));
    }
}

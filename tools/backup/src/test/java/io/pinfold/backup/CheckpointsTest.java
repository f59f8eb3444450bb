package io.pinfold.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.CreateMode;
import io.pinfold.PinfoldException;
import io.pinfold.ZnodePath;
import io.pinfold.client.PinfoldClient;
import io.pinfold.server.ServerConfig;
import io.pinfold.server.storage.ReadOnlyStorage;
import io.pinfold.server.tree.ZnodeState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A backup has the same content however often its changes were merged into a checkpoint. */
@Tag("slow")
class CheckpointsTest extends BackupScene {
    private static final List<Long> MAX_CHANGE_BYTES = List.of(0L, 2_000L, 6_000L);
    private static final List<Acl> OTHER_ACL = List.of(Acl.OPEN.get(0), new Acl(Acl.READ, "ip", "127.0.0.1"));

    private final Random random = new Random(Long.getLong("pinfold.seed", 1));

    @Override
    ServerConfig config() {
        return super.config().withSnapCount(120);
    }

    @Test
    void randomHistory() throws IOException {
        client.create("/app", null);
        for (int round = 0; round < 4; round++) {
            for (int i = 0; i < 150; i++) {
                changeSomething();
            }
            assertSameWithCheckpoints(new Selection(round % 2 == 0 ? "/" : "/app"), null);
        }
    }

    @Test
    void deletionThatIsLeftOutWhileAnotherClientChangesTheSubtree() throws IOException {
        List<String> paths = List.of("/app", "/app/parent", "/app/parent/child", "/app/replaced", "/app/gone");
        paths.forEach(path -> client.create(path, null));
        try (PinfoldClient other = PinfoldClient.connect(server.connectString())) {
            client.delete("/app/parent/child");
            other.delete("/app/parent");
            client.delete("/app/gone");
            client.delete("/app/replaced");
            other.create("/app/gone", null);
            other.delete("/app/gone");
            other.create("/app/replaced", new byte[1]);
            client.delete("/app/replaced");
            client.delete("/app");
        }
        Selection app = new Selection("/app");

        Set<String> restored = assertSameWithCheckpoints(app, DeletionFinder.find(ReadOnlyStorage.open(data()), app));

        assertEquals(Set.of("/", "/app", "/app/parent", "/app/parent/child", "/app/replaced"), restored);
    }

    private void changeSomething() {
        String path = "/app";
        for (int depth = random.nextInt(3); depth >= 0; depth--) {
            path += "/" + random.nextInt(3);
        }
        byte[] data = {(byte) random.nextInt()};
        try {
            switch (random.nextInt(8)) {
                case 0, 1, 2 -> client.create(path, data);
                case 3 -> client.create(path, data, CreateMode.EPHEMERAL);
                case 4 -> client.set(path, data);
                case 5 -> client.setAcl(path, OTHER_ACL);
                default -> client.delete(path);
            }
        } catch (PinfoldException e) {
            assertFalse(Retries.isTransient(e), e::toString); // many random changes are not possible
        }
    }

    /** {@return the paths in the backup} */
    private Set<String> assertSameWithCheckpoints(Selection selection, @Nullable Deletion undone) throws IOException {
        return DataDirectory.read(data(), storage -> {
            long zxid = undone == null ? storage.lastZxid() : undone.lastZxid();
            PastState.Result expected = PastState.write(storage, selection, zxid, undone, file(), Long.MAX_VALUE);
            Map<String, String> znodes = readBackup();
            for (long bytes : MAX_CHANGE_BYTES) {
                assertEquals(expected, PastState.write(storage, selection, zxid, undone, file(), bytes));
                assertEquals(znodes, readBackup());
                try (Stream<Path> files = Files.list(directory)) {
                    assertEquals(Set.of(data(), file()), files.collect(Collectors.toSet()));
                }
            }
            return znodes.keySet();
        });
    }

    private Map<String, String> readBackup() throws IOException {
        Map<String, String> znodes = new TreeMap<>();
        try (BackupReader reader = new BackupReader(file())) {
            for (ZnodeState node = reader.next(); node != null; node = reader.next()) {
                String fields = node.toString().replaceFirst("data=[^,]*", Arrays.toString(node.data()));
                assertNull(znodes.put(node.path(), fields), "a znode is there twice");
                assertTrue(znodes.containsKey(ZnodePath.parent(node.path())), "a znode precedes its parent");
            }
        }
        return znodes;
    }
}

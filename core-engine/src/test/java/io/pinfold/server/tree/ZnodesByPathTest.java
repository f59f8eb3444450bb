package io.pinfold.server.tree;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated // it measures the heap
class ZnodesByPathTest {
    private static final int MANY = 200_000;

    private final DataTree tree = new DataTree();

    /** What remains of other tests may be collected or grow meanwhile, so the least of several results counts. */
    @Test
    @Tag("slow")
    void znodeWithAHundredBytesOfDataTakesLessThan250BytesOfHeap() {
        long least = Long.MAX_VALUE;
        for (int attempt = 0; attempt < 5 && least >= 250; attempt++) {
            create("/directory-" + attempt);
            long before = usedBytes();
            for (int i = 0; i < MANY; i++) {
                create("/directory-" + attempt + "/znode-" + i);
            }
            least = Math.min(least, (usedBytes() - before) / MANY);
        }
        assertTrue(least < 250, least + " bytes for each znode");
        assertTrue(tree.nodeCount() > MANY);
    }

    @Test
    void tableFindsWhatAMapFinds() {
        Random random = new Random(3);
        Map<String, Znode> expected = new HashMap<>();
        for (int step = 0; step < 100_000; step++) {
            String path = "/" + random.nextInt(20_000);
            if (expected.remove(path) != null) {
                apply(new Txn.Delete(path));
            } else if (step < 60_000 || random.nextBoolean()) {
                create(path);
                expected.put(path, tree.get(path));
            }
        }
        for (int i = 0; i < 20_000; i++) {
            assertSame(expected.get("/" + i), tree.get("/" + i));
        }
        assertEquals(expected.size() + 4, tree.nodeCount());
        expected.forEach((path, node) -> assertEquals(path, node.path()));
    }

    @Test
    void namesMayHaveAnyCharacters() {
        String path = "";
        for (String name : new String[] {"é", "漢字", "😀", "a b", "ÿ\u0100"}) {
            path += "/" + name;
            create(path);
            assertEquals(path, tree.get(path).path());
            assertEquals(100, tree.get(path).data().length);
        }
        Set<String> names = new HashSet<>();
        tree.get("/é/漢字").oldestChildren(Integer.MAX_VALUE).forEach(child -> names.add(child.name()));
        assertEquals(Set.of("😀"), names);
        assertNull(tree.get("/é/漢"));
        assertNull(tree.get("/漢字"));
    }

    @Test
    void deletedZnodeStillKnowsItsPath() {
        create("/a");
        create("/a/b");
        Znode node = tree.get("/a/b");
        apply(new Txn.Delete("/a/b"));
        apply(new Txn.Delete("/a"));
        assertEquals("/a/b", node.path());
    }

    @Test
    void namesWithEqualHashCodesAreSpread() {
        Set<Integer> hashes = new HashSet<>();
        for (int i = 0; i < 1 << 14; i++) {
            StringBuilder path = new StringBuilder("/");
            for (int bit = 0; bit < 14; bit++) {
                path.append((i >> bit & 1) == 0 ? "Aa" : "BB");
            }
            assertEquals(
                    "/AaAaAaAaAaAaAaAaAaAaAaAaAaAa".hashCode(), path.toString().hashCode());
            hashes.add(ZnodesByPath.hash(path.toString().getBytes(StandardCharsets.UTF_8)));
        }
        assertFalse(hashes.size() < (1 << 14) - 10, hashes.size() + " different hashes");
    }

    private void create(String path) {
        apply(new Txn.Create(path, new byte[100], Acl.OPEN, NodeKind.PERSISTENT, 1));
    }

    private void apply(Txn.Body body) {
        tree.apply(new Txn(tree.lastZxid() + 1, 0, 0, 0, body), TreeListener.NONE);
    }

    private static long usedBytes() {
        System.gc();
        Runtime runtime = Runtime.getRuntime();
        return runtime.totalMemory() - runtime.freeMemory();
    }
}

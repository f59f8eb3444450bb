package io.pinfold.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.CreateMode;
import io.pinfold.NoNodeException;
import io.pinfold.Op;
import io.pinfold.Stat;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.Node;
import io.pinfold.client.PinfoldClient;
import io.pinfold.server.migration.SnapshotFile;
import io.pinfold.server.tree.CounterJump;
import io.pinfold.server.tree.NodeKind;
import io.pinfold.server.tree.ZnodeState;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * A random tree whose values, paths and ACLs reach the length of the longest request. The lengths are calculated here from the protocol,
 * independently of the product. Immutable after its construction.
 */
final class EdgeTree {
    /** What each request takes besides its path and its value or ACL. */
    private static final int SET_DATA = 20;

    private static final int SET_ACL = 16;
    private static final int CREATE = 20;

    private static final int OPEN_ACL = 27;
    private static final Duration TTL = Duration.ofDays(9);
    private static final List<CreateMode> MODES =
            List.of(CreateMode.PERSISTENT, CreateMode.CONTAINER, CreateMode.PERSISTENT_WITH_TTL);

    /** @param deletedChildren how many children were created and deleted before the present ones */
    @SuppressWarnings("ArrayRecordComponent") // nobody compares it
    private record Znode(String path, byte @Nullable [] data, List<Acl> acl, CreateMode mode, int deletedChildren) {
        String label() {
            return path.length() < 60 ? path : path.substring(0, 40) + "... (" + path.length() + " characters)";
        }
    }

    /**
     * The dimensions of a tree.
     *
     * @param limit the length of the longest request
     * @param edges how many znodes get a value, a path or an ACL near the limit, as a maximum
     */
    record Shape(long seed, int limit, int edges, int depth, int width) {}

    private final String top;
    private final int limit;
    private final Random random;
    /** Parents come first. */
    private final List<Znode> znodes = new ArrayList<>();

    EdgeTree(String top, Shape shape) {
        this.top = top;
        this.limit = shape.limit();
        this.random = new Random(shape.seed());
        add(top, null, Acl.OPEN, CreateMode.PERSISTENT, 0);
        addEdges(shape.edges());
        add(top + "/ephemeral", bytes(3), Acl.OPEN, CreateMode.EPHEMERAL, 0);
        String path = top;
        for (int level = 0; level < shape.depth() && path.length() + 2 + CREATE + OPEN_ACL <= limit; level++) {
            path += "/d";
            add(path, bytes(random.nextInt(3)), Acl.OPEN, CreateMode.PERSISTENT, random.nextInt(20) == 0 ? 1 : 0);
        }
        add(top + "/wide", null, acl(100), CreateMode.PERSISTENT, counter());
        for (int i = 0; i < shape.width(); i++) {
            add(top + "/wide/n-" + (1_000_000_000 + i), bytes(random.nextInt(200)), Acl.OPEN, CreateMode.PERSISTENT, 0);
        }
    }

    private void addEdges(int count) {
        List<Runnable> edges = new ArrayList<>();
        for (int slack : new int[] {0, 1 + random.nextInt(40), 40 + random.nextInt(200)}) {
            edges.add(() -> addLarge(slack, true, false, 0));
            edges.add(() -> addLarge(slack, true, false, counter()));
            edges.add(() -> addLarge(slack, false, true, counter()));
            edges.add(() -> addLarge(slack, true, true, 0));
            edges.add(() -> addLongName(slack));
        }
        edges.add(() -> addLongParent(limit / 2 - random.nextInt(100)));
        edges.add(() -> addLongParent(limit - CREATE - OPEN_ACL - 2));
        Collections.shuffle(edges.subList(2, edges.size()), random);
        edges.stream().limit(count).forEach(Runnable::run);
    }

    /** The child keeps the server from deleting a container. */
    private void addLarge(int slack, boolean hasLargeValue, boolean hasLargeAcl, int deletedChildren) {
        String path = top + "/large-" + znodes.size();
        byte[] data = bytes(hasLargeValue ? limit - SET_DATA - path.length() - slack : 5);
        List<Acl> acl = hasLargeAcl ? acl(limit - SET_ACL - path.length() - slack) : Acl.OPEN;
        add(path, data, acl, MODES.get(random.nextInt(MODES.size())), deletedChildren);
        add(path + "/child", null, Acl.READ_ONLY, CreateMode.PERSISTENT, 0);
    }

    private void addLongName(int slack) {
        int length = limit - SET_ACL - OPEN_ACL - slack;
        add(path(length), bytes(limit - SET_DATA - length), Acl.OPEN, CreateMode.PERSISTENT, 0);
    }

    private void addLongParent(int length) {
        String path = path(length);
        add(path, bytes(1), Acl.OPEN, CreateMode.PERSISTENT, 1 + random.nextInt(3));
        add(path + "/c", bytes(1), Acl.OPEN, CreateMode.PERSISTENT, 0);
    }

    private void add(String path, byte @Nullable [] data, List<Acl> acl, CreateMode mode, int deletedChildren) {
        znodes.add(new Znode(path, data, acl, mode, deletedChildren));
    }

    private int counter() {
        int[] counts = {1, 2 + random.nextInt(398), 400, 401, 300_000_000, Integer.MAX_VALUE - 1_000_000};
        return counts[random.nextInt(counts.length)];
    }

    private byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    /** {@return a new path of so many bytes} */
    private String path(int length) {
        String start = top + "/long-" + znodes.size();
        String letter = List.of("x", "é", "語").get(random.nextInt(3));
        int letterBytes = letter.getBytes(UTF_8).length;
        int rest = length - start.length();
        return start + letter.repeat(rest / letterBytes) + "x".repeat(rest % letterBytes);
    }

    /** {@return an ACL of so many bytes, which admits only the super user} */
    private List<Acl> acl(int length) {
        List<Acl> acl = new ArrayList<>();
        int perEntry = 12 + "digest".length();
        int rest = length - 4;
        while (rest > 0) {
            int entry = rest < 600 ? rest : 40 + random.nextInt(400);
            String user = "user" + acl.size() + ":";
            acl.add(new Acl(
                    1 + random.nextInt(Acl.ALL), "digest", user + "h".repeat(entry - perEntry - user.length())));
            rest -= entry;
        }
        return acl;
    }

    /**
     * Stores the tree.
     *
     * @param hasCounters whether the server is Pinfold, which can set a high sequence counter in one step
     */
    void writeTo(PinfoldClient superUser, boolean hasCounters) {
        for (Znode znode : znodes) {
            CreateOptions options = CreateOptions.of(znode.mode()).withAcl(Acl.CREATOR_ALL);
            superUser.create(znode.path(), null, znode.mode().hasTtl() ? options.withTtl(TTL) : options);
            superUser.set(znode.path(), znode.data());
            if (znode.deletedChildren() <= 3) {
                for (int i = 0; i < znode.deletedChildren(); i++) {
                    superUser.create(znode.path() + "/x", null, CreateOptions.PERSISTENT.withAcl(Acl.CREATOR_ALL));
                    superUser.delete(znode.path() + "/x");
                }
            } else if (hasCounters) {
                superUser.multi(
                        Op.create(CounterJump.request(znode.path(), znode.deletedChildren()), null),
                        Op.delete(znode.path() + "/" + CounterJump.CHILD));
            }
            superUser.setAcl(znode.path(), znode.acl());
        }
    }

    void deleteFrom(PinfoldClient superUser) {
        for (int i = znodes.size() - 1; i >= 0; i--) {
            try {
                superUser.delete(znodes.get(i).path());
            } catch (NoNodeException e) {
                // The server has deleted the ephemeral znode, or an empty container.
            }
        }
    }

    /** {@return how many children were ever created below each znode} */
    Map<String, Long> counters(PinfoldClient superUser) {
        Map<String, Long> counters = new HashMap<>();
        for (Znode znode : lasting()) {
            Stat stat = superUser.exists(znode.path()).orElseThrow();
            counters.put(znode.path(), Integer.toUnsignedLong(stat.cversion() + stat.numChildren()) / 2);
        }
        return counters;
    }

    /** Compares what a client reads with the tree, except for its ephemeral znode. */
    void assertIsIn(PinfoldClient superUser, Map<String, Long> originalCounters) {
        for (Znode znode : lasting()) {
            assertTrue(superUser.exists(znode.path()).isPresent(), () -> znode.label() + " is missing");
            Node node = superUser.get(znode.path());
            assertArrayEquals(znode.data(), node.data(), znode::label);
            assertTrue(znode.acl().equals(superUser.getAcl(znode.path())), () -> znode.label() + " has another ACL");
        }
        Map<String, Long> counters = counters(superUser);
        for (Znode znode : lasting()) {
            assertTrue(
                    counters.get(znode.path()) >= originalCounters.get(znode.path()),
                    () -> znode.label() + " would repeat a sequence number");
        }
    }

    /** Compares the kinds of the znodes, which clients cannot see, and fails if the tree has others. */
    void assertKindsAreIn(Path snapshot) throws IOException {
        Map<String, ZnodeState> found = new HashMap<>();
        SnapshotFile.read(snapshot, node -> {
            if (node.path().startsWith(top)) {
                found.put(node.path(), node);
            }
        });
        assertEquals(lasting().size(), found.size());
        for (Znode znode : lasting()) {
            NodeKind kind = switch (znode.mode()) {
                case CONTAINER -> NodeKind.CONTAINER;
                case PERSISTENT_WITH_TTL -> NodeKind.TTL;
                default -> NodeKind.PERSISTENT;
            };
            assertEquals(kind, found.get(znode.path()).kind(), znode::label);
            assertEquals(
                    kind == NodeKind.TTL ? TTL.toMillis() : 0,
                    found.get(znode.path()).ttlMillis(),
                    znode::label);
        }
    }

    private List<Znode> lasting() {
        return znodes.stream().filter(znode -> !znode.mode().isEphemeral()).toList();
    }
}

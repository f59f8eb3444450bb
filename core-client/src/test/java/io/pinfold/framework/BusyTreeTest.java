package io.pinfold.framework;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** One znode changes in every round trip, so the tree always has a read in flight. */
class BusyTreeTest {
    private static final int ROUND_TRIP_MILLIS = 100;

    private final SmallServer server = new SmallServer();
    private final SmallClient client = new SmallClient(server, 7);

    @BeforeEach
    void createZnodes() {
        server.create("/c", "", 0);
        server.create("/c/busy", "", 0);
    }

    @Test
    void treeBecomesReadyOnlyWhenItHasReadEveryZnode() {
        int depth = 20; // reading all levels takes four seconds
        for (int level = 1; level <= depth; level++) {
            server.create("/c" + "/a".repeat(level), "", 0);
        }
        CompletableFuture<TreeSnapshot> first = WatchedTree.at(client, "/c").ready();

        writeForSeconds(7);

        assertTrue(first.isDone());
        assertEquals(2 + depth, first.join().nodes().size());
        assertFalse(first.join().exact());
    }

    @Test
    void treeReportsWhatItMissedWithoutAConnection() {
        WatchedTree tree = WatchedTree.at(client, "/c");
        client.flow();
        client.disconnect();
        server.create("/c/new", "", 0);
        client.reconnect(0);

        writeForSeconds(3);

        assertTrue(tree.snapshot().get("/c/new").isPresent());
        client.flow();
        assertTrue(tree.snapshot().exact());
    }

    @Test
    void unreadableZnodeIsReadAgain() {
        server.create("/c/secret", "", 0);
        server.secrets.add("/c/secret");
        WatchedTree tree = WatchedTree.at(client, "/c");
        writeForSeconds(3);
        assertEquals(Set.of("/c/secret"), tree.snapshot().unreadable());

        server.secrets.clear();
        writeForSeconds(3);

        assertTrue(tree.snapshot().get("/c/secret").isPresent());
    }

    @Test
    void unreadableRootIsReported() {
        server.secrets.add("/c");
        WatchedTree tree = WatchedTree.at(client, "/c");

        writeForSeconds(3);

        assertTrue(tree.ready().isCompletedExceptionally());
    }

    @Test
    void znodeThatIsReplacedAllTheTimeIsNeverMissing() {
        WatchedTree tree = WatchedTree.at(client, "/c");
        client.flow();

        for (int i = 0; i < 30; i++) {
            while (client.canServe()) {
                client.serve();
            }
            server.delete("/c/busy");
            server.create("/c/busy", "", 0);
            while (client.canDeliver()) {
                client.deliver();
            }
            client.time.advance(Duration.ofMillis(ROUND_TRIP_MILLIS));
            assertTrue(tree.snapshot().get("/c/busy").isPresent());
        }
        assertFalse(tree.snapshot().exact());
    }

    private void writeForSeconds(int seconds) {
        client.time.settle();
        for (int millis = 0; millis < 1000 * seconds; millis += ROUND_TRIP_MILLIS) {
            server.set("/c/busy", Integer.toString(millis));
            while (client.canServe()) {
                client.serve();
            }
            while (client.canDeliver()) {
                client.deliver();
            }
            client.time.advance(Duration.ofMillis(ROUND_TRIP_MILLIS));
        }
    }
}

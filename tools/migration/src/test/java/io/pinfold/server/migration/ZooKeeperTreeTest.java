package io.pinfold.server.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.Acl;
import io.pinfold.server.tree.DataTree;
import io.pinfold.server.tree.NodeKind;
import io.pinfold.server.tree.Txn;
import io.pinfold.wire.MalformedFrameException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class ZooKeeperTreeTest {
    private static final String QUOTA = "/zookeeper/quota/shop";

    private final ZooKeeperTree tree = ZooKeeperTree.fresh();
    private long zxid;

    /** ZooKeeper's log does not tell how they changed, and its snapshot may be older than the log. */
    @Test
    void countersOfQuotasAreRightAfterTheImportAndTheExport() throws MalformedFrameException {
        create("/shop", 10);
        create(QUOTA, 0);
        create(QUOTA + "/zookeeper_limits", 0);
        create(QUOTA + "/zookeeper_stats", "count=1,bytes=10");
        create("/shop/a", 5);
        create("/shop/a/b", 7);
        create("/elsewhere", 100);
        apply(new Txn.SetData("/shop", new byte[1], 1));

        DataTree imported = tree.toDataTree(new byte[0]);

        assertEquals("count=3,bytes=13", stats(ZooKeeperTree.of(imported)));
    }

    @Test
    void sessionOfMember255IsNoTimeToLive() {
        ZooKeeperNode node = new ZooKeeperNode("/mine", null, Acl.OPEN);
        node.owner = 0xff01_9a2b_3c4d_0001L;
        assertEquals(NodeKind.EPHEMERAL, node.kind());

        node.owner = ZooKeeperNode.ttlOwner(60_000);
        assertEquals(NodeKind.TTL, node.kind());
    }

    private void create(String path, int bytes) {
        create(path, "x".repeat(bytes));
    }

    private void create(String path, String data) {
        apply(new Txn.Create(path, data.getBytes(StandardCharsets.US_ASCII), Acl.OPEN, NodeKind.PERSISTENT, -1));
    }

    private void apply(Txn.Body change) {
        tree.apply(new Txn(++zxid, 1000, 1, 0, change));
    }

    private static String stats(ZooKeeperTree exported) {
        return new String(exported.nodes.get(QUOTA + "/zookeeper_stats").data, StandardCharsets.US_ASCII);
    }
}

package io.pinfold.server.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.CreateMode;
import io.pinfold.server.engine.EngineHarness.Client;
import io.pinfold.server.tree.DataTree;
import io.pinfold.server.tree.NodeKind;
import io.pinfold.server.tree.TreeListener;
import io.pinfold.server.tree.Txn;
import io.pinfold.wire.OpCode;
import io.pinfold.wire.Request;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The deletions that the server makes by itself wait for a stalled disk, instead of piling up in the heap. */
@Tag("slow")
class OwnDeletionsTest {
    private static final int ZNODES = 60_000;
    private static final int EPHEMERALS_PER_SESSION = 100;

    private final DataTree tree = new DataTree();

    @ParameterizedTest
    @EnumSource(names = {"TTL", "EPHEMERAL"})
    void expiredZnodesWaitWhileTheDiskStallsAndAreDeletedAfterwards(NodeKind kind) {
        int systemZnodes = tree.nodeCount();
        for (int i = 0; i < ZNODES; i++) {
            long session = 1L + i / EPHEMERALS_PER_SESSION;
            if (kind == NodeKind.EPHEMERAL && i % EPHEMERALS_PER_SESSION == 0) {
                apply(session, new Txn.CreateSession(EngineHarness.MIN_SESSION));
            }
            apply(
                    session,
                    new Txn.Create("/" + i, new byte[0], Acl.OPEN, kind, i + 1, kind == NodeKind.TTL ? 1_000 : 0));
        }
        EngineHarness harness = new EngineHarness(tree, 1, EngineHarness.options());

        for (int turn = 0; turn < 1_000; turn++) {
            harness.at(harness.nowMillis + 100);
            harness.turn();
        }
        int deletions = harness.log.size() * (kind == NodeKind.TTL ? 1 : EPHEMERALS_PER_SESSION);
        assertTrue(deletions > 0 && deletions < ZNODES / 4, deletions + " deletions wait for the disk");

        for (int turn = 0; turn < 700; turn++) {
            harness.at(harness.nowMillis + 100);
            harness.settle();
        }
        assertEquals(systemZnodes, tree.nodeCount());
    }

    @Test
    void expiredSessionsWaitWhileTheDiskStallsAndEndAfterwards() {
        for (long session = 1; session <= 30_000; session++) {
            apply(session, new Txn.CreateSession(EngineHarness.MIN_SESSION));
        }
        EngineHarness harness = new EngineHarness(tree, 1, EngineHarness.options());

        harness.at(2 * EngineHarness.MIN_SESSION);
        for (int turn = 0; turn < 20; turn++) {
            harness.turn();
        }

        assertEquals(10_000, harness.log.size());
        assertTrue(harness.engine.nextDeadlineNanos() > harness.nowMillis * 1_000_000, "the node loop may rest");
        for (int force = 0; force < 22; force++) {
            harness.settle();
        }
        assertEquals(0, tree.sessions().size());
    }

    @Test
    void sessionsThatCloseDuringABacklogEndTogether() {
        EngineHarness harness = new EngineHarness();
        List<Client> holders = Stream.generate(harness::session).limit(100).toList();
        holders.forEach(holder -> holder.create("/lock-", CreateMode.EPHEMERAL_SEQUENTIAL));
        harness.settle();
        harness.session()
                .send(new Request.Multi(Collections.nCopies(
                        10_000,
                        new Request.Create(
                                OpCode.CREATE, "/n", null, Acl.OPEN, CreateMode.PERSISTENT_SEQUENTIAL.flag(), -1))));

        holders.forEach(holder -> holder.send(Request.CloseSession.INSTANCE));
        for (int force = 0; force < 3; force++) {
            harness.settle();
        }

        assertEquals(1, harness.tree.sessions().size());
        holders.forEach(holder -> assertEquals(List.of("1 0", "2 0"), holder.received()));
    }

    private void apply(long session, Txn.Body body) {
        tree.apply(new Txn(tree.lastZxid() + 1, 0, session, 0, body), TreeListener.NONE);
    }
}
